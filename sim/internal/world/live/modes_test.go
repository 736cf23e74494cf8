package live_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// faultKind is a fault with a value for its first word, such as a toxic's type.
type faultKind struct {
	spec *chaos.Spec
	word string
}

func (k faultKind) String() string { return strings.TrimSpace(k.spec.Name + " " + k.word) }

// onlyVirtual lists the kinds of fault that live mode lacks.
var onlyVirtual = []string{"cancel", "client-clock", "replica-stall", "message half-open"}

// faultKinds lists all kinds of the vocabulary, so a new fault is drawn without a change here.
func faultKinds() (all []faultKind) {
	for _, spec := range chaos.Specs() {
		words := []string{""}
		if len(spec.Params) > 0 && spec.Params[0].Kind == chaos.KindWord {
			words = spec.Params[0].OneOf
		}
		for _, word := range words {
			all = append(all, faultKind{spec, word})
		}
	}
	return all
}

// toxicAttributes has a weak and a strong setting of each toxic.
var toxicAttributes = map[string][]string{
	"latency":    {"{latency: 600, jitter: 200}", "{latency: 12000}"},
	"bandwidth":  {"{rate: 50}", "{rate: 1}"},
	"limit_data": {"{bytes: 5000}", "{bytes: 10}"},
	"reset_peer": {"{timeout: 0}", "{timeout: 2000}"},
	"slicer":     {"{average_size: 40, size_variation: 10, delay: 100}", "{average_size: 4, delay: 2000000}"},
	"slow_close": {"{delay: 1000}", "{delay: 20000}"},
	"timeout":    {"{timeout: 0}", "{timeout: 2000}"},
}

// drawn is a scenario with one fault, and a lock.
type drawn struct {
	lock, fault         string
	params              scenarios.Draft
	work, after, length time.Duration // the length is 0 if the fault has none
}

func (d drawn) scenario() (*scenarios.Scenario, error) {
	params := d.params.With("on", "entered").With("after", d.after)
	if d.length > 0 {
		params = params.With("for", d.length)
	}
	const format = "name: drawn\nsummary: One fault hits the first of two holders.\nclients: 2\nsections: 1\nthink: 0s\nwait: 10m\nwork: %v\nfaults:\n  - %s: %v\n"
	return scenarios.Parse("drawn.yaml", fmt.Appendf(nil, format, d.work, d.fault, params))
}

// drawScenario draws until live mode can run the scenario. It reports false if no draw of that kind can.
func drawScenario(k faultKind, seed uint64) (drawn, bool) {
	rng := rand.New(rand.NewPCG(seed, 3))
	seconds := func(least, most int) time.Duration { return time.Duration(least+rng.IntN(most-least+1)) * time.Second }
	pick := func(all ...string) string { return all[rng.IntN(len(all))] }
	for range 200 {
		d := drawn{lock: pick("token", "watchdog", "guarded", "fenced"), fault: k.spec.Name, work: seconds(15, 70)}
		d.after = seconds(2, int(d.work.Seconds())/2)
		if k.spec.Lasts {
			d.length = seconds(12, 60)
		}
		for i, p := range k.spec.Params {
			switch {
			case i == 0 && k.word != "":
				d.params = d.params.With(p.Name, k.word)
			case p.Kind == chaos.KindAttributes && toxicAttributes[k.word] != nil:
				d.params = d.params.With(p.Name, pick(toxicAttributes[k.word]...))
			case p.Kind == chaos.KindAttributes:
				return d, false
			case !p.Required && rng.IntN(2) == 0:
			case p.Kind == chaos.KindWord:
				d.params = d.params.With(p.Name, pick(p.OneOf...))
			case p.Kind == chaos.KindDuration:
				d.params = d.params.With(p.Name, pick("", "", "-")+seconds(3, 50).String())
			case p.Kind == chaos.KindCommands:
				d.params = d.params.With(p.Name, "[EVALSHA, EVAL]")
			default:
				d.params = d.params.With(p.Name, pick("0.5", "1", "2", "4"))
			}
		}
		if s, err := d.scenario(); err == nil && live.NeedsVirtualTime(d.job(s, seed)) == "" && !failsOneWrite(s.Faults[0].Fault) {
			return d, true
		}
	}
	return drawn{}, false
}

// failsOneWrite reports whether the fault gives one command an error that only writes get. A holder's
// commands are scripts, and the proxy of live mode cannot see whether a script writes.
func failsOneWrite(f chaos.Fault) bool {
	m, isMessage := f.(chaos.Message)
	return isMessage && chaos.Refusal{Error: m.Error}.AtWrites()
}

