package limit

import (
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/sim/internal/limit/moment"
)

// This file has the series of package guarantee's cases, which the guarantee and the experiment share.

// Loader returns the scenario of a case.
type Loader func(guarantee.Case) (Scenario, error)

// OfCase returns the series in which the fault of a case grows. The limit of its kind is the [Lower] of theirs.
func (s *Search) OfCase(c guarantee.Case, load Loader, longest time.Duration, holds Holds) (all []Series) {
	traits, err := s.Pool.Traits(s.ctx, s.Lock.Name)
	s.Fail(err)
	for _, f := range formsOf(c, holds) {
		series := s.OfFault(func(length time.Duration) (Scenario, error) { return load(f.With(length)) }, longest, f.holds)
		if life := traits.ShorterLease(guarantee.LongestTime); s.Lock.Permits > 1 && life < c.Lease && !traits.HasRenewals() {
			series.Most = int64(max(life-c.Work, time.Millisecond)) // the probe has seen the shortest life of a permit
		}
		all = append(all, series)
	}
	return all
}

// form is a case with the moments at which it differs from the other forms of its kind.
type form struct {
	guarantee.Case
	holds Holds
}

// formsOf returns the case, and those that aim its fault at a single server, or at a reply.
func formsOf(c guarantee.Case, holds Holds) []form {
	all := []form{{c, holds}}
	needsHeldReply := func(at Moment) bool {
		answersCall := at.Message == moment.Reply && at.Phase != moment.Working
		return c.Kind == guarantee.LateGrant && at.OfService || c.Kind == guarantee.Partition && answersCall
	}
	if holds.Has(needsHeldReply) {
		held := c
		held.Held = true
		all = append(all, form{held, holds.Where(needsHeldReply)})
	}
	if hitsMessages := c.Kind.IsOutage() || c.Kind == guarantee.LateGrant; !c.Quorum || !hitsMessages {
		return all
	}
	for c.Server = 1; c.Server <= guarantee.QuorumServers; c.Server++ {
		server := c.Server
		if isSent := func(at Moment) bool { return at.Server == server }; holds.Has(isSent) {
			all = append(all, form{c, holds.Where(isSent)})
		}
	}
	return all
}

// OfOneRun returns the series in which a time of a case grows, with one seed and the harm [HasTwoHolders].
func OfOneRun(seed uint64, load Loader, longest time.Duration, at func(time.Duration) guarantee.Case) Series {
	return Series{
		At:     func(value int64) (Scenario, error) { return load(at(time.Duration(value))) },
		Values: RoundValues(int64(time.Millisecond), int64(longest), int64(time.Millisecond), 0),
		Seeds:  func(Scenario) []uint64 { return []uint64{seed} },
		Harms:  HasTwoHolders,
		Beyond: func(value int64) int64 { return value + int64(Lead(time.Duration(value), guarantee.Latency)) },
	}
}
