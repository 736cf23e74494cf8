package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var lateFence = rule.Entry{
	Name:     "late-fence",
	Mistake:  "the fencing token is issued without checking that the key is still held",
	Harm:     "a former holder gets the newest fencing token",
	Evidence: "a token is generated after its key was lost",
	Fix: rule.Fix{
		Summary:   "issue a fencing token only to the key's owner",
		Steps:     []string{"draw it in the script that takes the key, or in one that first checks its owner; if that check fails, the try has failed"},
		SpecStep:  "generate the fencing token in the script that takes the key, as in " + specFence + ", with `keeps: KEY:{KEY}:fence`",
		Condition: counterInSlot,
		By:        rule.Author,
		Edits:     []rule.Edit{rule.EditFence},
	},
	Example:   rule.Example{Style: "fenced", Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 3s\nfaults: [pause: {for: 2s, on: locked}, delete: {keys: lock, on: locked, after: 10ms}]"},
	Overrides: []string{"fence-repeats"},
	Rules: []rule.Rule{
		rule.On("drawn-after-loss", func(t *question.Tokens) *rule.Clue {
			drawn := t.DrawnAfterLoss()
			return rule.When(t.Disordered() && drawn != nil, "%s got its fencing token after it had lost its key", t.Older.Thread).See(drawn).Blame(drawn)
		}),
	},
}
