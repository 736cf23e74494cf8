package cause

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/cause/observation"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// observed adds to an unexplained answer what the history shows. q may be nil.
func observed(why check.Attribution, q question.Question, v *check.Violation) check.Attribution {
	o := observation.Of(q, v)
	why.Name = cmp.Or(o.Name, why.Name)
	why.Observed, why.Invariant, why.Evidence = o.Title, o.Invariant, cmp.Or(why.Evidence, o.Evidence)
	why.Events = slices.Concat(why.Events, numbers(o.Events))
	return why
}
