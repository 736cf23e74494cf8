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
	"github.com/lockchaos/simrun/sim/internal/limit/measure"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// checker simulates the requirements for one lock.
type checker struct {
	Question
	ctx       context.Context
	guarantee measure.Guarantee
	traits    history.Traits
	trials    map[float64]measure.Trial // by lease

	unknown string // why nothing more can be checked
	err     error
}

func (q Question) newChecker(ctx context.Context, o runner.Options, name string) *checker {
	if show := o.Progress; show != nil { // each trial reports each of its runs
		progress := runner.Progress{Phase: "limits", Runs: q.usualRuns(name)}
		o.Progress = func(p runner.Progress) {
			progress.Ran, progress.Done = progress.Ran+1, p.Done
			progress.Runs = max(progress.Runs, progress.Ran+1)
			show(progress)
		}
	}
	c := &checker{Question: q, ctx: ctx, trials: map[float64]measure.Trial{}}
	c.guarantee = measure.Guarantee{Lock: runner.Plan{}.Lock(name, o), Options: o}
	c.guarantee.Lock.Thresholds = q.Thresholds
	traits, err := o.Pool.Traits(ctx, name)
	if c.err = err; traits == nil {
		c.unknown = "the lock could not be probed; test it to see why"
	} else {
		c.traits = *traits
	}
	return c
}

// usualRuns estimates how many runs the checks of a lock take.
func (q Question) usualRuns(lock string) int {
	const ofOwnLock, withoutOutages, ofOutages = 1500, 100, 200
	if !lockinfo.IsBuiltin(lock) {
		return ofOwnLock
	}
	runs := withoutOutages
	for _, length := range []time.Duration{q.Thresholds.Outage, q.Thresholds.Data} {
		if length > 0 {
			runs += ofOutages
		}
	}
	return runs
}

// end removes the progress line, and returns the first error.
func (c *checker) end() error {
	if show := c.guarantee.Options.Progress; show != nil {
		show(runner.Progress{Done: true})
	}
	for _, t := range c.trials {
		c.err = cmp.Or(c.err, t.Err())
	}
	return cmp.Or(c.ctx.Err(), c.err)
}

func (c *checker) trial(l results.ChosenLock) measure.Trial {
	if _, exists := c.trials[l.LeaseMS]; !exists {
		given := runner.Changes{Lease: guarantee.FromMS(l.LeaseMS), Work: c.Work, Renew: guarantee.FromMS(l.RenewMS), Cap: l.Cap}
		c.trials[l.LeaseMS] = c.guarantee.At(c.ctx, c.traits, given).WithStop(c.Rollback, guarantee.FromMS(l.MarginMS))
	}
	return c.trials[l.LeaseMS]
}

// requirements returns those that a shorter lease helps, or those that a longer one does.
func (c *checker) requirements(limitWait bool) []string {
	return slices.DeleteFunc(append(c.Thresholds.Declared(), advice.Work), func(name string) bool { return advice.LimitsWait(name) != limitWait })
}

// miss returns the first of some requirements that a lock misses, or nil. Once a result is unknown, each lock misses.
func (c *checker) miss(l results.ChosenLock, requirements ...[]string) *results.MissedLease {
	for _, name := range slices.Concat(requirements...) {
		if c.unknown != "" {
			return &results.MissedLease{}
		}
		switch t := c.trial(l).Check(name); {
		case c.trial(l).Err() != nil:
			c.unknown = "the search did not end"
		case t.Status == results.ThresholdUnknown:
			c.unknown = name + " could not be checked at a lease of " + guarantee.FormatMS(l.LeaseMS) + ": " + t.Reason
		case t.Status == results.ThresholdMet:
			continue
		default:
			return new(c.trial(l).Miss(t))
		}
		return &results.MissedLease{}
	}
	return nil
}

// withoutLeases returns the result of a lock whose recommended numbers have missed a requirement.
func (c *checker) withoutLeases(missed *results.MissedLease) results.LockLeases {
	l := results.LockLeases{Name: c.guarantee.Lock.Name, Unknown: c.unknown}
	if c.unknown == "" {
		l.Refuted = missed
		l.Unknown = "a lease of " + guarantee.FormatMS(missed.LeaseMS) + " should fit, but misses " + missed.Requirement + " in the simulation"
	}
	return l
}

// addGate completes a lock that meets each requirement.
func (c *checker) addGate(l *results.ChosenLock) {
	l.LagMS = c.trial(*l).LagMS()
	for _, file := range c.Gate(*l) {
		l.Gate = append(l.Gate, file.Path)
	}
}

// pickLease returns a lease that fits, leaves room, and is near the usual one.
func pickLease(l results.LockLeases, usual time.Duration) float64 {
	fitting := advice.Leases{Least: l.LeastMS, Most: cmp.Or(l.MostMS, math.Inf(1))}
	unit := float64(max(l.RenewalsPerLease, 1)) // so that the time between renewals is round too
	if picked, found := fitting.Pick(ms(usual), 1000*unit, 100*unit, 10*unit); found {
		return picked
	}
	return fitting.Least
}
