package results

import (
	"cmp"
	"maps"
	"slices"
)

// ForBaseline returns the part of r that [Compare] reads in the older results. It has no times of the machine, no
// commands and no lines of code, so it stays the same while the lock behaves the same.
func (r Results) ForBaseline() Results {
	b := Results{Version: r.Version, Mode: r.Mode, Verdict: r.Verdict}
	if r.Made != nil {
		b.Made = &Made{Simrun: r.Made.Simrun, Folder: r.Made.Folder}
	}
	for _, d := range r.Defects {
		b.Defects = append(b.Defects, Defect{Strategy: d.Strategy, Cause: Cause{Name: d.Name, Kind: d.Kind, Fails: d.Fails, Observed: d.Observed}})
	}
	for _, g := range r.Guarantees {
		b.Guarantees = append(b.Guarantees, g.forBaseline())
	}
	for _, t := range r.Thresholds {
		t.Reason, t.Replay, t.Fix, t.FixLeaseMS = "", "", "", 0
		b.Thresholds = append(b.Thresholds, t)
	}
	hasNumbers := map[string]bool{}
	for _, sc := range r.Scenarios {
		kept := Scenario{Name: sc.Name, Origin: sc.From(), Digest: r.digest(sc), ChangedBy: sc.ChangedBy, Repeats: sc.Repeats}
		for _, s := range sc.Strategies {
			cell := s.forBaseline()
			if sc.From() != FromFile { // only the user's own expectations are compared
				cell.Mismatches = nil
			}
			if s.Runs > 0 && !hasNumbers[s.Name] {
				cell.Numbers, hasNumbers[s.Name] = s.Numbers, true
			}
			kept.Strategies = append(kept.Strategies, cell)
		}
		b.Scenarios = append(b.Scenarios, kept)
	}
	return b
}

func (g LockGuarantee) forBaseline() LockGuarantee {
	b := LockGuarantee{Strategy: g.Strategy, Rows: g.Rows, LeaseMS: g.LeaseMS, MaxWorkMS: g.MaxWorkMS, WorkMS: g.WorkMS}
	for _, l := range g.Limits {
		l.Replay, l.Start, l.Data = "", "", nil
		b.Limits = append(b.Limits, l)
	}
	return b
}

func (s Strategy) forBaseline() Strategy {
	b := Strategy{
		Name: s.Name, Verdict: s.Verdict, Guarantee: s.Guarantee, Expectation: s.Expectation, Named: s.IsNamed(), Compared: s.Compared,
		Runs: s.Runs, UnknownRuns: s.UnknownRuns, Violations: maps.Clone(s.Violations), WorstMoments: s.WorstMoments,
	}
	for name, v := range s.Violations {
		kept := Breach{Count: v.Count, Runs: v.Runs, Squares: v.Squares, FirstSeed: v.FirstSeed}
		if v.Squares == v.Count*v.Count/max(v.Runs, 1) { // see [Strategy.wrong]
			kept.Squares = 0
		}
		if v.FirstSeed == 1 { // every result has that run
			kept.FirstSeed = 0
		}
		b.Violations[name] = kept
	}
	for _, f := range s.Findings {
		b.Findings = append(b.Findings, Finding{Class: f.Class, Code: f.Code, Seed: f.Seed, Count: f.Count})
	}
	for _, m := range s.Mismatches {
		if s.Expected[m.Property] != "" {
			b.Mismatches = append(b.Mismatches, Mismatch{Property: m.Property, Want: m.Want})
		}
	}
	if s.Price != nil {
		b.Price = &Price{Finished: s.Price.Finished, FinishedSquares: s.Price.FinishedSquares}
	}
	if accepted := s.defectNames(); s.Verdict == Pass && len(accepted) > 0 { // a later version may rename them
		b.Explained = []Explanation{{Causes: accepted}}
	}
	return b
}

func (s Strategy) defectNames() (all []Cause) {
	for _, x := range s.Explained {
		for _, why := range x.Causes {
			if why.Kind == "defect" {
				all = append(all, Cause{Name: why.Name})
			}
		}
	}
	slices.SortFunc(all, func(a, b Cause) int { return cmp.Compare(a.Name, b.Name) })
	return slices.CompactFunc(all, func(a, b Cause) bool { return a.Name == b.Name })
}
