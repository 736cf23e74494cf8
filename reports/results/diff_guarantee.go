package results

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/guarantee"
)

// The precision of a limit, as shares of it.
const (
	searchPrecision = 0.02 // of BreaksMS
	roundingLoss    = 0.07 // by which SafeMS may lie below BreaksMS
	jitterMargin    = 0.25 // that the wait for a key with a random TTL includes
)

// GuaranteeDiff compares the guarantee of a lock with that of a later test.
type GuaranteeDiff struct {
	Strategy string
	Limits   []LimitDiff // those that changed, sorted by Change
	Waits    []WaitDiff  // those that got longer by more than their precision

	NotComparable []LimitKind // an older simrun measured them in another way, or not at all
	Lost          bool        // the later test was whole, but gave no guarantee
	NotMeasured   bool        // the later test was partial
}

// LimitDiff is a limit for one holder that changed. If Is has Unknown, the limit can no longer be measured.
type LimitDiff struct {
	Name    string // a [LimitKind], or the [FaultClass] of a row whose change no single limit shows
	Change  Change // Worse, Otherwise or Better
	Was, Is Limit
}

// WaitDiff has a row whose wait got longer.
type WaitDiff struct{ Was, Is GuaranteeRow }

// Verdict is fail if a limit fell or a wait got longer, and unknown if one can no longer be measured.
func (d GuaranteeDiff) Verdict() Verdict {
	switch {
	case len(d.Waits) > 0, slices.ContainsFunc(d.Limits, func(l LimitDiff) bool { return l.Change == Worse }):
		return Fail
	case d.Lost, slices.ContainsFunc(d.Limits, func(l LimitDiff) bool { return l.Is.Unknown != "" }):
		return Unknown
	}
	return Pass
}

// GuaranteeVerdict is the part of [Diff.Verdict] that comes from guarantees, thresholds and declared numbers.
// A missed threshold fails even if the older results missed it too.
func (d Diff) GuaranteeVerdict() Verdict {
	v := Pass
	for _, g := range d.Guarantees {
		v = v.Worse(g.Verdict())
	}
	for _, t := range d.New.Thresholds {
		v = v.Worse(d.ThresholdVerdict(t))
	}
	if slices.ContainsFunc(d.Numbers, func(n NumberDiff) bool { return n.Unchecked }) {
		return v.Worse(Unknown)
	}
	return v
}

// ThresholdVerdict is the part of [Diff.Verdict] that comes from one threshold of New.
func (d Diff) ThresholdVerdict(t Threshold) Verdict {
	wasUnknown := func(old Threshold) bool { return old.Name == t.Name && old.IsInDoubt() }
	staysUnknown := t.Status == ThresholdUnknown && slices.ContainsFunc(d.Old.ThresholdsOf(t.Strategy), wasUnknown)
	if d.AcceptUnknown && staysUnknown {
		return Pass
	}
	return t.Verdict()
}

func compareGuarantees(older, newer Results) (all []GuaranteeDiff) {
	for _, was := range older.Guarantees {
		d := GuaranteeDiff{Strategy: was.Strategy}
		switch is := newer.GuaranteeOf(was.Strategy); {
		case is != nil && !searchedAlike(older, newer):
			for _, l := range is.Limits {
				d.NotComparable = append(d.NotComparable, l.Kind)
			}
		case is != nil:
			d.compareLimits(was, *is)
			d.compareRows(was, *is)
			d.compareWaits(was, *is)
			slices.SortStableFunc(d.Limits, func(a, b LimitDiff) int { return cmp.Compare(a.Change, b.Change) })
		case slices.Contains(newer.NoGuarantee, was.Strategy):
			d.Lost = true
		case slices.ContainsFunc(newer.cells(), func(c CellDiff) bool { return c.Strategy == was.Strategy }):
			d.NotMeasured = true
		default:
			continue
		}
		all = append(all, d)
	}
	return all
}

// searchedAlike reports whether the limits of two results come from the same search. Each version before 13 missed
// moments of the next, so an unchanged lock can have a lower limit of any kind in a later one.
func searchedAlike(a, b Results) bool {
	const sinceVersion = 13
	return min(a.Version, sinceVersion) == min(b.Version, sinceVersion)
}

func (d *GuaranteeDiff) compareLimits(older, newer LockGuarantee) {
	for _, is := range newer.Limits {
		was, existed := older.Limit(is.Kind)
		switch {
		case !existed:
		case is.Kind == guarantee.Crash && is.Unknown == "": // it is a wait
		case is.Kind == guarantee.Work:
			d.add(string(is.Kind), was, is, 0)
		default:
			d.add(string(is.Kind), was, is, newlyDeclaredWork(older, newer))
		}
	}
	for _, was := range older.Limits {
		// Only some designs have these limits, and the rows show what another design costs.
		dependsOnDesign := slices.Contains([]LimitKind{guarantee.Reset, guarantee.Stop, guarantee.Hang, guarantee.Block}, was.Kind)
		if _, exists := newer.Limit(was.Kind); !exists && !dependsOnDesign {
			d.add(string(was.Kind), was, Limit{Kind: was.Kind, Unknown: "it cannot be measured for this kind of lock"}, 0)
		}
	}
}

