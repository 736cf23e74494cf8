package choose

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/guarantee/advice"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/limit/measure"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// This file finds the leases of one lock. A longer lease helps some requirements and a shorter one the others, so
// the leases that fit lie between two ends.

// candidate is the state of the search for one lock.
type candidate struct {
	Question
	ctx       context.Context
	guarantee measure.Guarantee
	traits    history.Traits
	reference advice.Reference // zero for the user's own lock
	estimate  advice.Leases
	trials    map[time.Duration]measure.Trial // by lease

	leases results.LockLeases
	err    error
}

func newCandidate(ctx context.Context, q Question, name string, o runner.Options) *candidate {
	c := &candidate{Question: q, ctx: ctx, trials: map[time.Duration]measure.Trial{}, leases: results.LockLeases{Name: name}}
	c.guarantee = measure.Guarantee{Lock: runner.Plan{}.Lock(name, o), Options: o}
	c.guarantee.Lock.Thresholds = q.Thresholds
	traits, err := o.Pool.Traits(ctx, name)
	if c.err = err; traits == nil {
		c.leases.Unknown = "the lock could not be probed; test it to see why"
		return c
	}
	if c.traits = *traits; lockinfo.IsBuiltin(name) {
		c.reference = advice.Fit(lockinfo.DesignOf(name), q.Work.Max, q.Thresholds)
		c.estimate = c.reference.Leases(q.Work.Max, q.Thresholds)
		c.leases.RenewalsPerLease, c.leases.Cap = c.reference.RenewalsPerLease, c.reference.Cap
	} else {
		c.estimate = c.trial(c.usualLease()).Leases()
	}
	return c
}

func (c *candidate) usualLease() time.Duration { return guarantee.FaultFree(&c.traits, false).Lease }

func (c *candidate) numbers(lease time.Duration) runner.Changes {
	given := runner.Changes{Lease: lease, Work: c.Work, Cap: c.reference.Cap}
	if c.reference.Renews {
		given.Renew = (lease / time.Duration(c.reference.RenewalsPerLease)).Round(time.Millisecond)
	}
	return given
}

func (c *candidate) trial(lease time.Duration) measure.Trial {
	if _, exists := c.trials[lease]; !exists {
		c.trials[lease] = c.guarantee.At(c.ctx, c.traits, c.numbers(lease))
	}
	return c.trials[lease]
}

// miss returns the first of some requirements that a lease misses, or nil. Once a result is unknown, each lease misses.
func (c *candidate) miss(lease time.Duration, requirements []string) *results.MissedLease {
	for _, name := range requirements {
		if c.leases.Unknown != "" {
			return &results.MissedLease{}
		}
		t := c.trial(lease).Check(name)
		if err := c.trial(lease).Err(); err != nil {
			c.err, c.leases.Unknown = cmp.Or(c.err, err), "the search did not end"
		} else if t.Status == results.ThresholdUnknown {
			c.leases.Unknown = name + " could not be checked at a lease of " + guarantee.FormatMS(ms(lease)) + ": " + t.Reason
		}
		if t.Status != results.ThresholdMet || c.leases.Unknown != "" {
			return &results.MissedLease{Requirement: name, LeaseMS: ms(lease), Replay: t.Replay}
		}
	}
	return nil
}

// requirements returns those that a shorter lease helps, or those that a longer one does. The likeliest miss is first.
func (c *candidate) requirements(limitWait bool) []string {
	all := append(c.Thresholds.Declared(), advice.Work)
	all = slices.DeleteFunc(all, func(name string) bool { return advice.LimitsWait(name) != limitWait })
	if i := slices.IndexFunc(all, func(name string) bool { return name == c.estimate.LeastFor || name == c.estimate.MostFor }); i > 0 {
		all[0], all[i] = all[i], all[0]
	}
	return all
}