func (d drawn) job(s *scenarios.Scenario, seed uint64) engine.Job {
	lock, _ := strategy.Lookup(d.lock)
	return engine.Job{Scenario: s, Strategy: lock, Seed: seed}
}

func TestEachFaultOfLiveModeIsDrawn(t *testing.T) {
	for _, k := range faultKinds() {
		if _, isDrawn := drawScenario(k, 1); isDrawn == slices.Contains(onlyVirtual, k.String()) {
			t.Errorf("%v: drawn %t; teach drawScenario its parameters, or correct onlyVirtual", k, isDrawn)
		}
	}
}

// facts lists what a run showed. It leaves out the properties with a time bound, which live mode widens.
func facts(out engine.Outcome) map[string]bool {
	r := out.Report
	all := map[string]bool{"unfired": len(out.Unfired) > 0, "rolled back": r.Aborted > 0, "write refused": r.Rejected > 0}
	for _, p := range check.Properties {
		if !p.Bounded() {
			all[p.Name] = slices.ContainsFunc(r.Violations, func(v check.Violation) bool { return v.Property == p.Name })
		}
	}
	return all
}

// certainFacts returns the facts on which all virtual runs agree. Their times differ by as much as a live run's can.
func certainFacts(t *testing.T, d drawn) map[string]bool {
	t.Helper()
	const jitter = 1500 * time.Millisecond // a stall that live mode tolerates
	var certain map[string]bool
	for i := range 27 {
		near, shift := d, func(digit int) time.Duration { return time.Duration(digit%3-1) * jitter }
		near.work, near.after = d.work+2*shift(i), d.after+shift(i/3) // the entry and the end can both be late
		if d.length > 0 {
			near.length += shift(i / 9)
		}
		s, err := near.scenario()
		if err != nil {
			t.Fatal(err)
		}
		got := facts(virtual.Run(bubble.In(t), d.job(s, uint64(i+1))))
		if certain == nil {
			certain = got
		}
		maps.DeleteFunc(certain, func(name string, happened bool) bool { return got[name] != happened })
	}
	return certain
}

// What happens in each virtual run, or in none, does so in live mode too.
func TestBothModesAgreeOnDrawnScenarios(t *testing.T) {
	testneeds.InCI(t)
	kinds := slices.DeleteFunc(faultKinds(), func(k faultKind) bool { return slices.Contains(onlyVirtual, k.String()) })
	for i := range uint64(testneeds.Size(3, max(100, len(kinds)))) {
		seed := testneeds.FirstSeed() + i
		k := kinds[seed%uint64(len(kinds))]
		d, _ := drawScenario(k, seed)
		compareModes(t, fmt.Sprint(seed, " ", k), d, seed)
	}
}

// Neither the work nor the hang outlasts the lease, but their sum does.
func TestAHangLengthensTheWorkInBothModes(t *testing.T) {
	testneeds.InCI(t)
	for _, length := range []time.Duration{15 * time.Second, 24 * time.Second} { // it ends before the work would, or after
		d := drawn{lock: "token", fault: "hang", work: 24 * time.Second, after: 2 * time.Second, length: length}
		if !certainFacts(t, d)["overlap"] {
			t.Fatalf("a hang of %v does not always give two holders", length)
		}
		compareModes(t, length.String(), d, 1)
	}
}

// compareModes starts a parallel subtest.
func compareModes(t *testing.T, name string, d drawn, seed uint64) {
	t.Helper()
	s, err := d.scenario()
	if err != nil {
		t.Fatal(err)
	}
	want := certainFacts(t, d) // before any live run, which it would disturb
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		out := undisturbed(t, func() engine.Outcome { return runJob(t, d.job(s, seed), live.Options{}) })
		for name, happened := range facts(out) {
			if inVirtualTime, isCertain := want[name]; isCertain && happened != inVirtualTime {
				t.Errorf("%s: %t in live mode, %t in each virtual run of %s (%s) in\n%s", name, happened, inVirtualTime, d.lock, out.Report.Unknown, scenarios.Format(s))
			}
		}
	})
}

func runJob(t *testing.T, j engine.Job, o live.Options) engine.Outcome {
	t.Helper()
	session, err := live.Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := session.Close(); err != nil {
			t.Error(err)
		}
	}()
	out, err := session.Run(t.Context(), j)
	if err != nil {
		t.Fatal(err)
	}
	return out
}
