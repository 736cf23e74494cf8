package verdict

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/reports/results"
)

// SweepOf returns the sweep of a lock, or nil.
func SweepOf(r results.Results, lock string) *results.Sweep {
	if i := slices.IndexFunc(r.Sweeps, func(s results.Sweep) bool { return s.Strategy == lock }); i >= 0 {
		return &r.Sweeps[i]
	}
	return nil
}

// SweepAlone returns the sweep if the results are nothing else, or nil. Their scenarios are then only
// its workloads and proofs, so a count of them says nothing.
func SweepAlone(r results.Results) *results.Sweep {
	if len(r.Sweeps) != 1 || len(r.NotRun) > 0 {
		return nil
	}
	s := &r.Sweeps[0]
	isNotSwept := func(name string) bool { return DefectNumber(*s, name) == 0 }
	for _, sc := range r.Scenarios {
		for _, cell := range sc.Strategies {
			fails, blamed := cell.Verdict == results.Fail || len(cell.Mismatches) > 0, FailingCauses(cell)
			failsBeyondSweep := fails && len(blamed) == 0 || slices.ContainsFunc(blamed, isNotSwept)
			if sc.From() != results.FromSweep || cell.Name != s.Strategy || cell.Runs > 1 || failsBeyondSweep {
				return nil
			}
		}
	}
	return s
}

// DefectNumber returns the place of a cause among the defects of a sweep, from 1, or 0.
func DefectNumber(s results.Sweep, cause string) int {
	return 1 + slices.IndexFunc(s.Defects, func(entry string) bool { return entry == cause || strings.HasPrefix(entry, cause+":") })
}

// SweepExtent counts the messages that got faults, and the runs of the workloads that get none.
func SweepExtent(s results.Sweep) (messages, faultFree int) {
	for _, w := range s.Workloads {
		if messages += len(w.Messages); len(w.Messages) == 0 && w.GivenUp == "" {
			faultFree++
		}
	}
	return messages, faultFree
}

// OfSweep says whether a lock has kept its promises in its sweep.
func OfSweep(r results.Results, s results.Sweep) results.Guarantee {
	messages, faultFree := SweepExtent(s)
	gaveUp := slices.ContainsFunc(s.Workloads, func(w results.SweptWorkload) bool { return w.GivenUp != "" })
	switch {
	case len(s.Defects) > 0:
		return results.Broken
	case messages+faultFree == 0, r.Verdict != results.Pass && (r.Interrupted || gaveUp || SweepAlone(r) != nil):
		return results.Unclear
	}
	return results.Holds
}

// IsProofOfSweep reports whether a sweep has added the scenario. Without a sweep, the user has asked for it by name.
func (v Review) IsProofOfSweep(i Item) bool { return i.Origin == results.FromSweep && v.Sweep != nil }
