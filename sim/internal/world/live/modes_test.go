package live_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live"
)

// faultKind is a fault with a value for its first word, such as a toxic's type.
type faultKind struct {
	spec *chaos.Spec
	word string
}

func (k faultKind) String() string { return strings.TrimSpace(k.spec.Name + " " + k.word) }

// onlyVirtual lists the kinds of fault that live mode lacks.
var onlyVirtual = []string{"block", "cancel", "client-clock", "replica-stall", "message half-open"}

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
