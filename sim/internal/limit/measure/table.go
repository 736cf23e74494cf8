package measure

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit"
)

// tabulate makes the rows of a guarantee from its limits, and adds what the test's runs have shown.
func (m *measurer) tabulate(g *results.LockGuarantee, seen []sighting) {
	if len(g.Limits) == 0 {
		return
	}
	g.Rows = []results.GuaranteeRow{
		m.row(*g, results.LongWork, guarantee.Work, guarantee.Hang),
		m.row(*g, results.Pause, guarantee.Pause),
		m.row(*g, results.Outage, guarantee.Outages...),
		m.row(*g, results.LateReply, guarantee.LateGrant),
		m.row(*g, results.ClockJump, guarantee.ClockJump),
		m.row(*g, results.Crash, guarantee.Crash),
		m.row(*g, results.LostKey, guarantee.Eviction),
	}
	block, isMeasured := g.Limit(guarantee.Block)
	if hang, _ := g.Limit(guarantee.Hang); isMeasured && (hang.BreaksMS == 0 || block.SafeMS < hang.SafeMS) {
		g.Rows = slices.Insert(g.Rows, 1, m.row(*g, results.Block, guarantee.Block))
	}
	for i := range g.Rows {
		g.Rows[i].OthersWait, g.Rows[i].WaitMS = m.waitOf(*g, g.Rows[i].Fault)
	}
	for _, s := range seen {
		alsoOverlaps := slices.ContainsFunc(seen, func(o sighting) bool { return o.Name == s.Name && o.harm == check.TwoInside })
		if s.harm != check.WrongData || !alsoOverlaps { // wrong data follows from two holders
			m.addSighting(g, s)
		}
	}
	if m.sendsWait() {
		const when = "the key is lost despite WAIT (by an eviction, a restart, or a failover to a replica that has not confirmed it)"
		g.Risks = append(g.Risks, results.GuaranteeRisk{Harm: check.TwoInside, Cause: "lost-key", When: when})
	}
	if m.traits.HostToken {
		g.Risks = append(g.Risks, results.GuaranteeRisk{Harm: check.TwoInside, Cause: "shared-token", When: "a host has several workers (same token)"})
	}
}

// sendsWait reports whether the lock asks a replica to confirm its key.
func (m *measurer) sendsWait() bool {
	return m.holds.Has(func(at limit.Moment) bool { return !at.OfService && history.Replicates(strings.ToLower(at.Command)) })
}

// row states the lowest of some limits. If one of them is unknown, it promises nothing.
func (m *measurer) row(g results.LockGuarantee, class results.FaultClass, kinds ...guarantee.Kind) results.GuaranteeRow {
	row := results.GuaranteeRow{Fault: class, TwoHolders: results.NotSeen, Kind: kinds[0]}
	var unknown guarantee.Kind
	for _, kind := range kinds {
		l, measured := m.limitInRow(g, kind)
		if !measured || l.Unknown != "" {
			unknown = kind
		}
		switch {
		case l.Harm == check.TwoInside && (row.TwoHolders == results.NotSeen || l.SafeMS < row.LimitMS):
			row.TwoHolders, row.LimitMS, row.Kind = results.Beyond, l.SafeMS, kind
		case row.TwoHolders == results.NotSeen && kind != guarantee.Crash:
			row.LimitMS = max(row.LimitMS, l.SafeMS)
		}
	}
	switch {
	case row.TwoHolders == results.Beyond && row.LimitMS == 0:
		row.TwoHolders = results.AtAnyTime
	case unknown != "":
		return results.GuaranteeRow{Fault: class, TwoHolders: results.NotMeasured, Kind: unknown}
	}
	row.WrongData, row.DataLimitMS = m.dataOf(g, kinds)
	hasLength := class != results.LongWork && row.LimitMS > 0
	row.WithWork = hasLength && !g.CoversDeclaredWork() && !m.traits.HasRenewals()
	// Any lease ends with a jump of the clock. Only an outage gives the lock a chance to stop its holder before that.
	jump, _ := g.Limit(guarantee.ClockJump)
	if isInherent := class != results.Outage && row.LimitMS >= guarantee.InherentShare*jump.SafeMS; isInherent {
		return row
	}
	for _, name := range m.through[row.Kind] {
		if entry, _ := cause.Lookup(name); !m.isByDesign(entry) {
			row.Through = appendNew(row.Through, name)
		}
	}
	return row
}

// limitInRow returns a limit as its row counts it. That of the work counts a hang together with the work before it.
func (m *measurer) limitInRow(g results.LockGuarantee, kind guarantee.Kind) (results.Limit, bool) {
	l, measured := g.Limit(kind)
	if kind != guarantee.Hang || l.SafeMS == 0 {
		return l, measured
	}
	work := ms(m.hangWork)
	if !g.CoversDeclaredWork() && !m.traits.HasRenewals() { // that work is next to none
		work = 0
	}
	if l.SafeMS += work; l.BreaksMS > 0 {
		l.BreaksMS += work
	}
	if l.Data != nil && l.Data.SafeMS > 0 {
		l.Data = &results.DataLimit{SafeMS: l.Data.SafeMS + work, BreaksMS: l.Data.BreaksMS, Unknown: l.Data.Unknown}
	}
	return l, measured
}

