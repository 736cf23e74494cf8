package cause_test

import (
	"reflect"
	"runtime"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/recorded"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// editedCase is a recorded case with one changed fact, and the causes that it must then get.
type editedCase struct {
	name, base string
	edit       func(*editedRun)
	causes     string
}

// editedCases has the rules and relations that no lock of the kit reaches.
var editedCases = []editedCase{
	{"crossed-grant and absolute-expiry", "forms/absolute-expiry", neighbourReleases, "crossed-grant clock-skew"},
	{"key-leak and renewal-drops-expiry", "forms/renewal-drops-expiry", takesOver, "key-leak renewal-drops-expiry"},
	{"lease-rounded-down and refusal-ignored", "defects/refusal-ignored", roundsLeaseDown, "lease-rounded-down renewal-stops"},
	{"livelock and sticky-error", "coverage/livelock_after_a_fault", timesOutByItself, "livelock"},
	{"lock-order and forbidden-command", "limits/lock-order", aclDeniesTries, "lock-order"},
	{"no-expiry and livelock", "kinds/all_permits_share_one_TTL", triesTakeGuard, "livelock"},
	{"readers-take-turns and livelock", "forms/readers-take-turns", triesTakeGuard, "readers-take-turns"},
	{"release-not-retried and release-under-ended-context", "everyday/the_last_request_of_a_release_in_the_background_is_lost", releaseContextEnds, "release-not-retried"},
	{"release-under-ended-context and acquire-not-idempotent", "callers/a_resent_acquire_counts_twice", releaseContextEnds, "release-under-ended-context"},
	{"renewal-under-acquire-context and renewal-retakes-key", "forms/renewal-retakes-key", needsContext, "renewal-under-acquire-context lost-key no-fencing"},
	{"start-resets-key and data-in-key", "starts/start-shortens_in_late-start", holderWritesData, "start-resets-key no-fencing"},
	{"sticky-error/dead-task", "defects/sticky-error", taskDies, "sticky-error"},
	{"unfenced-read and no-fencing", "limits/unfenced-read", firstGrantLacksFence, "paused-holder unfenced-read"},
	{"waiter-deletes-key and crossed-grant", "semaphores/a_clean-up_that_deletes_all", neighbourReleases, "waiter-deletes-key"},
	{"writer-not-alone and renewal-under-acquire-context", "readers/count-outlives-key_in_long-readers", needsContext, "reader-forgotten writer-not-alone"},
}

// editedNearMisses have the name of a rule, and lack one fact of its proof. That proof may lie in the rule's
// question, which is then not even asked.
var editedNearMisses = []editedCase{
	{"blocked-connection/blocking-command", "origins/calls_wait_behind_the_BLPOP_of_a_neighbour", popsDoNotBlock, "long-backoff"},
	{"check-then-delete/late-delete", "partial-fixes/one_token", fallsBackToTwoSteps, "reused-token no-fencing"},
	{"data-in-key/wrong-type", "origins/a_list_that_expires_in_the_key", errorsHaveOtherReason, "acquire-leaves-key"},
	{"unchecked-release/foreign-key", "overstated/a_release_with_the_token_of_a_later_hold", scriptsDrawTokens, "release-hides-loss unexplained?unchecked-release lost-key no-fencing"},
	{"wrong-answer/denied-removal", "forms/wrong-answer", followsFault, ""},
	{"early-release/before-work", "origins/a_release_before_each_work", grantsAreUnread, "enters-without-grant"},
	{"enters-without-grant/no-key", "everyday/the_refused_clients_enter", triesAreGranted, "acquire-leaves-key unexplained?enters-without-grant"},
	{"error-skips-release/failed-work", "callers/failed_work_leaves_the_key", workDoesNotFail, "release-leaves-key"},
	{"fence-repeats/disorder", "limits/unfenced-read", storeFencesReads, "unexplained paused-holder"},
	{"ignores-context/abandoned-acquire", "origins/an_abandoned_acquire_takes_the_key", triesAreOrdinary, "acquire-leaves-key"},
	{"nested-acquire/waits-for-itself", "forms/nested-acquire", triesAreOrdinary, "acquire-leaves-key"},
	{"no-deadline/not-stopped", "rules/slow-network_expiry", hasTimer, "unexplained?no-deadline slow-network"},
	{"no-expiry/expiry-too-late", "coverage/no-expiry_expiry-too-late", readsNoTTL, "waiter-renews-key"},
	{"release-hides-loss/silent-release", "forms/release-hides-loss", releaseHasNoResult, "no-fencing paused-holder"},
	{"renews-after-release/renewed", "background/renews-long-before", renewsForeignKey, "unexplained?unchecked-renewal"},
	{"cross-slot/refused", "forms/cross-slot", errorsNameNoSlot, "release-not-retried"},
	{"missed-failover/dials", "forms/missed-failover", dialsMeetNoFault, "sticky-error"},
	{"stale-read/lacks-grant", "forms/stale-read", replicaKeepsUp, "release-leaves-key"},
	{"sticky-error/dead-task", "defects/sticky-error", taskLogsError, "sticky-error"},
	{"subscription-leak/after-fault", "coverage/subscription-leak_after-fault", leavesSomethingUnknown, "unexplained"},
	{"unchecked-held/said-yes", "forms/unchecked-held", holdersDoNotAsk, "lost-key no-fencing"},
}

// judgeEdited judges the cases that have no history of their own.
func judgeEdited(t *testing.T, covered *coverage, found *examples) {
	for _, c := range editedCases {
		t.Run("edited/"+c.name, func(t *testing.T) { c.check(t, found.judge(c.source())) })
	}
	for _, c := range editedNearMisses {
		t.Run("near miss/"+c.name, func(t *testing.T) {
			from := c.source()
			from.misses = c.name
			if answeringRules(c.check(t, found.judge(from)))[c.name] {
				t.Error("the rule answers without its proof")
			}
			covered.addNearMiss(c.name)
		})
	}
	// No recorded history has these findings.
	for want, f := range map[string]check.Finding{
		"busy-loop": {Class: "spin"}, "unexplained": {Class: "rubbish"}, "exits-on-error": {Class: "panic", Code: check.Exit},
	} {
		asked := cause.AskAbout(f)
		if got := asked.Causes[0]; got.Name != want {
			t.Errorf("the finding %+v has the cause %s, want %s", f, got.Name, want)
		}
		found.add(source{}, asked)
	}
}

// source names the edit by its function.
func (c editedCase) source() source {
	base, _ := caseWhere(func(other recorded.Case) bool { return other.Name == c.base })
	function := runtime.FuncForPC(reflect.ValueOf(c.edit).Pointer()).Name()
	return source{Case: base, edit: function[strings.LastIndex(function, ".")+1:]}
}

// check compares the causes of the edited run, and returns that run.
func (c editedCase) check(t *testing.T, of judgeFunc) *editedRun {
	t.Helper()
	base := recorded.Case{Name: c.base}
	h, events, err := recorded.Read(base.File())
	if err != nil {
		t.Fatal(err)
	}
	r := &editedRun{h, events}
	c.edit(r)
	if got := strings.Join(base.JudgeBy(of, r.Header, r.events).Causes(), " "); got != c.causes {
		t.Errorf("got the causes %q, want %q", got, c.causes)
	}
	return r
}

func answeringRules(r *editedRun) map[string]bool {
	rules := map[string]bool{}
	for _, v := range cause.Of(r.Header, r.events).Violations {
		for _, why := range v.Causes {
			rules[why.Name+"/"+why.RuleName] = true
		}
	}
	return rules
}
