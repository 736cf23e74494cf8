package limit

import (
	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var lostCounter = rule.Entry{
	Name:     "lost-counter",
	Harm:     "fencing tokens repeat after Redis loses its data",
	When:     "Redis loses the fencing counter",
	Evidence: "a restart, flush or failover came between two tokens",
	Fix:      rule.Fix{Summary: "the store then refuses rightful holders; in package lock, pass WithClockFences, or else get the tokens from the store that checks them"},
	Rules: []rule.Rule{
		rule.On("data-loss", func(t *question.Tokens) *rule.Clue {
			lost := t.Newer.FaultsBetween(t.Older.Asked.At, t.Newer.Acquired.At, chaos.LosesData)
			return rule.When(t.Disordered() && lost.Any(), "%s lost the counter of the fencing tokens", t.Newer.ServerName()).See(lost.Fired())
		}),
	},
}
