package gotest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/cause"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/history/story"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// obstacle returns what must change before any scenario can judge the lock, or "".
func obstacle(cell results.Strategy, probed *history.Traits) string {
	if cell.Verdict == results.Pass {
		return ""
	}
	for _, f := range cell.Findings {
		switch {
		case f.Class == check.Unfit && (probed == nil || probed.SharedClient), f.Class == check.PassedKey:
			return "unknown, which does not pass: " + f.Detail + " (see simrun's docs/own-lock.md)"
		case f.Class == "broken" && probed == nil && cell.Sections == 0:
			return "simrun cannot make the lock: " + f.Detail
		case panicsAtOnce(f) && probed == nil && cell.Sections == 0:
			return "the lock panics before any client has entered; check New and the methods that it returns" + findings(cell)
		}
	}
	if isBarred(cell, probed) && !barredByDefect(cell, probed) {
		return whyBarred(probed)
	}
	if probed != nil && probed.AdmitsAll && !probed.Keyed && slices.Contains(wording.Blamed(cell), string(cause.Unexplained)) {
		return "a second client enters beside the holder at once, without a fault, and no key shows who holds the lock.\n" +
			"If each client has a key of its own, pass Env.Key to the lock.\n" +
			"If the lock is a semaphore, add to Strategy: Permits: N\n" +
			"Otherwise the lock is broken: it excludes nobody."
	}
	if probed != nil && probed.NeedsContext && cell.Missed() == story.NoWork {
		return "renewal-under-acquire-context: each hold ended at once, because simrun ends the context of Lock when Lock returns.\n" +
			"If your callers keep that context for the whole job, add to Methods: KeepContext: true\n" +
			"If it only bounds the wait, renew under context.WithoutCancel."
	}
	return ""
}

// panicsAtOnce reports whether a finding is a panic in one of the adapter's first calls.
func panicsAtOnce(f results.Finding) bool {
	return f.Class == "panic" && (f.Call == history.InNew || f.Call == history.InAcquire)
}

// declaration returns what to declare if the lock only seems to have a defect, or "". A declaration turns
// checks off, so the probe must have seen that the lock is of that kind.
func (s *session) declaration(defect string) string {
	switch t := s.traits; {
	case defect == "lease-rounded-down":
		return "if the lock takes whole seconds, round up in New: int(math.Ceil(e.Lease.Seconds()))"
	case defect == "release-hides-loss" && (s.live != nil || t != nil && t.MuteRelease): // live mode does not probe that
		return "if your release has no result, add to Strategy: SilentRelease: true"
	case defect == "release-leaves-key" && t != nil && t.NeverFrees && !t.Renews:
		return "if the key stays on purpose until it expires, add to Strategy: Claim: true"
	}
	return ""
}

// barredByDefect reports whether a known defect keeps even a lone client out, so that further scenarios
// could show nothing else.
func barredByDefect(cell results.Strategy, probed *history.Traits) bool {
	known := func(name string) bool { return cause.KindOf(name) == cause.Defect }
	return isBarred(cell, probed) && probed.Rejected != "" && slices.ContainsFunc(wording.Blamed(cell), known)
}

func isBarred(cell results.Strategy, probed *history.Traits) bool {
	return probed != nil && probed.Barred != "" && cell.Sections == 0
}

// whyBarred describes a lock that lets nobody in. Only without an error of Redis can the adapter be at fault.
func whyBarred(probed *history.Traits) string {
	const barred = "no client gets the lock, even alone and without a fault: "
	if probed.Rejected != "" {
		return fmt.Sprintf(barred+"Redis answers the lock's command with %q.", probed.Rejected)
	}
	return fmt.Sprintf(barred+"the acquire fails with %q.\n", probed.Barred) +
		"Check Methods.Lock or TryLock: it must return nil once it holds the lock. Do must call work."
}

// alwaysStalls reports whether further scenarios would only cost time: each stall takes seconds.
func alwaysStalls(judged []results.Scenario) bool {
	const enough = 3
	ran := func(sc results.Scenario) bool { return !verdict.Stalls(sc.Strategies[0]) }
	return len(judged) >= enough && !slices.ContainsFunc(judged, ran)
}

// churns reports whether so many scenarios have ended in a flood or a livelock that the others would
// use up the timeout.
func churns(judged []results.Scenario) bool {
	const enough = 3
	n := 0
	for _, sc := range judged {
		cell := sc.Strategies[0]
		floods := slices.ContainsFunc(cell.Findings, func(f results.Finding) bool { return f.Class == check.Flood })
		if (floods && cell.Verdict != results.Pass) || slices.Contains(wording.Blamed(cell), cause.Livelock) {
			n++
		}
	}
	return n >= enough
}

// seen says in one line what the probe has shown of the lock, so that its author can notice a surprise.
func seen(t *history.Traits) string {
	if t == nil || t.Barred != "" { // without a holder, it has shown nothing
		return ""
	}
	if t.SharedClient {
		return "all clients share one Redis client"
	}
	var parts []string
	add := func(so bool, part string) {
		if so {
			parts = append(parts, part)
		}
	}
	key, lease := "its key", "Env.Lease"
	if t.Key != "" {
		key = fmt.Sprintf("its key %.80q", t.Key)
	}
	if t.Lease > 0 {
		lease = text.Duration(time.Duration(t.Lease)) + " when Env.Lease is " + text.Duration(engine.ProbeLease)
	}
	if t.Fixed {
		lease = text.Duration(time.Duration(t.Lease)) + " whatever Env.Lease is"
	}
	add(t.Database > 0, fmt.Sprintf("it uses database %d", t.Database))
	add(t.Keyed && !t.Endless, key+" lives for "+lease)
	scale := engine.OwnLease(strategy.Strategy{Lease: time.Duration(t.Declared)}, t)
	add(scale > 0, "the built-in scenarios are scaled to a lease of "+text.Duration(scale))
	add(t.RoundsDown, "it cuts the lease to whole seconds (lease-rounded-down)")
	add(t.Endless, key+" has no expiry")
	add(!t.Keyed, "no single key shows its holder")
	add(t.Renews, "it renews")
	add(t.NeedsContext, "it renews only while the context of Lock lives (if that is meant, set Methods.KeepContext)")
	add(!t.Renews && !t.NeedsContext, "it never renewed")
	add(t.OwnClock, "it sends its own time.Now to Redis, so it depends on synchronised clocks unless that is only a name (pass it Env.Now to test that)")
	add(t.Signals, "it reports a loss")
	add(t.Waits, "Lock waits")
	add(t.Tries, "Lock never waited, so simrun did the retrying")
	return strings.Join(parts, "; ")
}
