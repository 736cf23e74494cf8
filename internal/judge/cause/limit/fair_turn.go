package limit

import (
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var fairTurn = rule.Entry{
	Name:     "fair-turn",
	Harm:     "a fair lock waits a moment for each waiter that has fallen silent",
	When:     "a waiter falls silent",
	Evidence: "the lock stood free for a few seconds for each waiter that a fault had hit",
	Fix:      rule.Fix{Summary: "use an unfair lock if order matters less than speed"},
	Rules: []rule.Rule{
		rule.On("silent-waiters", func(w *question.Wait) *rule.Clue {
			absent := w.Absentees()
			short := w.Size <= int64(len(absent))*max(w.Bound, w.FairTurn())
			return rule.When(short && !w.Asleep(), "%s waited for the turns of %s", w.Thread, text.Count(len(absent), "silent waiter")).See(absent...)
		}),
	},
}
