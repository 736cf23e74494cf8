package limit

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var noCap = rule.Entry{
	Name:       "no-cap",
	Harm:       "a hung holder keeps everybody out",
	When:       "a holder hangs",
	MeasuredBy: "hang",
	Evidence:   "the holder was still working, and kept its key",
	Fix: rule.Fix{
		Summary:       "cap the renewals above your longest work, if two holders do less harm than a blocked lock",
		CappedSummary: "its cap ends the wait; if that is too late, bring the cap nearer to your longest work, but keep it above",
	},
	Rules: []rule.Rule{
		rule.On("starved", func(b *question.Breach) *rule.Clue {
			return rule.When(b.Property == "starved", "the holder kept its key for as long as it worked")
		}),
	},
}
