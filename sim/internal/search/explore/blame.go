package explore

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// blame gives each finding of a scenario its verdict. It looks for the simplest reference lock, or
// rung of the ladder, that avoids the violation with the same seeds.
func (s *session) blame(ctx context.Context, found []*Found, sc *scenarios.Scenario, own bySeed) error {
	ladder := verdict.Cures(s.Strategy)
	held := map[*Found][]string{} // the rungs that avoid each finding
	fences := map[string]bool{}   // for each rung that ran: whether it gives fencing tokens
	open := slices.Clone(found)   // the findings that all higher rungs avoid
	for place, rung := range slices.Backward(ladder) {
		if rung == s.Strategy.Name || len(open) == 0 {
			continue
		}
		best := place >= len(ladder)-2 // the best rungs may meet another limit of leases instead
		other, err := s.runSeeds(ctx, contender{name: rung}, sc, sortedKeys(own), func(r pool.TrialResult) bool {
			open = slices.DeleteFunc(open, func(f *Found) bool { return !avoids(r, f.Property) || !best && len(r.Breaches) > 0 })
			return len(open) > 0
		})
		if err != nil {
			return err
		}
		fences[rung] = fenced(other)
		for _, f := range open {
			if proof := worseThan(rung, own, other, f.Property); len(proof) >= evident {
				held[f] = append(held[f], rung)
			} else if len(proof) == len(onlyIn(own, other, f.Property)) {
				f.Verdict = Unclear // the rung may hold, but too few runs show it
			}
		}
	}
	t := &retimed{session: s, scenario: sc, own: map[int]bySeed{}}
	for _, f := range found {
		if f.Verdict = cmp.Or(f.Verdict, Inherent); len(fences) == 0 {
			f.Verdict = Unclear // no lock is comparable
		}
		for _, rung := range lowestFirst(ladder, held[f], s.Strategy.Name) {
			if lucky, err := t.lucky(ctx, f.Property, contender{name: rung}); err != nil {
				return err
			} else if !lucky { // checking the higher rungs too would take many runs
				f.Verdict, f.AvoidableBy, f.ByFencing = Avoidable, rung, fences[rung] && !fenced(own) && rung != s.Strategy.Like
				break
			}
		}
		if err := t.accept(ctx, f, own); err != nil {
			return err
		}
	}
	return nil
}

// onlyIn lists the seeds with which one lock violates the property and the other provably does not.
func onlyIn(one, other bySeed, property string) []uint64 {
	return slices.DeleteFunc(broken(one, property), func(seed uint64) bool { return breaks(other[seed], property) || other[seed].Unknown != "" })
}

// lowestFirst returns the rungs that held and have no broken rung above them. The others were lucky:
// for example, a lock that never renews leaves its key behind for a shorter time.
func lowestFirst(ladder, held []string, own string) []string {
	if ladder[len(ladder)-1] == own {
		ladder = ladder[:len(ladder)-1]
	}
	first := len(ladder)
	for first > 0 && slices.Contains(held, ladder[first-1]) {
		first--
	}
	return ladder[first:]
}

// retimed runs variants of a scenario that differ only in timing.
type retimed struct {
	*session
	scenario *scenarios.Scenario
	own      map[int]bySeed // the tested lock's runs, by variant
}

// accept marks an avoidable finding as accepted if the lock's own reference does no better.
func (t *retimed) accept(ctx context.Context, f *Found, own bySeed) error {
	if !f.Fails() || t.yardstick.name(fenced(own)) == "" {
		return nil
	}
	reference, err := t.yardstick.in(ctx, t.scenario.Draft(), fenced(own))
	if err != nil || t.Strategy.Like == "" && reference.timing == (strategy.Timing{}) { // the ladder has tried this reference
		return err
	}
	other, err := t.runSeeds(ctx, reference, t.scenario, sortedKeys(own), nil)
	if f.Accepted = len(worseThan(reference.name, own, other, f.Property)) < evident; err == nil && !f.Accepted {
		f.Accepted, err = t.lucky(ctx, f.Property, reference)
	}
	return err
}