// newlyDeclaredWork returns the work that the older limits included, and that the newer ones leave out.
func newlyDeclaredWork(older, newer LockGuarantee) (ms float64) {
	if older.MaxWorkMS == 0 && older.WorkMS <= float64(guarantee.ShortestWork.Milliseconds()) {
		return newer.MaxWorkMS
	}
	return 0
}

func (d *GuaranteeDiff) add(name string, was, is Limit, allowedMS float64) {
	if change := changeOfLimit(was, is, allowedMS); change != Unchanged {
		d.Limits = append(d.Limits, LimitDiff{name, change, was, is})
	}
}

// compareRows adds the rows that got worse without a limit that fell, as through an accepted defect.
func (d *GuaranteeDiff) compareRows(older, newer LockGuarantee) {
	for _, row := range newer.Rows {
		before, existed := older.Row(row.Fault)
		isListed := slices.ContainsFunc(d.Limits, func(l LimitDiff) bool { return l.Change == Worse && l.Is.Kind == row.Kind && row.Kind != "" })
		was, is := older.LimitOf(before), newer.LimitOf(row)
		if existed && !isListed && changeOfLimit(was, is, newlyDeclaredWork(older, newer)) == Worse {
			d.Limits = append(d.Limits, LimitDiff{string(row.Fault), Worse, was, is})
		}
	}
}

// LimitOf returns what a row says about two holders, as a limit. It has a replay if a measured run shows that harm.
func (g LockGuarantee) LimitOf(row GuaranteeRow) Limit {
	measured, _ := g.Limit(row.Kind)
	switch {
	case row.TwoHolders == NotSeen:
		return Limit{Kind: row.Kind, SafeMS: row.LimitMS}
	case row.TwoHolders != Beyond && row.TwoHolders != AtAnyTime:
		return Limit{Kind: row.Kind, Unknown: cmp.Or(measured.Unknown, "it could not be measured")}
	case measured.BreaksMS == 0:
		return Limit{Kind: row.Kind, SafeMS: row.LimitMS, BreaksMS: row.LimitMS + 1}
	}
	measured.BreaksMS += row.LimitMS - measured.SafeMS // a hang counts with its work
	measured.SafeMS, measured.Unknown = row.LimitMS, ""
	return measured
}

// changeOfLimit compares two limits for one holder. A fall of up to allowedMS is not worse.
func changeOfLimit(was, is Limit, allowedMS float64) Change {
	raised := is
	if is.BreaksMS > 0 && is.SafeMS > 0 && was.BreaksMS > 0 {
		raised.SafeMS, raised.BreaksMS = is.SafeMS+allowedMS, is.BreaksMS+allowedMS
	}
	switch {
	case was.Unknown != "":
		return Unchanged
	case isLower(raised, was):
		return Worse
	case is.Unknown != "":
		return Otherwise
	case isLower(was, is):
		return Better
	case isLower(is, was), (was.BreaksMS == 0) != (is.BreaksMS == 0): // one test has tried longer faults than the other
		return Otherwise
	}
	return Unchanged
}

// isLower reports whether limit a lies below b by more than the precision of their searches.
func isLower(a, b Limit) bool {
	if a.BreaksMS == 0 {
		return false
	}
	refutes := a.BreaksMS <= b.SafeMS
	if b.BreaksMS == 0 {
		return refutes || a.SafeMS == 0 && a.Unknown == ""
	}
	breaksEarlier := a.BreaksMS < b.BreaksMS*(1-searchPrecision)-1
	// With jitter, the margin depends on chance. Only a run that refutes the other limit then proves a fall.
	isExact := a.Unknown == "" && (a.SafeMS == 0 || !a.Varies && !b.Varies)
	return refutes && breaksEarlier || isExact && a.SafeMS < b.SafeMS*(1-roundingLoss)-1
}

// compareWaits adds the waits that got longer. A longer lease lengthens all, so the wait after a crash stands for them.
func (d *GuaranteeDiff) compareWaits(older, newer LockGuarantee) {
	bounds, precision := []Wait{FromStart, FromEnd, Unbounded}, roundingLoss
	if crash, _ := newer.Limit(guarantee.Crash); crash.Varies {
		precision = jitterMargin
	}
	for _, is := range newer.Rows {
		was, _ := older.Row(is.Fault)
		isLooser := slices.Index(bounds, is.OthersWait) > slices.Index(bounds, was.OthersWait)
		isLonger := is.OthersWait == was.OthersWait && is.WaitMS > was.WaitMS*(1+precision)
		if was.OthersWait != "" && (isLooser || isLonger) {
			d.Waits = append(d.Waits, WaitDiff{was, is})
		}
	}
	if slices.ContainsFunc(d.Waits, func(w WaitDiff) bool { return w.Is.Fault == Crash }) {
		d.Waits = slices.DeleteFunc(d.Waits, func(w WaitDiff) bool { return w.Is.Fault != Crash && w.Is.OthersWait == w.Was.OthersWait })
	}
}