// dataOf returns the lowest limit for right data among some kinds. It is empty if they have none.
func (m *measurer) dataOf(g results.LockGuarantee, kinds []guarantee.Kind) (harm results.Exclusion, limitMS float64) {
	for _, kind := range kinds {
		l, _ := m.limitInRow(g, kind)
		switch d := l.Data; {
		case d == nil:
		case d.BreaksMS > 0 && d.SafeMS == 0 && d.Unknown == "":
			return results.AtAnyTime, 0
		case d.Unknown != "":
			return results.NotMeasured, 0
		case d.BreaksMS > 0 && (harm != results.Beyond || d.SafeMS < limitMS):
			harm, limitMS = results.Beyond, d.SafeMS
		case harm == "":
			harm, limitMS = results.NotSeen, d.SafeMS
		}
	}
	return harm, limitMS
}

// isByDesign reports whether a defect only says that the lease is fixed, which the numbers show.
func (m *measurer) isByDesign(e cause.Entry) bool { return e.Omission && !m.traits.HasRenewals() }

// waitOf returns how long a class of faults keeps others out. Each can leave a key behind, as a crash does.
func (m *measurer) waitOf(g results.LockGuarantee, class results.FaultClass) (results.Wait, float64) {
	crash, _ := g.Limit(guarantee.Crash)
	hang, _ := m.limitInRow(g, guarantee.Hang)
	switch {
	case crash.Unknown != "", class == results.LostKey:
		return "", 0
	case crash.Harm == check.LockedOut:
		return results.Unbounded, 0
	case class == results.Outage && m.reconnect == 0:
		return "", 0
	case class == results.Outage: // a client may send an abandoned acquire once it has reconnected
		return results.FromEnd, ms(roundUp(guarantee.FromMS(crash.SafeMS) + m.reconnect))
	case class == results.LateReply, class == results.ClockJump:
		return results.FromEnd, crash.SafeMS
	case class != results.LongWork:
		return results.FromStart, crash.SafeMS
	case hang.BreaksMS == 0: // the renewals go on
		return results.FromEnd, crash.SafeMS
	case hang.SafeMS > g.LeaseMS: // they do until their cap
		return results.FromStart, ms(roundUp(guarantee.FromMS(crash.SafeMS + hang.BreaksMS - g.LeaseMS)))
	}
	return results.FromStart, crash.SafeMS
}

// addSighting names a defect in the row of its trigger, and anything else among the risks, unless a number covers it.
func (m *measurer) addSighting(g *results.LockGuarantee, s sighting) {
	if s.Name == "outlasted-lease" && m.traits.HasRenewals() { // the numbers would suggest that longer work is safe
		s.Measured, s.When = false, "longer work than declared loses its lease, which the lock does not report"
		s.harm = check.TwoInside
	}
	if m.isCovered(*g, s) {
		return
	}
	i := slices.IndexFunc(g.Rows, func(row results.GuaranteeRow) bool { return row.Fault == s.trigger })
	switch hasRow := i >= 0 && s.harm != check.WrongData; {
	case hasRow && s.harm == check.LockedOut && g.Rows[i].OthersWait != "":
		g.Rows[i].Longer = appendNew(g.Rows[i].Longer, s.label())
	case hasRow && s.harm == check.TwoInside && s.Kind != cause.Limit:
		if row := &g.Rows[i]; row.TwoHolders != results.AtAnyTime {
			row.Also = appendNew(row.Also, s.label())
		}
	default:
		g.Risks = appendNew(g.Risks, results.GuaranteeRisk{Harm: s.harm, Cause: s.label(), When: s.When})
	}
}

// isCovered reports whether the numbers of the guarantee say all that a sighting shows.
func (m *measurer) isCovered(g results.LockGuarantee, s sighting) bool {
	if s.Measured || s.Kind == cause.Limit && s.When == "" {
		return true
	}
	switch s.harm {
	case check.LockedOut:
		crash, _ := g.Limit(guarantee.Crash)
		hasOwnRow := s.Kind == cause.Limit && s.MeasuredBy != ""
		return hasOwnRow || crash.Harm == check.LockedOut || s.lockOutMS <= crash.SafeMS*1.05
	case check.TwoInside, check.WrongData:
		limit, isMeasured := g.Limit(results.LimitKind(s.MeasuredBy))
		if !isMeasured && s.Kind == cause.Defect && s.MeasuredBy != "" { // thresholds measure only the faults that they name
			limit, isMeasured = g.Limit(results.LimitKind(s.trigger))
		}
		// The limit has tried the defect's fault with the declared work, and the row is about that work.
		needsLongWork := s.Kind == cause.Defect && s.longWork && isMeasured && limit.Unknown == "" && g.CoversDeclaredWork()
		setsLimit := slices.ContainsFunc(g.Rows, func(row results.GuaranteeRow) bool { return slices.Contains(row.Through, s.Name) })
		return limit.Harm == check.TwoInside || setsLimit || needsLongWork || m.isByDesign(s.Entry)
	}
	return true
}

func appendNew[T comparable](list []T, item T) []T {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}
