package results

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/history/check"
)

// Change says how a cell differs between two results.
type Change uint8

// The changes, in the order in which reports show them.
const (
	Worse     Change = iota
	Otherwise        // neither worse nor better, or missing evidence may hide an old breach
	Better
	Added
	Removed
	Unchanged
)

// Diff compares one result with a later one.
type Diff struct {
	Old, New Results
	Cells    []CellDiff // all cells, sorted by Change, then as in New
}

// CellDiff compares one cell.
type CellDiff struct {
	Scenario, Strategy string
	Change             Change
	Was, Is            *Strategy // nil if the cell was added, or removed
}

// Compare compares two results, cell by cell.
func Compare(older, newer Results) Diff {
	d := Diff{Old: older, New: newer}
	before := older.cells()
	for _, c := range newer.cells() {
		if i := slices.IndexFunc(before, func(b CellDiff) bool { return b.key() == c.key() }); i >= 0 {
			c.Was = before[i].Is
			before = slices.Delete(before, i, i+1)
		}
		c.Change = c.change()
		d.Cells = append(d.Cells, c)
	}
	for _, c := range before {
		c.Was, c.Is, c.Change = c.Is, nil, Removed
		d.Cells = append(d.Cells, c)
	}
	slices.SortStableFunc(d.Cells, func(a, b CellDiff) int { return cmp.Compare(a.Change, b.Change) })
	return d
}

// cells lists the cells of r, with only the field Is set.
func (r Results) cells() (all []CellDiff) {
	for _, sc := range r.Scenarios {
		for i := range sc.Strategies {
			s := &sc.Strategies[i]
			all = append(all, CellDiff{Scenario: sc.Name, Strategy: s.Name, Is: s})
		}
	}
	return all
}

func (c CellDiff) key() [2]string { return [2]string{c.Scenario, c.Strategy} }

func (c CellDiff) change() Change {
	was, is := c.Was, c.Is
	if was == nil {
		return Added
	}
	rank := func(s *Strategy) int { return slices.Index([]Guarantee{Unclear, Broken}, s.Guarantee) }
	more := slices.ContainsFunc(is.Wrongs(), func(w string) bool { return !slices.Contains(was.Wrongs(), w) })
	fewer := slices.ContainsFunc(was.Wrongs(), func(w string) bool { return !slices.Contains(is.Wrongs(), w) })
	hidden := is.Guarantee == Unclear && is.Runs < was.Runs
	switch {
	case rank(is) > rank(was) && !hidden, more,
		was.Expectation == AsExpected && is.Expectation == Changed,
		was.Harm != "" && is.Harm != "" && check.Compare(is.Harm, was.Harm) < 0:
		return Worse
	case (is.Guarantee == NotApplicable) != (was.Guarantee == NotApplicable):
		return Otherwise
	case !hidden && rank(is) == rank(was) && !fewer && is.Expectation == was.Expectation:
		return Unchanged
	case is.Guarantee == Unclear, is.UnknownRuns > 0, is.Runs < was.Runs:
		return Otherwise
	case rank(is) < rank(was), fewer, was.Expectation == Changed && is.Expectation == AsExpected:
		return Better
	default:
		return Otherwise
	}
}

// Wrongs lists everything that the lock did wrong: the properties that it breached,
// the worst first, then the classes of findings that are held against it.
func (s *Strategy) Wrongs() []string {
	var names []string
	for name, b := range s.Violations {
		if b.Count > 0 {
			names = append(names, name)
		}
	}
	for _, f := range s.Findings {
		if !check.OfSurroundings(f.Class) && !slices.Contains(names, f.Class) {
			names = append(names, f.Class)
		}
	}
	slices.SortFunc(names, check.Compare)
	return names
}

// Count returns the number of cells with the change c.
func (d Diff) Count(c Change) int {
	return count(d.Cells, func(cell CellDiff) bool { return cell.Change == c })
}

// Comparable reports whether any cell is in both results.
func (d Diff) Comparable() bool { return d.Count(Added)+d.Count(Removed) < len(d.Cells) }

// Verdict judges only the change: fail if a cell got worse, unknown if evidence is missing.
// An added cell counts with its own verdict, and a removed cell does not count.
func (d Diff) Verdict() Verdict {
	v := Pass
	for _, c := range d.Cells {
		switch {
		case c.Change == Worse, c.Change == Added && c.Is.Verdict == Fail:
			return Fail
		case c.Is != nil && (c.Is.Verdict == Unknown || c.Is.Guarantee == Unclear):
			v = Unknown
		}
	}
	if d.New.Interrupted || len(d.New.Scenarios) == 0 {
		return Unknown
	}
	return v
}
