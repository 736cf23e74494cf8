package limit

import (
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/guarantee/moment"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// Moment is one point of a hold.
type Moment struct {
	Seed uint64
	Hold Hold
	moment.Point
}

// For returns the moments at which a fault is tried.
func (h Holds) For(f chaos.Plan) []Moment {
	return slices.DeleteFunc(h.moments(), func(m Moment) bool { return !differs(f, m.Hold.Kind, m.Point) })
}

// Where returns the holds with only some of their moments.
func (h Holds) Where(counts func(Moment) bool) Holds {
	h.only = counts
	return h
}

// Has reports whether some moment passes a test.
func (h Holds) Has(test func(Moment) bool) bool { return slices.ContainsFunc(h.moments(), test) }

func (h Holds) moments() (all []Moment) {
	for _, hold := range h.All {
		for i, p := range hold.Points {
			if m := (Moment{moment.Moment{Staging: hold.Staging, Nth: i + 1}.Seed(), hold, p}); h.only == nil || h.only(m) {
				all = append(all, m)
			}
		}
	}
	return all
}

// differs reports whether a fault at a point gives a run that no other moment has.
func differs(f chaos.Plan, kind moment.Kind, p moment.Point) bool {
	_, awaitsMessage := f.Fault.(chaos.Message)
	hitsOtherServer := len(f.Server.Numbers) > 0 && p.Server > 0 && !slices.Contains(f.Server.Numbers, p.Server)
	switch {
	case awaitsMessage && p.Message != moment.Request, hitsOtherServer:
		return false
	case kind == moment.AfterWait && p.IsCrowded: // the other holder's work is not the scenario's, so no fault may hit it
		return !hitsEveryClient(f)
	case kind == moment.Patient:
		return p.Message != moment.NoMessage && delaysReplies(f)
	case kind == moment.BeforeNext:
		return p.Phase == moment.Releasing
	}
	return true
}

func hitsEveryClient(f chaos.Plan) bool { return !f.Spec.Target || f.Client == "all" }

// delaysReplies reports whether a fault can let a client wait for a reply that comes at last.
func delaysReplies(f chaos.Plan) bool {
	words := f.Args.Words
	losesThem := words["mode"] == "drop" || words["type"] == "reset_peer" || f.Spec.Name == "refuse" || f.Spec.Name == "redis-restart"
	return f.HasLength() && slices.Contains(f.Effects(), chaos.Blocks) && !losesThem
}

// Moments returns the moments of all faults with `after: any` in a scenario, also among its own clients. If no hold
// comes about, it returns one moment without a fault, whose run says why.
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
		if len(h.All) == 0 {
			all = append(all, Moment{Seed: moment.Moment{Staging: moment.Staging{Kind: moment.First, Fault: i}}.Seed()})
		}
		all = append(all, h.For(f)...)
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
