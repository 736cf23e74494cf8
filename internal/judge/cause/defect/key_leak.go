package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// The probe has no failed work, so a counter that only such work writes counts as a leak.
var keyLeak = rule.Entry{
	Name:     "key-leak",
	Mistake:  "the lock leaves a key that never expires",
	Harm:     "Redis's memory grows with each lock",
	Evidence: "a key without an expiry is left after the run, and is not one that all holds reuse",
	Fix: rule.Fix{
		Summary:   "give an expiry to each key that a hold leaves",
		Steps:     []string{"set it in the command or script that writes the key"},
		SpecStep:  "give the key an expiry in the script that writes it; if it must stay, list it instead, as in `keeps: KEY:{KEY}:log`",
		Condition: "a counter of tokens must never expire; declare such a key in {keeps} instead",
		By:        rule.Author,
	},
	Example:   rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 1s"},
	Overrides: []string{"renewal-drops-expiry", "no-expiry"},
	YieldsTo:  []string{"forbidden-command"},
	Rules: []rule.Rule{
		rule.On("left-key", func(b *question.Breach) *rule.Clue {
			return rule.When(b.Left == history.LeftKey, "%s", b.Text)
		}),
		rule.On("left-for-takeover", func(o *question.StandingKey) *rule.Clue {
			return rule.When(o.Leftover && o.Traits().TakesOver, "the key of %s stays until another client takes it over", o.Locked.Client).See(o.Locked)
		}),
	},
}
