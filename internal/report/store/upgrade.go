package store

import (
	"cmp"
	"strings"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

// This file gives older results the fields of the present version.

// oldInherent has the sentences as they were stored.
var oldInherent = map[string]results.InherentCode{
	"inherent to leases: only the fence prevents the harm":   results.FencingHelps,
	"inherent to leases: the fence keeps it from doing harm": results.FencingHelped,
	"no lock on this Redis holds":                            results.NothingHelps,
}

func upgrade(r *results.Results) {
	hasCodes := r.Version >= 5
	if !hasCodes && r.Determinism != nil && r.Made != nil {
		r.Determinism.Requested = strings.Contains(r.Made.Command, " -check-determinism ")
	}
	for _, sc := range r.Scenarios {
		for i := range sc.Strategies {
			s := &sc.Strategies[i]
			if s.Guarantee == "" {
				addGuarantee(s)
			}
			if !hasCodes {
				addCodes(s)
			}
			if r.Version < 8 {
				nameRules(s)
			}
		}
	}
}

// nameRules completes the causes that stand in a library. The word "library" then had the limits of "minor".
func nameRules(s *results.Strategy) {
	for _, x := range s.Explained {
		for i, why := range x.Causes {
			if why.Library.Package != "" {
				x.Causes[i].RuleName, x.Causes[i].NeedsName = check.OldRuleName(why.Name, why.Evidence), why.Severe
			}
		}
	}
}

// addGuarantee completes a cell that has only a verdict.
func addGuarantee(s *results.Strategy) {
	s.JudgeGuarantee(s.Verdict != results.Unknown)
	s.Expectation = map[results.Verdict]results.Expectation{
		results.Pass: results.AsExpected, results.Fail: results.Changed, results.Unknown: results.NotAsked,
	}[s.Verdict]
}

func addCodes(s *results.Strategy) {
	s.MissedCode = check.OldReason(cmp.Or(s.NotApplicable, s.Missing))
	s.InherentCode = oldInherent[s.Inherent]
	for i, m := range s.Mismatches {
		s.Mismatches[i].Reason = strings.TrimPrefix(m.Text, s.Name+": ")
	}
	for i, f := range s.Findings {
		s.Findings[i].Code, s.Findings[i].Call = check.OldFinding(f.Class, f.Detail, f.Call)
	}
}
