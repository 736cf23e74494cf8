package limit

import (
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/sim/internal/limit/moment"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// Moment is one point of a hold.
type Moment struct {
	Seed uint64
	Hold Hold
	moment.Point
}

// For returns the moments at which some faults are tried, the likeliest to set a limit first. Those are all points of
// the weakest hold. In each other hold, they are the points that are new, and the weakest.
func (h Holds) For(faults ...chaos.Plan) (all []Moment) {
	var earlier []Hold
	for _, hold := range h.weakestFirst() {
		moments := slices.DeleteFunc(h.momentsOf(hold), func(m Moment) bool {
			return !slices.ContainsFunc(faults, func(f chaos.Plan) bool { return h.differs(f, m) })
		})
		if len(moments) > 0 {
			i := h.weakestAmong(moments, faults[0])
			all = append(all, moments[i])
			all = append(all, slices.DeleteFunc(slices.Delete(moments, i, i+1), func(m Moment) bool { return h.repeats(m, earlier, faults) })...)
		}
		if hold.Kind != moment.Patient && hold.Kind != moment.BeforeNext { // only some of their points are tried
			earlier = append(earlier, hold)
		}
	}
	return all
}

func (h Holds) weakestFirst() []Hold {
	if len(h.All) == 0 {
		return nil
	}
	weakest := h.Weakest()
	return append([]Hold{weakest}, slices.DeleteFunc(slices.Clone(h.All), func(other Hold) bool { return other.Staging == weakest.Staging })...)
}

// weakestAmong returns the index of the moment of one hold at which a fault meets the least of the lease.
func (h Holds) weakestAmong(moments []Moment, f chaos.Plan) int {
	i := slices.IndexFunc(moments, func(m Moment) bool { return m.SinceEntry >= m.Hold.Weakest-h.travel })
	switch {
	case i < 0:
		return len(moments) - 1
	case changesOnlyRedis(f): // the lock can notice that only at its next request
		return max(i-1, 0)
	}
	return i
}

// repeats reports whether an earlier hold has a point like a moment's, with no more of the lease left.
func (h Holds) repeats(m Moment, earlier []Hold, faults []chaos.Plan) bool {
	switch m.Hold.Kind {
	case moment.Patient, moment.AsWritten: // they differ only once the fault has come
		return false
	case moment.BeforeNext:
		return !slices.ContainsFunc(faults, func(f chaos.Plan) bool { return f.Has(chaos.Blocks) })
	}
	return slices.ContainsFunc(earlier, func(other Hold) bool {
		endsAlike := m.Phase > moment.Working && m.Hold.Rest >= other.Rest-h.tolerance
		return (endsAlike || h.hasTimesOf(m.Hold, other)) && slices.ContainsFunc(other.Points, m.Repeats)
	})
}

// hasTimesOf reports whether a hold's lease runs as another's does, or is only longer.
func (h Holds) hasTimesOf(hold, other Hold) bool {
	if hold.Lease < other.Lease-h.tolerance || hold.Slack < other.Slack-h.tolerance {
		return false
	}
	if differsAnyway := h.Margin > 0 || hold.Kind == moment.Nested; differsAnyway {
		return true
	}
	return slices.EqualFunc(hold.Paces, other.Paces, func(a, b moment.Renewal) bool {
		return max((a.At-b.At).Abs(), (a.Life-b.Life).Abs()) <= h.tolerance
	})
}

// Where returns the holds with only some of their moments.
func (h Holds) Where(counts func(Moment) bool) Holds {
	h.only = counts
	return h
}

// Has reports whether some moment passes a test.
func (h Holds) Has(test func(Moment) bool) bool {
	return slices.ContainsFunc(h.All, func(hold Hold) bool { return slices.ContainsFunc(h.momentsOf(hold), test) })
}

func (h Holds) momentsOf(hold Hold) (all []Moment) {
	for i, p := range hold.Points {
		if m := (Moment{moment.Moment{Staging: hold.Staging, Nth: i + 1}.Seed(), hold, p}); h.only == nil || h.only(m) {
			all = append(all, m)
		}
	}
	return all
}

// differs reports whether a fault at a moment gives a run that no other moment of its hold has.
func (h Holds) differs(f chaos.Plan, m Moment) bool {
	_, awaitsMessage := f.Fault.(chaos.Message)
	hitsOtherServer := len(f.Server.Numbers) > 0 && m.Server > 0 && !slices.Contains(f.Server.Numbers, m.Server)
	switch kind := m.Hold.Kind; {
	case awaitsMessage && m.Message != moment.Request, hitsOtherServer:
		return false
	case kind == moment.AfterWait && m.IsCrowded && hitsEveryClient(f): // the other holder's work is not the scenario's
		return false
	case kind == moment.Patient:
		return m.Message != moment.NoMessage && f.DelaysMessages()
	case kind == moment.BeforeNext:
		return m.Phase == moment.Releasing && (m.Message != moment.NoMessage || !f.Has(chaos.Blocks))
	case kind == moment.AsWritten, !h.keyKeepsOut: // other clients, or a lost connection, may matter at any time
		return true
	case f.Has(chaos.Hangs): // it only adds to the work between two steps
		return m.After == 0 && m.Message != moment.Reply && (m.Phase != moment.Acquiring || m.Message == moment.NoMessage)
	case changesOnlyRedis(f): // it does most harm as soon as Redis has applied a request
		return m.Message == moment.Reply
	case f.Has(chaos.Blocks) && !f.Has(chaos.LosesKey): // it does nothing before the next message
		return m.Message != moment.NoMessage
	}
	return true
}

func changesOnlyRedis(f chaos.Plan) bool {
	return (f.Has(chaos.SkewsClock) || f.Has(chaos.LosesKey)) && !f.Has(chaos.Blocks)
}

func hitsEveryClient(f chaos.Plan) bool { return !f.Spec.Target || f.Client == "all" }

// Moments returns the moments of all faults with `after: any` in a scenario, also among its own clients. If a hold
// does not come about, it adds a moment without a fault, whose run says why.
func (s *Search) Moments(sc Scenario) (all []Moment) {
	faults := sc.AnyMomentFaults()
	for i, f := range faults[:min(len(faults), moment.MaxFaults)] {
		if slices.ContainsFunc(faults[:i], func(earlier chaos.Plan) bool { return engine.SameHold(earlier, f) }) {
			continue
		}
		h := s.Holds(sc, i)
		if written := (stager{Search: s, sc: sc}).observe(moment.Staging{Kind: moment.AsWritten, Fault: i})[0]; written.Hold != nil {
			h.All = append(h.All, written)
		}
		if h.Unknown != "" {
			all = append(all, Moment{Seed: moment.Moment{Staging: h.missed}.Seed()})
		}
		all = append(all, h.For(slices.DeleteFunc(slices.Clone(faults[i:]), func(other chaos.Plan) bool { return !engine.SameHold(f, other) })...)...)
	}
	return all
}

// Seeds returns those of some moments.
func Seeds(moments []Moment) (seeds []uint64) {
	for _, m := range moments {
		seeds = append(seeds, m.Seed)
	}
	return seeds
}
