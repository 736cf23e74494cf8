package cause

import (
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/check"
)

func TestASurplusEntryIsBlamedOnTheTurnThatAddedIt(t *testing.T) {
	failure := func(at float64, kind history.Kind) []step {
		return []step{{at, history.Event{Kind: kind, Client: "A", Detail: history.NetworkError}}}
	}
	leaves := func(at float64) []step { return does(at, "A", history.Left, history.Releasing) }
	for want, first := range map[string][]step{
		"release-not-retried": slices.Concat(enters(0, "A"), leaves(1), suffers("A", "partition", 1, 1.1), failure(1.1, history.Released)),
		"acquire-leaves-key":  slices.Concat(does(0, "A", history.Waiting, history.Locked), failure(0.5, history.Refused)),
		"release-leaves-key":  slices.Concat(enters(0, "A"), leaves(1), does(1, "A", history.Released)),
	} {
		second := slices.Concat(does(1.4, "A", history.Waiting, history.Command, history.Acquired, history.Entered), leaves(2), does(2, "A", history.Released))
		found := play(first, second, does(30, "A", history.Expired)).Report().Violations
		if len(found) == 0 || found[len(found)-1].Signature() != "orphan "+want {
			t.Errorf("got %v, want %s", found, want)
		}
	}
}

func TestALockOutByADefectIsNotUnknown(t *testing.T) {
	endless := slices.Concat(does(0, "A", history.Waiting), []step{{0, history.Event{Kind: history.Locked, Client: "A"}}})
	for _, tt := range []struct {
		name    string
		fault   []step
		end     float64
		unknown bool
	}{
		{"a fault starts it", suffers("A", "partition", 0, 1), 300, false},
		{"no fault fires", nil, 300, true},
		{"the run ends soon", suffers("A", "partition", 0, 1), 50, true},
	} {
		h := header()
		h.MinSections = 1
		r := playIn(h, endless, tt.fault, does(1, "A", history.Refused), does(2, "B", history.Waiting), does(tt.end, "", history.End)).Report()
		if (r.Unknown != "") != tt.unknown || len(r.Violations) == 0 {
			t.Errorf("%s: unknown is %q, with %d violations", tt.name, r.Unknown, len(r.Violations))
		}
	}
}

func TestAReleaseOnABrokenIdleConnection(t *testing.T) {
	for want, fault := range map[string][]step{"release-not-retried": suffers("A", "partition", 2, 2.1), "release-leaves-key": nil} {
		failure := []step{{6, history.Event{Kind: history.Released, Client: "A", Detail: history.OtherError}}}
		j := play(enters(0, "A"), sends(0, "A", "set"), fault, does(6, "A", history.Left, history.Releasing), failure, does(30, "A", history.Expired))
		if found := j.Report().Violations; len(found) != 1 || found[0].Signature() != "orphan "+want {
			t.Errorf("got %v, want %s", found, want)
		}
	}
}

func twoThreads() history.Header {
	h := header()
	h.Clients = []string{"A.1", "A.2"}
	return h
}

// changed is a change of the key that the threads of A share.
func changed(at float64, detail string) []step {
	return []step{{at, history.Event{Kind: history.Changed, Client: "A", Detail: detail, Dur: lease}}}
}

// whyKeyStayed names the cause for the first key, as if it had stood for a lease.
func whyKeyStayed(j *Judge) string {
	j.builder.Flush()
	locked := j.run.AllEvents(attempt.Is(history.Locked))[0]
	v := check.Violation{Property: "orphan", At: lease, Events: []int{locked.Seq}}
	j.attribute(&v)
	return v.Causes[0].Name
}

func TestAReleaseOnAConnectionThatAnotherThreadDidNotUse(t *testing.T) {
	holds := slices.Concat(does(0, "A.1", history.Waiting), changed(0, history.KeyCreated), does(0, "A.1", history.Acquired, history.Entered))
	fails := append(does(6, "A.1", history.Left, history.Releasing), step{6, history.Event{Kind: history.Released, Client: "A.1", Detail: history.OtherError}})
	j := playIn(twoThreads(), holds, suffers("A.1", "partition", 2, 2.1), sends(5, "A", "set"), fails, changed(30, history.KeyExpired))
	if got := whyKeyStayed(j); got != "release-not-retried" {
		t.Errorf("got %s", got)
	}
}

