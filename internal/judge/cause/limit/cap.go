package limit

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var renewalCap = rule.Entry{
	Name:     "cap",
	Harm:     "long work is rolled back, and a hung holder loses the lock",
	When:     "a holder hangs until its cap",
	Measured: true,
	Evidence: "the lock ended the hold on purpose, and notified its holder",
	Fix:      rule.Fix{Summary: "keep the cap above your longest work; it frees a hung holder's lock, so fence the writes, as fenced-capped does"},
	Rules: []rule.Rule{
		rule.On("expiry", func(x *question.Expiry) *rule.Clue {
			stoppedInTime := x.ReachedCap(cmp.Or(x.Header.Cap, x.Header.ExactCap)) && x.Notified().At <= x.Due && !x.Prevented()
			return rule.When((stoppedInTime || x.Capped(x.Hindrances)) && !question.Abandoned(x.Hold, x.Due), "%s reached its cap", x.Thread)
		}),
		rule.On("abort", func(a *question.Abort) *rule.Clue {
			capped := a.ReachedCap(a.Header.Cap) || a.Capped(a.Hindrances)
			return rule.When(capped && !question.Abandoned(a.Hold, a.End()), "%s reached its cap", a.Thread)
		}),
	},
}
