package choose

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/builtin"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/guarantee/advice"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// This file chooses among the reference locks.

// confirmSimplest gives each lock its leases by the formulas. It chooses the first whose numbers the search confirms.
func (q Question) confirmSimplest(ctx context.Context, o runner.Options, c *results.Choice) error {
	for _, name := range q.Locks {
		c.Locks = append(c.Locks, leasesOf(name, q.Reference(name)))
	}
	if !slices.ContainsFunc(c.Locks, results.LockLeases.Fits) {
		c.Conflict = q.conflict()
	}
	for i, l := range c.Locks {
		if !l.Fits() {
			continue
		}
		reference := q.Reference(l.Name)
		c.Candidate = Numbers(l.Name, reference, pickLease(l, history.UsualLease))
		if q.OnCandidate != nil {
			q.OnCandidate(*c)
		}
		check := q.newChecker(ctx, o, l.Name)
		missed := check.miss(*c.Candidate, check.requirements(true), check.requirements(false))
		if missed == nil {
			check.addGate(c.Candidate)
		}
		if err := check.end(); err != nil {
			return err
		}
		if missed == nil {
			c.Chosen, c.Candidate = c.Candidate, nil
			return nil
		}
		c.Candidate, c.Locks[i] = nil, check.withoutLeases(missed)
	}
	return nil
}

// Reference returns a reference lock with the renewals and the cap that suit the question.
func (q Question) Reference(name string) advice.Reference {
	return advice.Fit(lockinfo.DesignOf(name), advice.Needs{Thresholds: q.Thresholds, LongestWork: q.Work.Max, Rollback: q.Rollback})
}

func leasesOf(name string, reference advice.Reference) results.LockLeases {
	l := results.LockLeases{Name: name, ByFormulas: true, RenewalsPerLease: reference.RenewalsPerLease, Cap: reference.Cap}
	r := reference.Leases()
	if r.MostFor != "" {
		l.TooLong = &results.MissedLease{Requirement: r.MostFor, LeaseMS: max(r.Most, 0)}
	}
	if r.LeastFor != "" && r.Most >= advice.ShortestLease {
		l.TooShort = &results.MissedLease{Requirement: r.LeastFor, LeaseMS: r.Least}
	}
	if r.Width() >= 1 {
		if l.LeastMS = r.Least; !math.IsInf(r.Most, 1) {
			l.MostMS = r.Most
		}
	}
	return l
}

// Numbers returns a reference lock at a lease.
func Numbers(name string, reference advice.Reference, leaseMS float64) *results.ChosenLock {
	l := &results.ChosenLock{
		Name: name, LeaseMS: leaseMS, Cap: reference.Cap, MarginMS: ms(reference.Margin(leaseMS)), Costs: reference.Costs(leaseMS), Gate: []string{},
	}
	if reference.Renews {
		l.RenewMS = ms((guarantee.FromMS(leaseMS) / time.Duration(reference.RenewalsPerLease)).Round(time.Millisecond))
	}
	l.Constructor = constructor(*l)
	return l
}

// conflict returns the fewest thresholds that none of the locks meets together.
func (q Question) conflict() (fewest []string) {
	declared := q.Thresholds.Declared()
	for subset := 1; subset < 1<<len(declared); subset++ {
		var names []string
		for i, name := range declared {
			if subset&(1<<i) != 0 {
				names = append(names, name)
			}
		}
		some := q
		some.Thresholds = q.Thresholds.Only(names...)
		fits := func(lock string) bool { return some.Reference(lock).Leases().Width() >= 1 }
		if (fewest == nil || len(names) < len(fewest)) && !slices.ContainsFunc(q.Locks, fits) {
			fewest = names
		}
	}
	return fewest
}

// constructor returns the Go code that makes a reference lock with its numbers.
func constructor(l results.ChosenLock) string {
	lock := builtin.Locks[slices.IndexFunc(builtin.Locks, func(b builtin.Lock) bool { return b.Name == l.Name })]
	code := fmt.Sprintf("lock.%s(rdb, key, lock.WithLease(%s)", lock.Constructor, text.GoDuration(guarantee.FromMS(l.LeaseMS)))
	if l.RenewMS > 0 {
		code += ", lock.WithRenewEvery(" + text.GoDuration(guarantee.FromMS(l.RenewMS)) + ")"
	}
	if l.Cap > 0 {
		code += fmt.Sprintf(", lock.WithMaxRenewals(%d)", l.Cap)
	}
	if l.MarginMS > 0 {
		code += ", lock.WithDrift(0, " + text.GoDuration(guarantee.FromMS(l.MarginMS)) + ")"
	}
	if lock.Design.Fences { // a counter would begin again at 1 once Redis has lost its data
		code += ", lock.WithClockFences()"
	}
	return code + ")"
}
