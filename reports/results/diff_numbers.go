package results

import (
	"maps"
	"slices"
)

// NumberDiff is a change of the lease or the work that a lock declares.
type NumberDiff struct {
	Strategy    string
	Name        string  // "lease" or "work"
	WasMS, IsMS float64 // 0 if it is not declared
	// Unchecked means that the lease is shorter or the work longer, and that neither a guarantee nor an invariant
	// was checked at the new number. Built-in scenarios scale with the lease, so their results say nothing about it.
	Unchecked bool
}

func compareNumbers(older, newer Results) (all []NumberDiff) {
	for _, lock := range newer.Locks() {
		was, is := older.numbersOf(lock), newer.numbersOf(lock)
		if was == nil || is == nil {
			continue
		}
		if lease := is.DeclaredLeaseMS; lease != was.DeclaredLeaseMS {
			isShorter := lease > 0 && lease < was.DeclaredLeaseMS
			isChecked := newer.hasChecked(lock, func(ran Numbers) bool { return ran.LeaseMS <= lease })
			all = append(all, NumberDiff{lock, "lease", was.DeclaredLeaseMS, lease, isShorter && !isChecked})
		}
		if work := is.DeclaredWorkMS; work != was.DeclaredWorkMS {
			isLonger := was.DeclaredWorkMS > 0 && work > was.DeclaredWorkMS
			isChecked := newer.hasChecked(lock, func(ran Numbers) bool { return ran.WorkMS >= work })
			all = append(all, NumberDiff{lock, "work", was.DeclaredWorkMS, work, isLonger && !isChecked})
		}
	}
	return all
}

// numbersOf returns the numbers of a lock's first cell that has run, or nil.
func (r Results) numbersOf(lock string) *Numbers {
	for _, c := range r.cells() {
		if c.Strategy == lock && c.Is.Runs > 0 {
			return c.Is.Numbers
		}
	}
	return nil
}

// hasChecked reports whether a lock has a guarantee, or has run an invariant of the user's at numbers that suffice.
func (r Results) hasChecked(lock string, suffices func(ran Numbers) bool) bool {
	return r.GuaranteeOf(lock) != nil || slices.ContainsFunc(r.cells(), func(c CellDiff) bool {
		return c.Strategy == lock && c.origin == FromFile && c.Is.Numbers != nil && suffices(*c.Is.Numbers) && c.Is.hasCheckedInvariant()
	})
}

func (s *Strategy) hasCheckedInvariant() bool {
	hasEvidence := s.Runs > s.UnknownRuns && s.NotApplicable == "" && s.Missing == ""
	return hasEvidence && slices.Contains(slices.Collect(maps.Values(s.Expected)), "none")
}
