package verdict

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee/advice"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

const slowRollback = "slow-rollback"

// LeadingLimit names the one among the limits behind a violation whose advice comes first. A holder that has been
// notified in time needs a margin, whichever fault has ended its lease.
func LeadingLimit(causes []results.Cause) string {
	if slices.ContainsFunc(causes, func(why results.Cause) bool { return why.Name == slowRollback }) {
		return slowRollback
	}
	return causes[0].Name
}

// tune returns the numbers that help against the harms of a cell.
func (c *Cell) tune(r *results.Strategy) (all []results.Tuning) {
	stopsSlowly := func(x results.Explanation) bool {
		return x.Property == results.Overlap && slices.Contains(CauseNames(x), slowRollback)
	}
	if sc := c.Scenario; c.Strategy.KeepsDeadline && !c.Worker && slices.ContainsFunc(r.Explained, stopsSlowly) {
		return advice.AgainstSlowStop(sc.Lease, sc.Renew, sc.Margin, sc.Rollback.Max)
	}
	n, known := c.numbers()
	if !known {
		return nil
	}
	has := func(property string) bool { return r.Violations[property].Count > 0 }
	switch {
	case has(results.Overlap):
		all = n.AgainstTwoHolders()
	case has("starved"), has("orphan"):
		all = n.AgainstLockOut()
	default:
		n.OnlyRollsBack = true
	}
	if r.Aborted > 0 {
		all = append(all, n.AgainstUnfinishedWork()...)
	}
	return all
}

// causesInOtherLocks names what would give other reference locks two holders in the cell's scenario. A lock without
// renewals can lose its key before the fault matters, so its own violations need not have these causes.
func (c *Cell) causesInOtherLocks() []string {
	n, known := c.numbers()
	if !known || n.Renew > 0 {
		return nil
	}
	return n.CausesInOtherLocks(c.Scenario.Renew)
}

// numbers reports false if the arithmetic does not cover the cell. It covers a reference lock with ordinary
// clients, whose holder meets at most one fault of a known length.
func (c *Cell) numbers() (advice.Numbers, bool) {
	sc, design := c.Scenario, c.Strategy.Design
	if !design.IsReference || c.Worker || len(sc.Faults) > 1 || sc.Client.String() != "" {
		return advice.Numbers{}, false
	}
	const trips = 10 // to acquire, read, write and release, with a script to load
	n := advice.Numbers{Lease: sc.Lease, Work: sc.Work.Max, Travel: trips * sc.Network.Max, LockOut: time.Duration(c.LockOut)}
	if design.Renews {
		n.Renew = sc.Renew
	}
	if design.TakesCap {
		n.Cap = sc.Cap
	}
	if len(sc.Faults) == 0 {
		return n, true
	}
	f := sc.Faults[0]
	n.Fault, n.Length = advice.Fault(f.Spec.Name), max(f.For.Max, f.Args.Durations["by"])
	onceInAHold := f.Every == 0 || f.On == string(history.Entered)
	return n, n.Fault.IsKnown() && n.Length > 0 && f.Until == "" && onceInAHold
}

// NumbersAgainst returns the cell's advice on the numbers that help against a violation, or "".
func NumbersAgainst(x results.Explanation, cell results.Strategy) string {
	harm := results.AgainstTwoHolders
	switch {
	case x.Property == check.Aborted:
		harm = results.AgainstUnfinishedWork
	case x.Harm() == check.LockedOut:
		harm = results.AgainstLockOut
	}
	for _, t := range cell.Tuning {
		if t.Against == harm {
			return t.Text
		}
	}
	return ""
}
