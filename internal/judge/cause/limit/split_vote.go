package limit

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var splitVote = rule.Entry{
	Name:     "split-vote",
	Harm:     "on several servers, all clients that try a free lock at the same moment can be refused",
	When:     "clients split the servers among them",
	Evidence: "each contender got some servers, and none got a majority",
	Fix:      rule.Fix{Summary: "if somebody must do the work, try again after a random pause, or let the contender that has the first server ask the others again"},
	Rules: []rule.Rule{
		rule.On("no-majority", func(b *question.Breach) *rule.Clue {
			missed := b.Property == "missed-run" && b.Header.Servers > 1 && b.Keyed()
			return rule.When(b.Property == "all-refused" || missed, "no client got a majority of the %d servers", b.Header.Servers)
		}),
	},
}
