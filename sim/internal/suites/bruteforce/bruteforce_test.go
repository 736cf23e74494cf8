//go:build ci

package bruteforce

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

func TestMain(m *testing.M) {
	if pool.IsChild() {
		pool.TestHooks.Register = register
		pool.Child()
	}
	os.Exit(m.Run())
}

func TestLimitsAreSafeAndTight(t *testing.T) {
	testneeds.OnlyAtNight(t)
	var designs []design
	// The small night has a shared ticker, a release that reaches the next hold, and both kinds of change.
	for _, seed := range testneeds.Size([]uint64{1, 32, 6, 27}, testneeds.Seeds(2, 200)) {
		d := draw(seed)
		register(d.name())
		register(d.name() + withRival)
		designs = append(designs, d)
	}
	for _, d := range designs {
		t.Run(d.name(), func(t *testing.T) {
			t.Parallel()
			on := newTrial(t, d)
			g := guaranteeOf(t, on.children, d)
			for _, l := range on.limitsOf(g) {
				if evidence := on.harmWithin(l); evidence != "" {
					t.Errorf("%v is too high: %s", l, evidence)
				}
				switch {
				case l.breaks == 0 || on.harmsBeyond(l, coarse):
				case l.breaks <= l.safe+d.lease/10 && on.replay(l.replay) >= l.harm: // the harm needs a phase and a work between those of the grid
					t.Logf("%v: only the replay does harm above it, and no run of the coarse grid: %s", l, l.replay)
				case !on.harmsBeyond(l, fine, finest):
					t.Errorf("%v is too low: no run does harm within a tenth of the lease above it; the search found harm in %s", l, l.replay)
				}
			}
			if evidence := on.longerWait(g); evidence != "" {
				t.Errorf("the wait after a crash is too short: %s", evidence)
			}
			t.Logf("%v: %d runs of the search, %d of the grid", d, g.Runs, len(on.harms))
		})
	}
}

// harm is what a run did. A lost update needs two holders.
type harm int

const (
	noHarm harm = iota
	twoHolders
	lostUpdate
)

// limit is one number of a guarantee.
type limit struct {
	fault
	harm   harm
	safe   time.Duration
	breaks time.Duration // 0 if the search has ended at safe
	replay string        // the printed command for that length
}

func (l limit) String() string {
	return fmt.Sprintf("the limit of %v for %s (%s)", l.safe, l.kind, map[harm]string{twoHolders: "one holder", lostUpdate: "right data"}[l.harm])
}

// trial runs the grid of one lock.
type trial struct {
	design
	t        *testing.T
	children *pool.Pool
	grids    map[int][]point          // by density
	harms    map[string]harm          // by scenario
	overlaps map[string]time.Duration // when the second holder entered
	harmful  []point                  // they have done harm beyond some limit, so they are likely to do it again
}

func newTrial(t *testing.T, d design) *trial {
	on := &trial{design: d, t: t, children: pool.New(pool.Options{Stateless: true, Procs: 1}), grids: map[int][]point{}, harms: map[string]harm{}}
	on.overlaps = map[string]time.Duration{}
	t.Cleanup(on.children.Close)
	return on
}

func (on *trial) limitsOf(g results.LockGuarantee) (all []limit) {
	fromMS := func(ms float64) time.Duration { return time.Duration(ms * 1e6).Round(time.Microsecond) }
	if fromMS(g.WorkMS) != on.work && !on.change.isSilent {
		on.t.Fatalf("%v: the guarantee covers work of %v", on.design, fromMS(g.WorkMS))
	}
	for _, f := range faults {
		l, isStated := g.Limit(f.kind)
		if !isStated || l.Unknown != "" || l.Data == nil || l.Data.Unknown != "" {
			on.t.Errorf("the limits for %s are not known: %+v, %+v", f.kind, l, l.Data)
			continue
		}
		all = append(all, limit{f, twoHolders, fromMS(l.SafeMS), fromMS(l.BreaksMS), l.Replay})
		all = append(all, limit{f, lostUpdate, fromMS(l.Data.SafeMS), fromMS(l.Data.BreaksMS), l.Data.Replay})
	}
	return all
}

// The densities of a grid. Harm beyond a limit may need the finest, but its search ends with the first harmful run.
const coarse, fine, finest = 2, 24, 96

// harmWithin returns a scenario that refutes a limit, or "".
func (on *trial) harmWithin(l limit) string {
	if l.safe == 0 {
		return ""
	}
	r := rand.New(rand.NewPCG(on.seed, 1))
	for _, p := range slices.Concat(on.harmful, on.grid(coarse)) {
		lengths := []time.Duration{l.safe}
		if r.IntN(8) == 0 { // a lock may notice a long fault, and miss a shorter one
			lengths = append(lengths, part(r, l.safe, 0.1, 1))
		}
		for step := max(on.work*9/10, on.lease/8); p.isEarlier && lengths[len(lengths)-1] > step; { // one of these ends in the next hold
			lengths = append(lengths, lengths[len(lengths)-1]-step)
		}
		for _, length := range append(lengths, p.endingInHold(l.fault, l.safe/2, l.safe)...) {
			if on.harmsWithAnyWork(p, l, length) {
				return "this scenario does harm, perhaps only with shorter work\n" + string(p.script(l.fault, length))
			}
		}
	}
	return ""
}

