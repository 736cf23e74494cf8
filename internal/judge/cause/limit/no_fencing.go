package limit

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var noFencing = rule.Entry{
	Name:     "no-fencing",
	Harm:     "the store accepts a former holder's write",
	Evidence: "the lock gives no fencing tokens",
	Fix: rule.Fix{
		Summary: "give each holder a higher number (a fencing token), and let your database refuse reads and writes with an older one",
		Edits:   []rule.Edit{rule.EditFence},
	},
	Rules: []rule.Rule{
		rule.On("no-token", func(t *question.Tokens) *rule.Clue {
			return rule.When(t.Older.Acquired.Fence == 0 || t.Newer.Acquired.Fence == 0, "no fencing token stopped the write")
		}),
	},
}
