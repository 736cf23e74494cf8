package cause

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/cause/observation"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// observed adds to an unexplained answer what the history shows.
func observed(why check.Attribution, o observation.Observation) check.Attribution {
	why.Name = cmp.Or(o.Name, why.Name)
	why.Observed, why.Invariant, why.Evidence = o.Title, o.Invariant, cmp.Or(why.Evidence, o.Evidence)
	why.Events = slices.Concat(why.Events, numbers(o.Events))
	return why
}
