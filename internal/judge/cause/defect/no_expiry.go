package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

const freeDeadPlaces = "let each holder's place end by itself: store it with its own expiry, as in a sorted set from which each acquire " +
	"removes the expired entries; if a reaper frees the places instead, it must find every dead holder, however long that has been silent"

var noExpiry = rule.Entry{
	Name:     "no-expiry",
	Mistake:  "the acquire creates the key without an expiry",
	Harm:     "nobody gets the lock again if its holder dies",
	Evidence: "the key is created without an expiry, and still has none when its owner is gone",
	Fix: rule.Fix{
		Summary:   "set the key and its expiry in one step",
		Steps:     []string{"give the key its TTL in milliseconds where you create it: for a string by SET with NX and PX, and else by PEXPIRE in the same script"},
		SpecStep:  "write " + specAcquire,
		Condition: outlastWork,
		By:        rule.Author,
		Edits:     []rule.Edit{rule.EditAcquire},
	},
	CuresAtLine: []string{"waiter-renews-key"},
	Example:     rule.Example{Scenario: "crash-between-commands"},
	Overrides:   []string{"livelock"},
	YieldsTo:    []string{"clock-skew", "forbidden-command", "foreign-key"},
	Rules: []rule.Rule{
		rule.On("created-without", func(o *question.StandingKey) *rule.Clue {
			return rule.When(o.Keyed() && o.Locked.Dur == 0 && !o.TooLong(o.Set.Dur), "%s created the key without an expiry", o.Locked.Client).
				See(o.Locked, o.Locked.Attempt.AcquireFaults().Since(o.Locked).Fired()).Blame(o.Locked)
		}),
		rule.On("expiry-hit-other-key", func(n *question.Renewal) *rule.Clue {
			created := n.CreatedWithoutExpiry()
			return rule.When(created != nil, "%s set the expiry in a second command, which met another key", n.Thread).See(created, n.Effect).Blame(created)
		}),
		rule.On("expiry-too-late", func(n *question.Renewal) *rule.Clue {
			key := n.FoundWithoutExpiry()
			if key == nil {
				return nil
			}
			return rule.When(true, "%s created the key without an expiry, and the one that %s meant to add came too late", key.Locked.Client, n.Thread).
				See(key.Locked, n.Effect).Blame(key.Locked)
		}),
		rule.On("dead-holder", func(w *question.Wait) *rule.Clue {
			// Without a key to watch, a dead holder whose place never comes back shows the same.
			died := death(w)
			held := died != nil && died.Attempt.PhaseAt(died) == attempt.Holding
			return rule.When(!w.Keyed() && held && !w.Asleep(), "the place of a dead holder was not freed within its lease").
				See(died).Advise(w.Header.Permits > 1, freeDeadPlaces).Unless(w.DeathUnderSharedTTL() != nil)
		}),
	},
}

// death returns the crash from which the wait is counted, or nil. For a semaphore, the proof has the fault
// behind it, and the dead holder's entry must have stayed.
func death(w *question.Wait) *attempt.Event {
	fired := w.ProofLog.Last(attempt.Is(history.Fired))
	if died := w.ProofLog.Last(attempt.Is(history.Crashed)); died != nil || fired == nil || w.Header.Permits <= 1 {
		return died
	}
	died := fired.Attempt.Crashed
	if attempt.At(died) != fired.At || attempt.At(died.Attempt.Permit().Ended) <= w.From {
		return nil
	}
	return died
}