func TestAThreadWhoseFailedReleaseKeepsItOut(t *testing.T) {
	fails := append(does(1, "A.1", history.Left, history.Releasing), step{1, history.Event{Kind: history.Released, Client: "A.1", Detail: history.OtherError}})
	other := slices.Concat(sends(40, "A", "set"), does(40, "A.2", history.Waiting, history.Acquired, history.Entered), does(41, "A.2", history.Left, history.Releasing, history.Released))
	first := does(0, "A.1", history.Waiting, history.Acquired, history.Entered)
	for asks, requests := range map[bool][]step{false: nil, true: sends(100, "A", "set")} {
		j := playIn(twoThreads(), first, fails, does(2, "A.1", history.Waiting), other, requests, does(200, "A.1", history.Refused), does(200, "", history.End))
		found := j.Report().Violations
		named := slices.ContainsFunc(found, func(v check.Violation) bool { return v.Signature() == "stuck release-keeps-state" })
		if named == asks || len(found) == 0 {
			t.Errorf("asks Redis: %v; got %v", asks, found)
		}
	}
}

func TestASurplusEntryPassesFromThreadToThread(t *testing.T) {
	section := func(at float64, thread string) []step {
		return does(at, thread, history.Waiting, history.Acquired, history.Entered, history.Left, history.Releasing, history.Released)
	}
	j := playIn(twoThreads(), does(0, "A.1", history.Waiting), changed(0, history.KeyCreated), suffers("A.1", "partition", 0, 1),
		section(3, "A.2"), changed(40, history.KeyRemoved))
	if got := whyKeyStayed(j); got != "acquire-not-idempotent" {
		t.Errorf("got %s", got)
	}
}

func TestABusyPoolDoesNotExplainAnEntryThatAnEarlierReleaseLeft(t *testing.T) {
	cancelled := []step{{1, history.Event{Kind: history.Released, Client: "A", Detail: history.OtherError, Value: history.ContextEnded}}}
	occupied := []step{{3, history.Event{Kind: history.Occupied, Client: "A", Dur: int64(time.Second)}}}
	first := slices.Concat(enters(0, "A"), does(1, "A", history.Left, history.Releasing), cancelled)
	second := slices.Concat(does(2, "A", history.Waiting, history.Acquired, history.Entered), does(3, "A", history.Left, history.Releasing), occupied, does(4, "A", history.Released))
	found := play(first, second, does(30, "A", history.Expired)).Report().Violations
	misnamed := func(v check.Violation) bool { return v.Signature() != "orphan release-under-ended-context" }
	if len(found) == 0 || slices.ContainsFunc(found, misnamed) {
		t.Errorf("got %v", found)
	}
}

func TestOnlyACallWithAContextCanIgnoreIt(t *testing.T) {
	for call, want := range map[string]bool{history.InAcquire: true, history.InNew: false} {
		if _, got := OfFinding(check.Finding{Class: "blocked", Detail: "in any words", Call: call}); got != want {
			t.Errorf("%s: named is %v", call, got)
		}
	}
}

func TestAnAcquireThatHangsAfterItsGrantIsNoBackoff(t *testing.T) {
	for want, grant := range map[string][]step{
		"ignores-context": slices.Concat(does(0, "A", history.Locked), does(30, "A", history.Expired)),
		"long-backoff":    nil,
	} {
		found := play(does(0, "A", history.Waiting), sends(0, "A", "set"), grant, does(300, "", history.End)).Report().Violations
		if !slices.ContainsFunc(found, func(v check.Violation) bool { return v.Signature() == "stuck "+want }) {
			t.Errorf("got %v, want %s", found, want)
		}
	}
}

func TestAWaiterThatHasGivenUpIsNotAsleep(t *testing.T) {
	polls := func(client string, from, until float64) []step {
		steps := does(from, client, history.Waiting)
		for now := from; now < until; now++ {
			steps = append(steps, sends(now, client, "put")...)
		}
		return append(steps, does(until, client, history.Refused)...)
	}
	h := header()
	h.Told = true
	found := playIn(h, enters(0, "C"), does(1, "C", history.Crashed), polls("A", 2, 100), polls("B", 3, 200), does(200, "", history.End)).Report().Violations
	if len(found) != 1 || found[0].Signature() != "stuck no-expiry" {
		t.Errorf("got %v", found)
	}
}

