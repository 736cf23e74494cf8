package main

// service is what most handlers are like: one try, one release, and no timer for a fixed lease.
const service = "simple+as-handler+accept=minor"

const (
	jitteredTTL = "plain/" + service + "+ttl-with-jitter+lease=10s+max-work=2s"
	resender    = "resends.cjs" // in testdata
)

// resumers have only the rest of the lease after a failed release. The second one renews.
var resumers = []string{"plain/" + service + "+resumes-key+lease=10s+max-work=7s", "third/" + service + "+resumes-key+lease=10s+max-work=8s"}

// locks all pass their test.
var locks = []string{
	// The sound styles.
	"plain/accept=no-renewal",
	"plain-watch/lease=10s+max-work=2s",
	"third/lease=10s+max-work=20s",
	"half/none",
	"second/lease=5s+max-work=2s",
	"late/max-work=40s",
	"subscriber/lease=10s",
	"blocker/max-work=5s",
	"watch/lease=15s+max-work=12s",
	"hash/max-work=25s",
	"looker/as-handler+lease=20s",
	"short/none",
	"long/max-work=2m",
	"fencing/lease=10s+max-work=8s",
	"short-cap/none",

	// Other designs.
	"quorum/service",
	"quorum/waits-for-all",
	"permits/max-work=10s",
	"permits/" + service + "+lease=10s+max-work=2s",
	"leader/accept=minor+max-work=2s",
	"third/by-sections+lease=10s+max-work=5s",

	// Habits.
	"plain/" + service + "+lease=3s+max-work=1s",
	"plain/" + service + "+cache-inside+lease=10s+max-work=2s",
	"plain/" + service + "+status+max-work=10s",
	"plain/" + service + "+stock+lease=8s+max-work=3s",
	"plain/" + service + "+slow-step+lease=5s+max-work=2s",
	"plain/" + service + "+rate-limit+invalidate+lease=1m+max-work=20s",
	"third/" + service + "+job-record+lease=10s+max-work=15s",
	"half/as-handler+progress+heartbeat+max-work=20s",
	"plain/cache-fill+log-wait+lease=10s+max-work=4s",

	// Unusual timing.
	"plain/polls-every-3s+lease=10s+max-work=2s",
	"third/polls-slowly+lease=5s+max-work=2s",
	"patient/renews-with-jitter+max-work=1m",
	"patient/renews-with-jitter+as-handler+lease=10s",
	"callers/declared-timeout",
	"callers/timeout-from-try",
	"callers/reports-cap",
	jitteredTTL,
	resender,

	// Their next hold has less than a lease.
	resumers[0],
	resumers[1],

	// Accepted defects.
	"plain/fails-open+" + service + "+max-work=2s+accept=fails-open+accept=release-leaves-key+accept=unknown:failed-acquire",
	"plain/plain-delete+" + service + "+max-work=10s+accept=unchecked-release+accept=waiter-deletes-key",
	"plain/check-then-delete+" + service + "+lease=10s+max-work=2s+accept=check-then-delete",
	"patient/error-ends-renewals+max-work=1m+accept=renewal-stops+accept=no-deadline",
	"patient/error-aborts+lease=10s+accept=gives-up-early",
	"patient/never-tells+lease=10s+max-work=20s+accept=loss-not-reported",
	// A late copy of its first request cuts the lease to a third.
	"patient-plain/reserves-first+" + service + "+max-work=22s+accept=no-renewal+accept=loss-not-reported",
	"patient/no-margin+accept=no-margin",
	"patient/no-undo+lease=10s+max-work=2s+accept=minor",
}
