package defect

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var livelock = rule.Entry{
	Name:     "livelock",
	Mistake:  "the acquire keeps winning the key and giving it back",
	Harm:     "clients take the key and give it back, and nobody enters",
	Evidence: "one acquire wins and drops the key many times",
	Fix: rule.Fix{
		Summary: "keep a grant that arrives within 90 % of the lease",
		Steps: []string{
			"count the lease from before that try",
			"if you must give a grant back, pause for a random time of up to a second before the next try",
		},
		SpecStep: "let the acquire succeed once it has set the key, as in " + specAcquire + "; if there is a valid-for, write `valid-for: 90%`",
		By:       rule.Author,
	},
	Example:   rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 1s\nlimit: 30s"},
	Overrides: []string{"sticky-error"},
	Rules: []rule.Rule{
		rule.On("futile-wins", func(w *question.Wait) *rule.Clue {
			wins := w.FutileWins()
			if wins < attempt.Pattern {
				return nil
			}
			learnsOfWins := !w.DeadConnection().Any()
			return rule.When(learnsOfWins, "%s took the key %d times, and never entered", w.Thread, wins)
		}),
	},
}
