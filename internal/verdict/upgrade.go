package verdict

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history/check"
)

// This file gives the sums and runs of shards before version 5 their codes.

// Upgrade completes a sum from such a shard.
func (s *Sum) Upgrade() {
	s.Missing.Code, s.NotApplicable.Code = check.OldReason(s.Missing.Reason), check.OldReason(s.NotApplicable.Reason)
	for class, f := range s.Findings {
		f.Code, f.Call = check.OldFinding(f.Class, f.Detail, f.Call)
		s.Findings[class] = f
	}
}

// Upgrade completes a run from such a shard.
func (r *Run) Upgrade() {
	r.Story.Code = check.OldReason(cmp.Or(r.Story.NotApplicable, r.Story.Missing))
	for i, f := range r.Findings {
		r.Findings[i].Code, r.Findings[i].Call = check.OldFinding(f.Class, f.Detail, f.Call)
	}
}
