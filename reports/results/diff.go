package results

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/check"
)

// Change says how a cell differs between two results.
type Change uint8

// The changes, in the order in which reports show them.
const (
	Worse     Change = iota
	Otherwise        // neither worse nor better, or missing evidence may hide an old breach
	Better
	Replaced // the built-in scenario changed, so the difference says nothing about the lock
	Added
	Removed
	Unchanged
)

// Diff compares one result with a later one.
type Diff struct {
	Old, New Results
	Cells    []CellDiff // sorted by Change, then as in New

	// KnownProofs has the cells that only New has, and with which a sweep, a guarantee or a later simrun proves defects that Old has
	// too. After a harmless edit of the lock, another run proves the same defect. Cells has all other cells.
	KnownProofs []CellDiff

	Guarantees []GuaranteeDiff // one for each guarantee in Old whose lock is also in New
	Numbers    []NumberDiff    // of the locks that are in both

	// AcceptUnknown lets a result pass that is unknown, and was so in Old.
	AcceptUnknown bool
}

// CellDiff compares one cell.
type CellDiff struct {
	Scenario, Strategy string
	Change             Change
	Was, Is            *Strategy // nil if the cell was added, or removed
	Shifts             []Shift   // the counts that changed
	ScenarioChanged    bool      // its settings or faults differ

	key      cellKey
	digest   string
	flags    string // that have changed the scenario
	origin   Origin
	isRepeat bool // see [Scenario].Repeats; it fails only by its own verdict
}

// Compare compares two results: their guarantees, and each cell. Spellings of one path name the same lock.
func Compare(older, newer Results) Diff {
	older = older.withNamesOf(newer)
	d := Diff{Old: older, New: newer, Guarantees: compareGuarantees(older, newer), Numbers: compareNumbers(older, newer)}
	before := older.cells()
	for _, c := range newer.cells() {
		isSameRequest := false // for a built-in scenario, so only simrun can have changed it
		if i := slices.IndexFunc(before, func(b CellDiff) bool { return b.key == c.key }); i >= 0 {
			c.Was, isSameRequest = before[i].Is, c.origin != FromFile && before[i].origin != FromFile && c.flags == before[i].flags
			c.ScenarioChanged = c.digest != "" && before[i].digest != "" && c.digest != before[i].digest
			c.Shifts = c.shifts(older.unchecked())
			before = slices.Delete(before, i, i+1)
		}
		if c.Was == nil && older.knowsProvenDefects(c) {
			d.KnownProofs = append(d.KnownProofs, c)
			continue
		}
		if c.Change = c.change(); c.Change == Worse && c.isRepeat && c.Is.Verdict == Pass {
			c.Change = Otherwise
		}
		// Users who change a scenario themselves want to know whether the lock still copes.
		if c.ScenarioChanged && isSameRequest && c.Change != Unchanged {
			c.Change = Replaced
		}
		d.Cells = append(d.Cells, c)
	}
	// A repeat is gone if the lock has the file's numbers.
	for _, c := range slices.DeleteFunc(before, func(c CellDiff) bool { return c.isRepeat }) {
		c.Was, c.Is, c.Change = c.Is, nil, Removed
		d.Cells = append(d.Cells, c)
	}
	slices.SortStableFunc(d.Cells, func(a, b CellDiff) int { return cmp.Compare(a.Change, b.Change) })
	return d
}

// knowsProvenDefects reports whether a cell is a proof of defects, all of which r has too. For example, r has
// no-expiry from the scenario crash, and the cell is a run of the sweep that fails only for no-expiry.
func (r Results) knowsProvenDefects(c CellDiff) bool {
	mayBeNewScenario := c.origin == FromLibrary && r.Version < SchemaVersion
	if isProof := c.origin == FromSweep || c.origin == FromGuarantee || mayBeNewScenario; !isProof || c.Is.Verdict != Fail {
		return false
	}
	var proven []Cause
	for _, x := range c.Is.Explained {
		proven = append(proven, slices.DeleteFunc(slices.Clone(x.Causes), func(why Cause) bool { return !why.Fails })...)
	}
	isNew := func(why Cause) bool {
		return !slices.ContainsFunc(r.Defects, func(d Defect) bool {
			return d.Strategy == c.Strategy && d.StandsFor(why)
		})
	}
	return len(proven) > 0 && !slices.ContainsFunc(proven, isNew)
}

// cells lists the cells of r, as if each were added.
func (r Results) cells() (all []CellDiff) {
	for _, sc := range r.Scenarios {
		for i := range sc.Strategies {
			s := &sc.Strategies[i]
			c := CellDiff{Scenario: sc.Name, Strategy: s.Name, Is: s, digest: r.digest(sc), flags: sc.ChangedBy, origin: sc.From(), isRepeat: sc.Repeats != ""}
			c.key = cellKey{cmp.Or(sc.Repeats, sc.Name), s.Name, c.isRepeat}
			all = append(all, c)
		}
	}
	return all
}

// cellKey identifies a cell in two results. The name of a repeat changes with the lock's numbers, so it does not count.
type cellKey struct {
	scenario, lock string
	isRepeat       bool
}

