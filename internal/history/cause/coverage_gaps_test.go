package cause_test

// This file lists what no recorded history tests. Remove a line once it has its case.

var rulesWithoutCase = []string{
	"busy-loop/spin",         // the run of its case dies, and leaves no history
	"sticky-error/dead-task", // Go has no uncaught exception that ends only one task

	// The flaws of libraries list these.
	"acquire-leaves-key/late-try",
	"acquire-not-idempotent/late-try-counted",

	// Without these, a rare run would lose a name that its lock may accept.
	"ignores-context/overdue",
	"key-leak/left-for-takeover",
	"reader-forgotten/stayed-beside",
	"reused-token/same-fence",
	"shared-token/same-fence",
}

var rulesWithoutNearMiss = []string{
	// These have no condition, because their question is the proof; see question.Origin.
	"blocked-connection/blocking-command",
	"data-in-key/wrong-type",
	"early-release/before-work",
	"ignores-context/abandoned-acquire",
	"nested-acquire/waits-for-itself",
	"sticky-error/dead-task",

	// These come last for their question, so a near miss is a lock whose violation stays unexplained.
	"enters-without-grant/no-key",
	"error-skips-release/failed-work",
	"fence-repeats/disorder",
	"long-lease/long-life",
	"no-deadline/not-stopped",
	"no-expiry/expiry-too-late",
	"release-hides-loss/silent-release",
	"renewal-stops/silent",
	"renewal-stops/silent-abort",
	"repeated-work/called-again",
	"subscription-leak/after-fault",
	"unchecked-held/said-yes",
}

// Without one of these, two entries for one type of question would change places, and a rare run its cause.
var relationsWithoutCase = []string{
	"crossed-grant to absolute-expiry",
	"early-close to clock-skew",
	"early-release to shared-token",
	"forbidden-command to lost-key",
	"foreign-key to clock-skew",
	"key-leak to renewal-drops-expiry",
	"late-write to cut-off",
	"lease-rounded-down to refusal-ignored",
	"livelock to sticky-error",
	"lock-order to forbidden-command",
	"no-expiry to livelock",
	"no-margin to lease-counted-from-reply",
	"own-token-trusted to no-margin",
	"paused-holder to late-write",
	"readers-take-turns to livelock",
	"release-keeps-state to sticky-error",
	"release-not-retried to release-under-ended-context",
	"release-under-ended-context to acquire-not-idempotent",
	"renewal-result-ignored to own-token-trusted",
	"renewal-under-acquire-context to renewal-retakes-key",
	"renews-after-release to no-expiry",
	"slow-network to cap",
	"stale-hold to clock-skew",
	"stale-queue-entry to ignores-context",
	"start-resets-key to data-in-key",
	"sticky-error to missed-wakeup",
	"unfenced-read to no-fencing",
	"waiter-deletes-key to crossed-grant",
	"writer-not-alone to renewal-under-acquire-context",
	"zero-lease to fixed-lease",
}
