package probe

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

const tooEarly = "a client had the key before it asked for the lock, so the adapter starts the lock too early; "

// StartsInNew is the result of [EarlyStart] for a Go lock. Live mode is no remedy for it.
const StartsInNew = tooEarly + "start it in the first call of Do or Lock, and not in New"

// EarlyStart returns the reason why a lock that is taken before its client asks cannot be judged, or "" for any other
// lock. Its grant belongs to no attempt, so it would look like a defect. t is the result of [Run], or nil.
func EarlyStart(s strategy.Strategy, t *history.Traits, play func(engine.Job) engine.Outcome) string {
	p := fittedProber(s, t, play)
	// An elector may wait for its first tick.
	if !entersOnEarlyKey(p.runThinking("15s", "clients: 1\nsections: 1\nwork: 1ms\nwait: 2s\nlimit: 30s\nclient: {attempts: 1}").Events) {
		return ""
	}
	if history.LanguageOf(s.Name) != "" {
		return tooEarly + "start it in the first call of run or acquire"
	}
	return StartsInNew
}

// entersOnEarlyKey reports whether a lone client enters on a key that it took before it asked.
func entersOnEarlyKey(events []history.Event) bool {
	asked, early := false, false
	for _, e := range events {
		switch e.Kind {
		case history.Waiting:
			asked = true
		case history.Locked, history.Rewritten:
			early = !asked
		case history.Unlocked, history.Expired:
			early = false
		case history.Entered:
			return early
		}
	}
	return false
}
