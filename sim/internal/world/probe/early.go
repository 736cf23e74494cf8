package probe

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

const tooEarly = "a client had the key before it asked for the lock, so the adapter starts the lock too early; start it in the first call of "

// EarlyStart returns the reason why a lock that is taken before its client asks cannot be judged, or nil for any other
// lock. Its grant belongs to no attempt, so it would look like a defect. t is the result of [Run], or nil.
func EarlyStart(s strategy.Strategy, t *history.Traits, play func(engine.Job) engine.Outcome) *engine.Unfit {
	p := fittedProber(s, t, play)
	// An elector may wait for its first tick.
	if !entersOnEarlyKey(p.runThinking("15s", "clients: 1\nsections: 1\nwork: 1ms\nwait: 2s\nlimit: 30s\nclient: {attempts: 1}").Events) {
		return nil
	}
	where := "Do or Lock, and not in New"
	if history.LanguageOf(s.Name) != "" {
		where = "run or acquire"
	}
	return &engine.Unfit{Reason: tooEarly + where, Code: check.StartsEarly}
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