func TestALockThatAdmitsAllIsNotUnknown(t *testing.T) {
	joins := does(1, "B", history.Waiting, history.Acquired, history.Entered)
	for name, keptOut := range map[string][]step{
		"nobody waits": nil,
		"C is refused": does(2, "C", history.Waiting, history.Refused),
		"C waits":      does(2, "C", history.Waiting),
	} {
		h := header()
		h.MinSections = 5
		r := playIn(h, enters(0, "A"), joins, keptOut, does(3, "A", history.Left), does(3, "B", history.Left), does(4, "", history.End)).Report()
		if (r.Unknown != "") != (keptOut != nil) || len(r.Violations) == 0 {
			t.Errorf("%s: unknown is %q, with %v", name, r.Unknown, r.Violations)
		}
	}
}

func TestLiveModeBlamesAQueueOnlyIfOneCanExplainTheWait(t *testing.T) {
	gaveUp := append(does(2.5, "A", history.Waiting), step{3, history.Event{Kind: history.Refused, Client: "A", Value: history.ContextEnded}})
	worked := slices.Concat(enters(0, "C"), does(0.5, "C", history.Left, history.Releasing, history.Unlocked, history.Released))
	for _, tt := range []struct {
		name   string
		before []step
		queue  bool
	}{
		{"the lock worked before", worked, true},
		{"nobody ever got it", nil, false},
		{"Redis answers with an error", slices.Concat(worked, does(100, "B", history.Errored)), false},
	} {
		polls := does(2, "B", history.Waiting)
		for now := 2.0; now < 200; now++ {
			polls = append(polls, sends(now, "B", "evalsha")...)
		}
		h := header()
		h.Mode = "live"
		found := playIn(h, tt.before, gaveUp, polls, does(200, "", history.End)).Report().Violations
		blamed := slices.ContainsFunc(found, func(v check.Violation) bool { return v.Signature() == "stuck stale-queue-entry" })
		if blamed != tt.queue || len(found) == 0 {
			t.Errorf("%s: got %v", tt.name, found)
		}
	}
}

func TestAClockJumpExcusesASleeperOnlyIfItsLockUsesSeveralServers(t *testing.T) {
	for server, want := range map[int]string{1: "missed-wakeup", 2: "clock-skew"} {
		h := header()
		h.Servers = 5
		blocks := []step{{1, history.Event{Kind: history.Command, Client: "B", Detail: "blpop", Server: server}}}
		j := playIn(h, enters(0, "A"), does(1, "B", history.Waiting), blocks, suffers("", "clock-jump", 2, 2))
		v := &check.Violation{Property: "stuck", At: lease, Size: lease - int64(2*time.Second)}
		w := &question.Wait{
			Breach: &question.Breach{Run: j.run, Violation: v},
			Thread: "B", From: v.At - v.Size, Log: j.run.LogOf("B"), Bound: check.Bound(h, v.Property),
		}
		if why, _ := answer(Catalogue, w); why.Name != want {
			t.Errorf("with a request to server %d: got %s, want %s", server, why.Name, want)
		}
	}
}

func TestAnAcquireThatWaitsForeverForALostReply(t *testing.T) {
	for answered, want := range map[int64]string{0: "ignores-context", 1: "unexplained"} {
		asks := []step{{0, history.Event{Kind: history.Command, Client: "A", Detail: "set", Call: history.InAcquire, Answered: answered}}}
		blocked := []step{{490, history.Event{Kind: history.Finding, Client: "A", Detail: "blocked"}}}
		other := append(enters(1, "B"), does(2, "B", history.Left, history.Releasing, history.Unlocked, history.Released)...)
		h := header()
		h.Version = 4
		j := playIn(h, does(0, "A", history.Waiting), asks, other, blocked, does(600, "", history.End))
		if found := j.Report().Violations; len(found) != 1 || found[0].Causes[0].Name != want {
			t.Errorf("got %v, want %s", found, want)
		}
	}
}
