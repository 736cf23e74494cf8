package livemode

import (
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/sim/internal/world/live"
)

// failure is a reason to fail a lock: a defect, or another cause in one scenario.
type failure struct{ cause, scenario string }

func failureOf(name, scenario string) failure {
	if cause.KindOf(name) == cause.Defect {
		return failure{cause: name}
	}
	return failure{name, scenario}
}

// sighting is what runs have shown of a failure.
type sighting struct {
	runs    int
	solidIn string // a scenario that showed it in real time, away from any stall
	harmful bool   // it did so with two holders or wrong data
}

// proven reports whether the failure counts. Most need a second sighting: what shows only now and
// then would turn an unchanged test red.
func (s sighting) proven() bool { return s.solidIn != "" && (s.runs > 1 || s.harmful) }

// sightings collects the failures of all runs of a lock.
type sightings struct {
	mu   sync.Mutex
	all  map[failure]sighting
	news chan struct{} // closed at the next sighting
}

// add counts one run's sighting.
func (s *sightings) add(f failure, one sighting) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.all == nil {
		s.all = map[failure]sighting{}
	}
	sum := s.all[f]
	sum.runs, sum.harmful = sum.runs+one.runs, sum.harmful || one.harmful
	if sum.solidIn == "" {
		sum.solidIn = one.solidIn
	}
	s.all[f] = sum
	if s.news != nil {
		close(s.news)
		s.news = nil
	}
}

// unproven returns the failures that do not count yet. The channel is closed when that may change.
func (s *sightings) unproven(of []failure) (open []failure, news <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.news == nil {
		s.news = make(chan struct{})
	}
	return slices.DeleteFunc(slices.Clone(of), func(f failure) bool { return s.all[f].proven() }), s.news
}

// settle lets single sightings count, because no time is left for a second. It reports whether
// all the failures count now.
func (s *sightings) settle(failures []failure) bool {
	for _, f := range failures {
		s.add(f, sighting{runs: 1})
	}
	open, _ := s.unproven(failures)
	return len(open) == 0
}

func (s *sightings) solidIn(f failure) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.all[f].solidIn
}

// note names the failures that one good run has shown, and no other.
func (s *sightings) note() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var once []string
	for f, seen := range s.all {
		if seen.solidIn != "" && !seen.proven() {
			once = append(once, f.cause+" in "+seen.solidIn)
		}
	}
	if len(once) == 0 {
		return ""
	}
	slices.Sort(once)
	return "seen in one run, and not in the next: " + text.List(once) + "; -simrun.seeds 5 tries more runs"
}

// sightingOf says what a run shows of a cause. A cause without a violation stands for a finding.
func sightingOf(name string, run live.Played, scale float64) sighting {
	s := sighting{runs: 1}
	if scale > 1 {
		return s
	}
	violations := causedBy(name, run.Report)
	if len(violations) == 0 && !disturbed(run, check.Violation{}) {
		s.solidIn = run.Header.Scenario
	}
	for _, v := range violations {
		if !disturbed(run, v) {
			s.solidIn = run.Header.Scenario
			s.harmful = s.harmful || check.HarmOf(v.Property).Compare(check.TwoInside) <= 0
		}
	}
	return s
}

func causedBy(name string, r check.Report) []check.Violation {
	return slices.DeleteFunc(slices.Concat(r.Violations, r.Aborts), func(v check.Violation) bool {
		return !slices.ContainsFunc(v.Causes, func(c check.Attribution) bool { return c.Name == name })
	})
}

// disturbed reports whether a stall may have caused a violation. A short stall delays only what was
// due during it, so it must lie near one of the proving events. A long one may cost a renewal.
func disturbed(run live.Played, v check.Violation) bool {
	proof := slices.Clone(v.Events)
	for _, c := range v.Causes {
		proof = append(proof, c.Events...)
	}
	moments := []int64{v.At}
	for _, seq := range proof {
		if i, found := slices.BinarySearchFunc(run.Events, seq, func(e history.Event, seq int) int { return e.Seq - seq }); found {
			moments = append(moments, run.Events[i].At)
		}
	}
	return slices.ContainsFunc(run.Stalls, func(s live.Stall) bool {
		length := s.To - s.From
		near := func(at int64) bool { return s.From-length <= time.Duration(at) && time.Duration(at) <= s.To+2*length }
		long := length > time.Duration(run.Header.Lease/10) && (len(v.Events) == 0 || s.From <= time.Duration(v.At))
		return long || slices.ContainsFunc(moments, near)
	})
}