// lucky reports whether a rung avoids a violation only because of its timing. A true cure is still
// much better than the tested lock in the variants [longer] and [spread], and holds in [arriving].
func (t *retimed) lucky(ctx context.Context, property string, rung contender) (bool, error) {
	s := *t.scenario
	p, _ := check.Lookup(property)
	// Clients that take two keys in opposite orders deadlock sooner or later under any lock.
	deadlock := s.Client.Keys > 1 && s.Client.Crosswise && (p.Severity == check.Blockage || p.Severity == check.Delay)
	if deadlock || len(s.Faults) == 0 {
		return deadlock, nil
	}
	long, crowded := longer(s), arriving(s)
	if p.LeaseLimit || p.NeedsFence {
		crowded.Work = long.Work // the holder must stay long enough to meet the limit
		aimAtHolder(crowded)
	}
	better, worse := 0, 0
	for i, variant := range append([]*scenarios.Scenario{long, crowded}, spread(s)...) {
		with := fresh(uint64(1+i), nil, seeds)
		other, err := t.runSeeds(ctx, rung, variant, with, nil)
		if err == nil && t.own[i] == nil && variant != crowded {
			t.own[i], err = t.runSeeds(ctx, t.tested(), variant, with, nil)
		}
		if err != nil {
			return false, err
		}
		if variant != crowded {
			better += len(onlyIn(t.own[i], other, property))
			worse += len(onlyIn(other, t.own[i], property))
		}
		if variant == long && better-worse < evident || variant == crowded && len(broken(other, property)) >= evident {
			return true, nil
		}
	}
	return better-worse < evident || better <= moreOf*worse, nil
}

// longer extends the faults, and work that outlives the lease, by at least a waiter's sleep. After
// a pause of exactly one lease, a lock whose waiters seldom ask seems to avoid an overlap.
func longer(s scenarios.Scenario) *scenarios.Scenario {
	more := max(s.Lease/10, 500*time.Millisecond)
	if s.Work.Max >= s.Lease {
		s.Work = shifted(s.Work, more, more)
	}
	s.Faults = slices.Clone(s.Faults)
	for i, f := range s.Faults {
		if f.Spec.Lasts {
			s.Faults[i].For = shifted(f.For, more, more)
		}
	}
	return &s
}

// arriving adds clients that arrive one by one, and delays faults by up to one renewal. A lock
// seems to survive a deleted key if its waiters sleep, or if its holder is just about to renew.
func arriving(s scenarios.Scenario) *scenarios.Scenario {
	const crowd = 8
	s.Clients = max(s.Clients, crowd)
	s.Think = chaos.Range{Max: max(s.Think.Max, s.Work.Max)}
	return moved(s, 0, s.Renew, 0)
}

// aimAtHolder moves the faults that hit a server at a command to any moment of the work. The fourth
// EVAL may come during the work in one lock and after it in another.
func aimAtHolder(s *scenarios.Scenario) {
	for i := range s.Faults {
		if f := &s.Faults[i]; f.On == "command" && !f.Spec.Target {
			f.On, f.Command, f.Script, f.Nth = "entered", "", "", 0
			f.After = chaos.Range{Max: s.Work.Max}
		}
	}
}

// spread blurs the moment of each fault, and also tries the events before and after an nth one.
// A fault that comes 2 ms into a release hits a lock that needs two messages and misses a lock that
// needs one; a moment earlier it is the other way round.
func spread(s scenarios.Scenario) []*scenarios.Scenario {
	around := 4*s.Network.Max + 2*time.Millisecond // two round trips
	variants := []*scenarios.Scenario{moved(s, around, around, 0)}
	if slices.ContainsFunc(s.Faults, func(f chaos.Plan) bool { return f.Nth > 1 }) {
		variants = append(variants, moved(s, around, around, -1), moved(s, around, around, +1))
	}
	return variants
}

// moved widens the moment of each fault, and adds events to each nth above 1.
func moved(s scenarios.Scenario, earlier, later time.Duration, events int) *scenarios.Scenario {
	s.Faults = slices.Clone(s.Faults)
	for i, f := range s.Faults {
		if f.At != nil {
			s.Faults[i].At = new(shifted(*f.At, -earlier, later))
		} else {
			s.Faults[i].After = shifted(f.After, -earlier, later)
		}
		if f.Nth > 1 {
			s.Faults[i].Nth += events
		}
	}
	return &s
}

func shifted(r chaos.Range, low, high time.Duration) chaos.Range {
	return chaos.Range{Min: max(0, r.Min+low), Max: r.Max + high}
}