// harmsBeyond reports whether some fault that exceeds a limit by at most a tenth of the lease does harm.
func (on *trial) harmsBeyond(l limit, densities ...int) bool {
	for _, density := range densities {
		for _, excess := range []time.Duration{on.lease / 10, on.lease / 20, on.lease / 50} {
			for _, p := range slices.Concat(on.harmful, on.grid(density)) {
				harms := func(length time.Duration) bool { return on.harmsWithAnyWork(p, l, length) }
				if !harms(l.safe+excess) && !slices.ContainsFunc(p.endingInHold(l.fault, l.safe, l.safe+excess), harms) {
					continue
				}
				if !slices.Contains(on.harmful, p) {
					on.harmful = append(on.harmful, p)
				}
				return true
			}
		}
	}
	return false
}

// harmsWithAnyWork reports whether a fault does the harm of a limit. Of two holders, one may have to write sooner.
func (on *trial) harmsWithAnyWork(p point, l limit, length time.Duration) bool {
	got := on.harmAt(p, l.fault, length)
	if got != twoHolders || l.harm == twoHolders {
		return got >= l.harm
	}
	if l.haltsWork && p.step == "" { // the work ends at that time, and the fault comes after its last check
		p.cut, p.step, p.nthOfA = p.left-p.at+time.Millisecond, history.Checked, p.sections()
		return p.cut < p.work-20*time.Millisecond && on.harmAt(p, l.fault, length) == lostUpdate
	}
	untilWrite := p.left - on.overlaps[string(p.script(l.fault, length))] - 3*time.Millisecond
	// The fault may have delayed the holder's entry.
	return slices.ContainsFunc([]time.Duration{untilWrite, untilWrite + length}, func(cut time.Duration) bool {
		p.cut = min(cut, p.work-20*time.Millisecond)
		return p.cut > 0 && on.harmAt(p, l.fault, length) == lostUpdate
	})
}

func (on *trial) grid(density int) []point {
	if on.grids[density] == nil {
		for _, s := range on.settings(density) {
			on.grids[density] = append(on.grids[density], s.points(on.faultFree(s), on.lease*time.Duration(density)/(8*coarse))...)
		}
		on.grids[density] = slices.DeleteFunc(on.grids[density], func(p point) bool { // it has neither the first renewals nor the change
			return p.at > p.granted+on.lease/2 && p.at < p.granted+on.change.age-on.lease/2
		})
	}
	return on.grids[density]
}

// longerWait returns a scenario in which a client waits longer after a crash than the guarantee says, or "".
func (on *trial) longerWait(g results.LockGuarantee) string {
	stated, _ := g.Limit("crash")
	for _, p := range on.grid(coarse) {
		if p.step != history.Entered && !p.followsRequest {
			continue
		}
		source := p.script(crash, 0)
		events, _ := on.record(on.name(), source)
		crashed := slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Crashed })
		next := slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Entered && e.Client == "B" })
		if next < 0 || crashed >= 0 && float64(events[next].At-events[crashed].At)/1e6 > stated.SafeMS {
			return fmt.Sprintf("in this scenario, B waits for over %v ms\n%s", stated.SafeMS, source)
		}
	}
	return ""
}

func (on *trial) faultFree(s setting) []history.Event {
	source := s.yaml(arrives("B", time.Duration(s.sections())*20*s.lease))
	events, got := on.record(on.name()+withRival, source)
	if harmOf(got) != noHarm || got.Unknown != "" {
		on.t.Fatalf("%v: a fault-free run does harm, or is unknown (%s):\n%s", on.design, got.Unknown, source)
	}
	return events
}

func (on *trial) record(lock string, source []byte) ([]history.Event, *pool.Outcome) {
	file := filepath.Join(on.t.TempDir(), "history.jsonl")
	got := on.run(lock, source, file)
	_, events, err := history.ReadFile(file)
	if err != nil {
		on.t.Fatal(err)
	}
	return events, got
}

func (on *trial) harmAt(p point, f fault, length time.Duration) harm {
	if f.awaitsARequest && !p.precedesRequest {
		return noHarm
	}
	source := p.script(f, length)
	if _, hasRun := on.harms[string(source)]; !hasRun {
		got := on.run(on.name()+withRival, source, "")
		// Redis refuses nothing if no command comes in that time, and shorter work may end before the fault.
		mayNotFire := f.kind == "refused" || p.cut > 0
		if isIdle := mayNotFire && strings.HasSuffix(got.Unknown, "never fired"); got.Unknown != "" && !isIdle && harmOf(got) == noHarm {
			on.t.Fatalf("%v: a run is unknown (%s):\n%s", on.design, got.Unknown, source)
		}
		overlap := got.Breaches[results.Overlap].First
		on.harms[string(source)], on.overlaps[string(source)] = harmOf(got), time.Duration(overlap.At-overlap.Size)
	}
	return on.harms[string(source)]
}

func (on *trial) run(lock string, source []byte, record string) *pool.Outcome {
	return on.do(pool.Order{Scenario: pool.Definition{Name: "grid", Source: source}, Strategy: lock, First: 1, Count: 1, Record: record})
}

func (on *trial) do(order pool.Order) (outcome *pool.Outcome) {
	err := on.children.Do(on.t.Context(), order, func(got *pool.Outcome) bool {
		outcome = got
		return true
	})
	if err != nil || outcome == nil {
		on.t.Fatalf("no outcome: %v\n%s", err, order.Scenario.Source)
	}
	return outcome
}

func harmOf(got *pool.Outcome) harm {
	switch {
	case got.Breaches[results.LostUpdate].Count > 0:
		return lostUpdate
	case got.Breaches[results.Overlap].Count > 0:
		return twoHolders
	}
	return noHarm
}
