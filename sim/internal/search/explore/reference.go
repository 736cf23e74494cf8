package explore

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// contender is a lock, and the timing that it runs with.
type contender struct {
	name   string
	timing strategy.Timing
}

// yardstick chooses the reference lock that the tested lock must be as good as.
type yardstick struct {
	lock strategy.Strategy

	mu       sync.Mutex
	try      func(context.Context, pool.Trial) (pool.TrialResult, error) // nil: nothing is measured
	measured map[strategy.Timing]strategy.Timing                         // by the scenario's timing
}

// name returns the reference that simtest.Test would choose, or "" if no lock is comparable.
func (y *yardstick) name(fences bool) string {
	name := y.lock.Reference(fences && y.lock.Name != "fenced")
	if name == y.lock.Name || y.lock.Permits > 1 {
		return ""
	}
	return name
}

// in returns the reference for a scenario, with the tested lock's lease and renewals. Both locks
// need the same timing, or the search would find a fault that only one survives.
func (y *yardstick) in(ctx context.Context, s draft, fences bool) (contender, error) {
	usual := strategy.Timing{Lease: leaseOf(s), Renew: cmp.Or(longest(s, "renew"), leaseOf(s)/3)}
	own, err := y.measure(ctx, usual)
	c := contender{name: y.name(fences)}
	if !slices.Contains([]string{"guarded", "fenced", "redlock"}, c.name) {
		// Only these three stop their holder in time under any timing. With a shorter lease or interval,
		// another reference would excuse too much.
		own = strategy.Timing{Lease: max(own.Lease, usual.Lease), Renew: max(own.Renew, usual.Renew)}
	}
	if own != usual {
		c.timing = own
	}
	return c, err
}

// A lease outside these bounds is more likely a wrong unit than a choice.
const shortestLease, longestLease = 900 * time.Millisecond, time.Minute

// measure finds the lock's actual timing when the scenario asks for usual. It watches one
// undisturbed holder, and caches the result.
func (y *yardstick) measure(ctx context.Context, usual strategy.Timing) (strategy.Timing, error) {
	y.mu.Lock()
	defer y.mu.Unlock()
	if own, known := y.measured[usual]; known || y.try == nil {
		return cmp.Or(own, usual), nil
	}
	s := draft{}.With("name", "timing").With("summary", "One client holds the lock.").With("clients", 1).With("sections", 1)
	s = s.With("network", "10us").With("work", max(usual.Lease, longestLease)).With("lease", usual.Lease)
	if y.lock.Quorum {
		s = s.With("servers", quorumServers)
	}
	r, err := y.try(ctx, pool.Trial{Source: s.YAML(), Strategy: y.lock.Name, Timing: usual, Seed: 1, Watch: true})
	if err != nil {
		return usual, err
	}
	y.measured[usual] = timingOf(cmp.Or(r.Behaviour, &pool.Behaviour{}), usual)
	return y.measured[usual], nil
}

// timingOf reads the timing from one long hold. It returns usual if the key does not show a
// plausible lease, or if the lock only renews more often.
func timingOf(b *pool.Behaviour, usual strategy.Timing) strategy.Timing {
	own := strategy.Timing{Lease: b.Lease.Round(time.Millisecond), Renew: strategy.Never}
	if own.Lease != usual.Lease && (own.Lease < shortestLease || own.Lease > longestLease) {
		return usual
	}
	times := slices.Concat(b.Moments["locked"], b.Moments["renewed"])
	for i := 1; i < len(times); i++ {
		gap := time.Duration(times[i]-times[i-1]) * time.Millisecond
		own.Renew = min(max(own.Renew, gap, own.Lease/3), own.Lease*9/10) // guarded needs time for a reply
	}
	const rounding = 5 * time.Millisecond
	if own.Lease == usual.Lease && own.Renew != strategy.Never && own.Renew <= usual.Renew+rounding {
		return usual
	}
	return own
}

// worseThan lists the seeds for which the tested lock is blamed: it violates the property, the
// reference lock rung does not, and simtest.Test would not accept the violation.
func worseThan(rung string, own, other bySeed, property string) []uint64 {
	var breached []string
	for _, r := range other {
		breached = append(breached, sortedKeys(r.Breaches)...)
	}
	if p, _ := check.Lookup(property); p.Severity == check.Corruption {
		// Assume an overlap, which the reference may have missed only because its waiters slept. The excuse
		// for an unwarned write depends on it.
		breached = append(breached, "overlap")
	}
	terms := strategy.TermsAgainst(rung, breached)
	return slices.DeleteFunc(broken(own, property), func(seed uint64) bool {
		return other[seed].Unknown != "" || !avoids(other[seed], property) || terms.Excusing(own[seed].Excuses).Tolerate(property)
	})
}

// avoids reports whether a run violates neither the property nor an equally harmful one. The same
// limit of leases can violate different properties in different locks.
func avoids(r pool.TrialResult, property string) bool {
	p, isProperty := check.Lookup(property)
	if p.NeedsFence && !r.Fenced {
		return false
	}
	for name := range r.Breaches {
		q, _ := check.Lookup(name)
		switch {
		case name == property:
			return false
		case !isProperty, q.LeaseLimit && !p.LeaseLimit:
		case q.Severity <= p.Severity:
			return false
		}
	}
	return true
}

// bySeed holds the runs of one lock in one scenario.
type bySeed = map[uint64]pool.TrialResult

func breaks(r pool.TrialResult, property string) bool {
	_, broke := r.Breaches[property]
	return broke
}

// broken lists the seeds that violate the property.
func broken(runs bySeed, property string) []uint64 {
	return slices.DeleteFunc(sortedKeys(runs), func(seed uint64) bool { return !breaks(runs[seed], property) })
}

// fenced reports whether a lock gave fencing tokens in any of its runs.
func fenced(runs bySeed) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(runs)), func(r pool.TrialResult) bool { return r.Fenced })
}
