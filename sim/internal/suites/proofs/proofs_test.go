//go:build ci

// Package proofs tests the proofs of drawn locks. It replays each on the same lock without its mistake, and on the
// broken lock without the faults.
package proofs

import (
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

func TestMain(m *testing.M) {
	if pool.IsChild() {
		pool.TestHooks.Register = func(lock string) { kit.Register(lock) }
		pool.Child()
	}
	os.Exit(m.Run())
}

// twins are a lock of the kit with and without a mistake.
type twins struct {
	broken, sound string
	inStages      bool // a stopped test has fewer runs to choose a proof from
}

func draw(seed uint64) twins {
	random := rand.New(rand.NewPCG(seed, 0))
	style := kit.Styles[random.IntN(len(kit.Styles))]
	mistakes := slices.DeleteFunc(slices.Clone(kit.Mistakes), func(m kit.Mistake) bool { return m.Name == kit.None.Name || !m.CanOccurIn(style) })
	mistake, changes := mistakes[random.IntN(len(mistakes))], ""
	for _, change := range []string{"as-handler", "max-work=2s", kit.Habits()[random.IntN(len(kit.Habits()))]} {
		if random.IntN(2) == 0 {
			changes += "+" + change
		}
	}
	return twins{style.Name + "/" + mistake.Name + changes, style.Name + "/" + kit.None.Name + changes, random.IntN(3) > 0}
}

func TestProofsShowTheirFaultAndTheirOwnDamage(t *testing.T) {
	children := pool.New(pool.Options{Stateless: true})
	defer children.Close()
	// The most common mistake needs a lost key, which gives any lock two holders.
	all := []twins{{"plain/plain-delete+max-work=2s", "plain/none+max-work=2s", true}, {"looker/plain-delete", "looker/none", false}}
	// This mistake needs no fault, but clients that ask one after another.
	const staggered = "+max-work=2s+pending-set"
	all = append(all, twins{"short-cap/constant-token" + staggered, "short-cap/none" + staggered, true})
	for _, seed := range testneeds.Seeds(2, 300) {
		all = append(all, draw(seed))
	}
	proofs := 0
	for _, locks := range all {
		t.Run(strings.ReplaceAll(locks.broken, "/", ":"), func(t *testing.T) {
			kit.Register(locks.broken, locks.sound)
			for _, p := range proofsOf(t, children, locks) {
				p.checkDamage(t, locks.sound)
				p.checkFault(t)
				proofs++
			}
		})
	}
	if t.Logf("%d proofs of %d locks", proofs, len(all)); proofs == 0 {
		t.Error("no lock has failed")
	}
}

// proof is a defect with the scenario that proves it.
type proof struct {
	results.Defect
	in       runner.Input
	children *pool.Pool
}

func proofsOf(t *testing.T, children *pool.Pool, locks twins) (all []proof) {
	t.Helper()
	lock := kit.Lock(locks.broken)
	plan := gotest.PlanFor(lock, pipeline.BuiltinScenarios(lock.Info())...)
	plan.First, plan.Count, plan.Whole = 1, 1, []string{lock.Name}
	test := pipeline.Test{Plan: plan, Sizes: pipeline.Sizes{InStages: locks.inStages}, Options: runner.Options{Pool: children}}
	r, err := test.Run(t.Context())
	must(t, err)
	for _, d := range r.Defects {
		if d.Fails && len(d.Proof.Outline) > 0 {
			words := strings.Fields(d.Proof.Replay)
			sc, source, err := scenarios.Read(words[slices.Index(words, "-scenario")+1])
			must(t, err)
			all = append(all, proof{d, runner.Input{Scenario: sc, Source: source}, children})
		}
	}
	return all
}

func (p proof) replay(t *testing.T, lock string, in runner.Input, dir string) results.Strategy {
	t.Helper()
	plan := gotest.PlanFor(kit.Lock(lock), in)
	plan.First, plan.Count, plan.Replay, plan.KeepRests = p.Proof.Seed, 1, true, p.Proof.Rested
	r, err := verdicttest.Decide(runner.Run(t.Context(), plan, runner.Options{Pool: p.children, Dir: dir}))
	must(t, err)
	return r.Scenarios[0].Strategies[0]
}

func (p proof) steps() string { return strings.Join(p.Proof.Steps, "\n") }

// The test reads the steps as a user does, so that it shares no field with the judge.
var (
	showsWrongData  = regexp.MustCompile(`damage: .*(sold, stock down|changed it to)`)
	showsTwoHolders = regexp.MustCompile(`damage: .*together`)
)

func (p proof) checkDamage(t *testing.T, sound string) {
	t.Helper()
	wrongData, twoHolders := showsWrongData.MatchString(p.steps()), showsTwoHolders.MatchString(p.steps())
	if !wrongData && !twoHolders {
		return
	}
	// The events decide, because a scenario may not judge these properties.
	inside, sales := map[string]bool{}, int64(0)
	for _, e := range p.events(t, sound) {
		losesSale := e.Kind == history.Wrote && e.Version < sales
		joinsHolder := e.Kind == history.Entered && len(inside) > 0
		if wrongData && losesSale || twoHolders && joinsHolder {
			t.Errorf("%s %v in %s: the sound lock has this damage too:\n%s", p.Name, verdict.CauseNames(p.Proof), p.in.Scenario.Name, p.steps())
			return
		}
		switch e.Kind {
		case history.Wrote:
			sales++
		case history.Entered:
			inside[e.Client] = true
		case history.Left, history.Crashed:
			delete(inside, e.Client)
		}
	}
}

// events returns the history of the proof's run with a lock.
func (p proof) events(t *testing.T, lock string) []history.Event {
	t.Helper()
	dir := t.TempDir()
	run, err := evidence.Read(dir, p.replay(t, lock, p.in, dir))
	must(t, err)
	return run.Events
}

func (p proof) checkFault(t *testing.T) {
	t.Helper()
	if len(p.in.Scenario.Faults) == 0 {
		return
	}
	fired := slices.DeleteFunc(p.events(t, p.Strategy), func(e history.Event) bool { return e.Kind != history.Fired })
	faults := slices.DeleteFunc(slices.Clone(fired), isException)
	if len(faults) == 0 || slices.ContainsFunc(faults, p.shows) {
		return
	}
	faultFree := p.withOnly(t, slices.DeleteFunc(fired, func(e history.Event) bool { return !isException(e) }))
	isSame := func(x results.Explanation) bool {
		return x.Property == p.Proof.Property && slices.Contains(verdict.CauseNames(x), p.Name)
	}
	if !slices.ContainsFunc(p.replay(t, p.Strategy, faultFree, "").Explained, isSame) {
		t.Errorf("%s in %s needs a fault, but no step shows one:\n%s", p.Name, p.in.Scenario.Name, p.steps())
	}
}

// withOnly returns the proof's scenario with only the faults behind some events.
func (p proof) withOnly(t *testing.T, fired []history.Event) runner.Input {
	t.Helper()
	in, err := runner.Changes{NoFaults: true}.Apply(p.in)
	must(t, err)
	sc, err := scenarios.Changed(in.Scenario, func(s *scenarios.Scenario) {
		s.FitToLock = in.Scenario.FitToLock
		s.Faults = slices.DeleteFunc(slices.Clone(p.in.Scenario.Faults), func(f chaos.Plan) bool {
			return !slices.ContainsFunc(fired, func(e history.Event) bool { return e.Fault == f.ID })
		})
	})
	must(t, err)
	sc.File, sc.Origin, sc.Library = in.Scenario.File, in.Scenario.Origin, in.Scenario.Library
	in.Scenario, in.Source = sc, []byte(scenarios.Format(sc))
	return in
}

// isException is true of the faults that only set a scenario's timing: one that does nothing, and a hang before the
// client has begun. The times of the steps show them.
func isException(fired history.Event) bool {
	name := history.FaultName(fired.Fault)
	return name == "noop" || name == "hang" && fired.At < 1e6
}

// shows reports whether a step has a fault, or the event that is its whole effect.
func (p proof) shows(fired history.Event) bool {
	effects := map[string]string{"crash": fired.Client + "( |.* and )dies", "delete": "a third party removes"}
	if effect := effects[history.FaultName(fired.Fault)]; effect != "" && regexp.MustCompile(effect).MatchString(p.steps()) {
		return true
	}
	return fired.Text != "" && strings.Contains(p.steps(), strings.TrimPrefix(fired.Text, fired.Client+" "))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
