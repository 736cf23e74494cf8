package limit

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var forbiddenCommand = rule.Entry{
	Name:      "forbidden-command",
	ByCaller:  true,
	Harm:      "a key or a permit stays taken if an ACL stops a release, or a script halfway",
	When:      "an ACL stops a release or a script",
	Evidence:  "an ACL denied one of the lock's commands, and Redis does not undo half a script",
	Fix:       rule.Fix{Summary: "allow the lock's user all commands of its scripts"},
	Overrides: []string{"fence-repeats", "lost-key"},
	Rules: []rule.Rule{
		rule.On("orphan", func(o *question.Orphan) *rule.Clue {
			if denial := denialOf(o.Locked); denial != nil {
				return rule.When(true, "an ACL stopped the script of %s after it had made the key", o.Thread).See(denial)
			}
			denial := o.Log().During(o.From+1, o.Until).First(attempt.IsDenial)
			return rule.When(denial != nil, "an ACL kept %s from removing its key, so another try seemed pointless", o.Thread).See(denial)
		}),
		rule.On("no-expiry", func(o *question.StandingKey) *rule.Clue {
			denial := denialOf(o.Set)
			return rule.When(o.Endless() && denial != nil, "an ACL stopped the script of %s before it set the expiry", o.Set.Client).See(denial)
		}),
		rule.On("no-holder", func(m *question.Removal) *rule.Clue {
			if m.Victim == nil {
				return nil
			}
			denial := denialOf(m.Victim)
			granted := m.LogOf(m.Effect.Owner).After(m.Victim).UpTo(m.Effect).First(attempt.Is(history.Acquired)) != nil
			return rule.When(denial != nil && !granted, "an ACL stopped the script of %s halfway, so its key had no holder", m.Effect.Owner).See(denial)
		}),
		rule.On("no-fence", func(t *question.Tokens) *rule.Clue {
			denial := cmp.Or(denialOf(t.Newer.Locked), denialOf(t.Older.Locked))
			return rule.When(t.Disordered() && denial != nil, "an ACL stopped a script after it took the key, and before it drew a token").See(denial)
		}),
		rule.On("left-key", func(b *question.Breach) *rule.Clue {
			denial := b.Latest(b.At, attempt.IsDenial)
			return rule.When(b.Left == history.LeftKey && denial != nil, "an ACL stopped a script halfway").See(denial)
		}),
		rule.On("wait", func(w *question.Wait) *rule.Clue {
			denial := question.HaltedScript(w.Run, w.At)
			return rule.When(denial != nil && !w.Asleep(), "an ACL stopped a script halfway, so a place stayed taken").See(denial)
		}),
		rule.On("crowd", func(c *question.Crowd) *rule.Clue {
			return rule.When(c.Halted != nil, "an ACL stopped a script halfway, so the count of permits was wrong").See(c.Halted)
		}),
	},
}

// denialOf returns the denial that stopped the script behind an effect, or nil. The effect may be nil.
func denialOf(effect *attempt.Event) *attempt.Event {
	if effect == nil {
		return nil
	}
	if failure := effect.Request.Failure(); attempt.IsDenial.Match(failure) {
		return failure
	}
	return nil
}