// findLeases finds both ends, the upper one first, because its requirements take few runs.
func (c *candidate) findLeases() {
	defer func() {
		if l := c.leases; l.Unknown != "" {
			c.leases = results.LockLeases{Name: l.Name, Unknown: l.Unknown}
		}
	}()
	if c.leases.Unknown != "" {
		return
	}
	grid, onWait := c.grid(), c.requirements(true)
	if len(onWait) > 0 {
		if noLeaseHelps := c.estimate.Most <= 0 && c.reference.Renews; noLeaseHelps {
			if c.leases.TooLong = c.miss(c.usualLease(), onWait); c.leases.TooLong != nil {
				return
			}
		}
		most, missed := c.end(grid, c.estimate.Most/estimateMargin, onWait)
		if c.leases.TooLong = missed; most < 0 {
			return
		}
		grid = grid[:most+1]
	}
	slices.Reverse(grid)
	least, missed := c.end(grid, c.estimate.Least*estimateMargin, c.requirements(false))
	if c.leases.TooShort = missed; least < 0 {
		return
	}
	if c.leases.LeastMS = ms(grid[least]); c.leases.TooLong != nil {
		c.leases.MostMS = ms(grid[0])
	}
}

// estimateMargin lets the first lease of each search fit, although the runs exceed each fault a little.
const estimateMargin = 1.01

// grid returns the leases that may be tried, the shortest first. A run with thousands of renewals is slow, so it begins
// with a hundredth of the longest work or fault, unless the waits need less.
func (c *candidate) grid() (leases []time.Duration) {
	longest := max(c.Work.Max, c.Thresholds.Pause, c.Thresholds.Outage, c.Thresholds.Data)
	shortest := guarantee.FromMS(max(min(ms(longest)/100, c.estimate.Most/2), advice.ShortestLease))
	for _, lease := range limit.RoundValues(int64(guarantee.RoundBelow(shortest+1)), int64(longestLease), int64(time.Millisecond), 0) {
		leases = append(leases, time.Duration(lease))
	}
	return leases
}

// longestLease leaves room above the longest work and the longest threshold.
const longestLease = 4 * lockinfo.LongestThreshold

// end returns the index of the last lease that meets some requirements, or -1, and the miss beyond it. It begins at an
// estimate in milliseconds, and ends with at most one lease between the two. So they are within a tenth of each other.
func (c *candidate) end(leases []time.Duration, estimate float64, requirements []string) (last int, missed *results.MissedLease) {
	direction := cmp.Compare(leases[len(leases)-1], leases[0])
	beyond, _ := slices.BinarySearchFunc(leases, estimate, func(lease time.Duration, estimate float64) int {
		return direction * cmp.Compare(ms(lease), estimate)
	})
	last, first, next := -1, len(leases), max(beyond-1, 0)
	for step := 2; ; step *= 2 {
		if m := c.miss(leases[next], requirements); m != nil {
			first, missed = next, m
		} else {
			last = next
		}
		switch hasBoth := last >= 0 && missed != nil; {
		case first-last <= 1, hasBoth && first-last == 2:
			return last, missed
		case hasBoth:
			next = (last + first) / 2
		case missed == nil:
			next = min(last+step, len(leases)-1)
		default:
			next = max(first-step, 0)
		}
	}
}

// pick returns numbers that leave room, once it has checked each requirement at them. It returns nil if one is missed.
func (c *candidate) pick() *results.ChosenLock {
	fitting := advice.Leases{Least: c.leases.LeastMS, Most: cmp.Or(c.leases.MostMS, math.Inf(1))}
	unit := float64(max(c.reference.RenewalsPerLease, 1)) // so that the time between renewals is round too
	picked, found := fitting.Pick(ms(c.usualLease()), 1000*unit, 100*unit, 10*unit)
	if !found {
		picked = fitting.Least
	}
	lease := guarantee.FromMS(picked)
	if missed := c.miss(lease, append(c.requirements(true), c.requirements(false)...)); missed != nil {
		why := "a lease of " + guarantee.FormatMS(picked) + " misses " + missed.Requirement + ", although those around it fit"
		c.leases = results.LockLeases{Name: c.leases.Name, Unknown: cmp.Or(c.leases.Unknown, why)}
		return nil
	}
	given := c.numbers(lease)
	chosen := &results.ChosenLock{Name: c.leases.Name, LeaseMS: picked, RenewMS: ms(given.Renew), Cap: given.Cap, Constructor: constructor(c.leases.Name, given)}
	chosen.LagMS = c.trial(lease).LagMS()
	for _, file := range c.Gate(*chosen) {
		chosen.Gate = append(chosen.Gate, file.Path)
	}
	return chosen
}
