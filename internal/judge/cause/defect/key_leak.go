package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var keyLeak = rule.Entry{
	Name:     "key-leak",
	Mistake:  "the lock leaves a key that never expires",
	Harm:     "Redis's memory grows with each lock",
	Evidence: "a key without an expiry is left after the run",
	Fix: rule.Fix{
		Summary:   "give each key an expiry",
		Steps:     []string{"set it in the command or script that writes the key"},
		SpecStep:  "give the key an expiry in the script that writes it; if it must stay, as a fencing counter must, list it instead, as in `keeps: KEY:{KEY}:fence`",
		Condition: "if the key must stay, as a fencing counter must, declare it in {keeps} instead",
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
