package verdict

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

// The formats of shards that added fields.
const (
	firstWithCodes     = 5
	firstWithRuleNames = 7
	firstWithIdleTime  = 11
)

// estimateLockOut takes the least that the lock-out can have been.
func estimateLockOut(c *check.Counters, format int) {
	if format < firstWithIdleTime {
		c.ExcessLockOut = max(c.LockOut-c.Work, 0)
	}
}

func nameRules(explained map[string]results.Breach) {
	for _, b := range explained {
		for i, why := range b.First.Causes {
			b.First.Causes[i].RuleName, b.First.Causes[i].NeedsName = check.OldRuleName(why.Name, why.Evidence), why.Severe
		}
	}
}

// Upgrade completes a sum from a shard of an older format.
func (s *Sum) Upgrade(format int) {
	estimateLockOut(&s.Counters, format)
	for _, worst := range s.Worst {
		if worst != nil { // see [Sum.Valid]
			estimateLockOut(&worst.Counters, format)
		}
	}
	if format < firstWithRuleNames {
		nameRules(s.Explained)
	}
	if format >= firstWithCodes {
		return
	}
	s.Missing.Code, s.NotApplicable.Code = check.OldReason(s.Missing.Reason), check.OldReason(s.NotApplicable.Reason)
	for class, f := range s.Findings {
		f.Code, f.Call = check.OldFinding(f.Class, f.Detail, f.Call)
		s.Findings[class] = f
	}
}

// Upgrade completes a run from a shard of an older format.
func (r *Run) Upgrade(format int) {
	estimateLockOut(&r.Counters, format)
	if format < firstWithRuleNames {
		nameRules(r.Explained)
	}
	if format >= firstWithCodes {
		return
	}
	r.Story.Code = check.OldReason(cmp.Or(r.Story.NotApplicable, r.Story.Missing))
	for i, f := range r.Findings {
		r.Findings[i].Code, r.Findings[i].Call = check.OldFinding(f.Class, f.Detail, f.Call)
	}
}
