package cause

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// defectBeforeDoubt names the first defect that changed the course of a run with too little evidence, before the
// event that it lacks was due. It returns "" if there is none.
func defectBeforeDoubt(run *attempt.Run, r check.Report) string {
	if r.Unknown == "" && r.Story.Missing == "" {
		return ""
	}
	due := attempt.At(run.Latest(attempt.Never, attempt.Is(history.Unfired)))
	changesCourse := func(v check.Violation) bool {
		return v.Property == check.Aborted || check.HarmOf(v.Property) != check.OtherFlaw && !v.NobodyWaited
	}
	for _, all := range [][]check.Violation{r.Violations, r.Aborts} {
		for _, v := range all {
			for _, why := range v.Causes {
				if KindOf(why.Name) == Defect && changesCourse(v) && lockedOutSince(run, &v) <= due {
					return cmp.Or(why.After, why.Name)
				}
			}
		}
	}
	return ""
}