func (c CellDiff) change() Change {
	was, is := c.Was, c.Is
	if was == nil {
		return Added
	}
	// Other seeds, or a rare violation, can tip an expectation or make a run unknown.
	alike := is.Runs == was.Runs && !c.shifted(Otherwise)
	lostEvidence := is.Guarantee == Unclear && was.Guarantee != Unclear && was.Guarantee != Broken && !is.isUnknownOnlyBeyond(was)
	missesExpectation := was.Expectation == AsExpected && is.Expectation == Changed && !c.missesOnlyAtNewMoments()
	meetsExpectation := was.Expectation == Changed && is.Expectation == AsExpected
	sameResult := is.Guarantee == was.Guarantee && is.unknown() == was.unknown()
	gainedEvidence := was.Guarantee == Unclear && is.Guarantee == Holds
	switch {
	case c.shifted(Worse), alike && lostEvidence, alike && missesExpectation, c.newlyMissesOwnExpectation(), c.gainsDefect(), c.gainsUncaughtError():
		return Worse
	case len(c.Shifts) == 0 && sameResult && !missesExpectation && !meetsExpectation:
		return Unchanged
	case is.Guarantee == NotApplicable, was.Guarantee == NotApplicable,
		is.Guarantee == Unclear, is.UnknownRuns > 0, is.Runs < was.Runs:
		return Otherwise
	case c.shifted(Better), gainedEvidence, alike && meetsExpectation:
		return Better
	default:
		return Otherwise
	}
}

// MissesOwnExpectation reports whether the lock misses an expectation in a file of the user's. No baseline excuses that.
func (c CellDiff) MissesOwnExpectation() bool {
	return c.origin == FromFile && c.Is != nil && len(c.Is.MissedExpectations()) > 0
}

// newlyMissesOwnExpectation reports whether the lock did not miss it before. An invariant has no margin for chance.
func (c CellDiff) newlyMissesOwnExpectation() bool {
	return c.origin == FromFile && slices.ContainsFunc(c.Is.Mismatches, func(m Mismatch) bool {
		same := func(old Mismatch) bool { return old.Property == m.Property && old.Want == m.Want }
		return c.Is.Expected[m.Property] != "" && !slices.ContainsFunc(c.Was.Mismatches, same) && !c.Is.showsOnlyBeyond(c.Was, m.Property, m.Seed)
	})
}

func (c CellDiff) missesOnlyAtNewMoments() bool {
	return len(c.Is.Mismatches) > 0 && !slices.ContainsFunc(c.Is.Mismatches, func(m Mismatch) bool { return !c.Is.showsOnlyBeyond(c.Was, m.Property, m.Seed) })
}

// gainsDefect reports whether a seed that had no open defect has one. The counts may be the same, if a known risk
// caused them before.
func (c CellDiff) gainsDefect() bool {
	if c.Was.Verdict != Pass || c.Was.IsNamed() || c.Was.Compared != c.Is.Compared || c.shifted(Otherwise) {
		return false
	}
	var renamed []string
	for _, x := range c.Was.Explained {
		for _, why := range x.Causes {
			renamed = append(renamed, why.NowNamed...)
		}
	}
	isNew := func(why Cause) bool { return why.Fails && !slices.Contains(renamed, why.Name) }
	return slices.ContainsFunc(c.Is.Explained, func(x Explanation) bool {
		return c.Was.hasRun(c.Is, x.Seed) && slices.ContainsFunc(x.Causes, isNew)
	})
}

// gainsUncaughtError reports whether a process that only exited on purpose now crashes, with a seed that ran before.
// Both have one class, so the counts may be the same.
func (c CellDiff) gainsUncaughtError() bool {
	return slices.ContainsFunc(c.Is.Findings, func(f Finding) bool {
		had := func(code check.FindingCode) bool {
			return slices.ContainsFunc(c.Was.Findings, func(old Finding) bool { return old.Class == f.Class && old.Code == code })
		}
		return had(check.Exit) && !had(f.Code) && c.Was.hasRun(c.Is, f.Seed)
	})
}

func (c CellDiff) shifted(to Change) bool {
	return slices.ContainsFunc(c.Shifts, func(s Shift) bool { return s.Change == to })
}

func (s *Strategy) unknown() bool {
	return s != nil && (s.Verdict == Unknown || s.Guarantee == Unclear)
}

// StaysUnknown reports whether both results are unknown, and the later one not in clearly more runs.
func (c CellDiff) StaysUnknown() bool {
	of := func(s *Strategy) sample { return sample{s.Runs, s.UnknownRuns, s.UnknownRuns} }
	return c.Was.unknown() && c.Is.unknown() && rise(of(c.Was), of(c.Is)) <= beyondChance
}

// Wrongs lists everything that the lock did wrong: the properties that it breached,
// the worst first, then the classes of findings that are held against it.
func (s *Strategy) Wrongs() []string {
	var names []string
	for name := range s.Violations {
		if s.Violates(name) {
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

// Verdict is fail if a cell or a guarantee got worse, or a requirement of the user's is missed. It is unknown if
// evidence is missing or the results have nothing in common.
func (d Diff) Verdict() Verdict {
	v := d.GuaranteeVerdict()
	for _, c := range d.Cells {
		v = v.Worse(d.CellVerdict(c))
	}
	if d.New.Interrupted || !d.Comparable() {
		return v.Worse(Unknown)
	}
	return v
}

// CellVerdict is the part of [Diff.Verdict] that comes from one cell. An added cell counts with its own verdict,
// and a removed cell passes. A cell whose scenario was replaced fails only if its own verdict has turned to fail.
func (d Diff) CellVerdict(c CellDiff) Verdict {
	switch {
	case c.Change == Added:
		return c.Is.Verdict
	case c.MissesOwnExpectation(), c.Change == Worse, c.Change == Replaced && c.Is.Verdict == Fail && c.Was.Verdict != Fail:
		return Fail
	case d.AcceptUnknown && c.StaysUnknown(), c.isRepeat && c.Is.Verdict == Pass:
		return Pass
	case c.Is.unknown():
		return Unknown
	}
	return Pass
}
