package limit

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var foreignKey = rule.Entry{
	Name:      "foreign-key",
	ByCaller:  true,
	Harm:      "nobody gets the lock while another program uses its key",
	When:      "another program uses the key",
	Evidence:  "a third party wrote the key",
	Fix:       rule.Fix{Summary: "give locks a key prefix of their own", Condition: rule.RenamedKey},
	Overrides: []string{"clock-skew"},
	Rules: []rule.Rule{
		rule.On("third-party", func(o *question.StandingKey) *rule.Clue {
			return rule.When(o.Locked.Client == history.Outsider, "a third party wrote the key").See(o.Locked)
		}),
	},
}
