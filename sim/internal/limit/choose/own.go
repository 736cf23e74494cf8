package choose

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/guarantee/advice"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// This file searches the leases of the user's own lock. A longer lease helps some requirements and a shorter one the
// others, so the leases that fit lie between two ends.

// ownSearch is the state of that search.
type ownSearch struct {
	*checker
	estimate advice.Leases // from the limits at the lock's usual lease
}

func (q Question) searchOwnLock(ctx context.Context, o runner.Options, c *results.Choice) error {
	s := ownSearch{checker: q.newChecker(ctx, o, q.Locks[0])}
	var leases results.LockLeases
	if s.unknown == "" {
		s.estimate = s.trial(s.at(s.usualLease())).Leases()
		leases = s.findLeases()
	}
	switch {
	case s.unknown != "":
		leases = s.withoutLeases(nil)
	case leases.Fits():
		chosen := s.at(guarantee.FromMS(pickLease(leases, s.usualLease())))
		if missed := s.miss(chosen, s.requirements(true), s.requirements(false)); missed != nil {
			leases = s.withoutLeases(missed)
			break
		}
		s.addGate(&chosen)
		chosen.Costs, c.Chosen = s.trial(chosen).Costs(), &chosen
	default:
		for _, missed := range []*results.MissedLease{leases.TooShort, leases.TooLong} {
			if missed != nil {
				c.Conflict = append(c.Conflict, missed.Requirement)
			}
		}
	}
	c.Locks = []results.LockLeases{leases}
	return s.end()
}

func (s ownSearch) usualLease() time.Duration { return guarantee.FaultFree(&s.traits, false).Lease }

func (s ownSearch) at(lease time.Duration) results.ChosenLock {
	return results.ChosenLock{Name: s.Locks[0], LeaseMS: ms(lease)}
}

// findLeases finds both ends, the upper one first, because its requirements take few runs.
func (s ownSearch) findLeases() results.LockLeases {
	l, grid := results.LockLeases{Name: s.Locks[0]}, s.grid()
	if onWait := s.requirements(true); len(onWait) > 0 {
		if noLeaseHelps := s.estimate.MostFor == ""; noLeaseHelps { // as against a hang of a lock without a cap
			if l.TooLong = s.miss(s.at(s.usualLease()), onWait); l.TooLong != nil {
				return l
			}
		}
		most, missed := s.lastFitting(grid, s.estimate.Most/estimateMargin, withFirst(onWait, s.estimate.MostFor))
		if l.TooLong = missed; most < 0 {
			return l
		}
		grid = grid[:most+1]
	}
	slices.Reverse(grid)
	least, missed := s.lastFitting(grid, s.estimate.Least*estimateMargin, withFirst(s.requirements(false), s.estimate.LeastFor))
	if l.TooShort = missed; least < 0 {
		return l
	}
	if l.LeastMS = ms(grid[least]); l.TooLong != nil {
		l.MostMS = ms(grid[0])
	}
	return l
}

// withFirst moves the likeliest miss to the front.
func withFirst(requirements []string, likeliest string) []string {
	if i := slices.Index(requirements, likeliest); i > 0 {
		requirements[0], requirements[i] = requirements[i], requirements[0]
	}
	return requirements
}

// estimateMargin lets the first lease of each search fit, although the runs exceed each fault a little.
const estimateMargin = 1.01

// grid returns the leases that may be tried, the shortest first. A run with thousands of renewals is slow, so it begins
// with a hundredth of the longest work or fault, unless the waits need less.
func (s ownSearch) grid() (leases []time.Duration) {
	longest := max(s.Work.Max, s.Thresholds.Pause, s.Thresholds.Outage, s.Thresholds.ClockJump, s.Thresholds.Data)
	shortest := guarantee.FromMS(max(min(ms(longest)/100, s.estimate.Most/2), advice.ShortestLease))
	for _, lease := range limit.RoundValues(int64(guarantee.RoundBelow(shortest+1)), int64(longestLease), int64(time.Millisecond), 0) {
		leases = append(leases, time.Duration(lease))
	}
	return leases
}

// longestLease leaves room above the longest work and the longest threshold.
const longestLease = 4 * lockinfo.LongestThreshold

// lastFitting returns the index of the last lease that meets some requirements, or -1, and the miss beyond it. It begins at an
// estimate in milliseconds, and ends with at most one lease between the two. So they are within a tenth of each other.
func (s ownSearch) lastFitting(leases []time.Duration, estimate float64, requirements []string) (last int, missed *results.MissedLease) {
	direction := cmp.Compare(leases[len(leases)-1], leases[0])
	beyond, _ := slices.BinarySearchFunc(leases, estimate, func(lease time.Duration, estimate float64) int {
		return direction * cmp.Compare(ms(lease), estimate)
	})
	last, first, next := -1, len(leases), max(beyond-1, 0)
	for step := 2; ; step *= 2 {
		if m := s.miss(s.at(leases[next]), requirements); m != nil {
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
