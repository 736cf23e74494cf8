// Package probe finds out what kind of lock it is given, before any scenario runs. The engine fits the scenarios
// to these traits, and the judge names causes by them. A new trait is one entry in steps.go.
package probe

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// probeWait is how long the rival of the first holder waits.
const probeWait = 2 * time.Second

// Run makes a few short runs of a lock, and returns what they show. It returns nil if the
// lock lets nobody in, and gives no reason. The runs are not judged.
func Run(s strategy.Strategy, play func(engine.Job) engine.Outcome) *history.Traits {
	return RunInSteps(s, play, func(history.Traits) {})
}

// RunInSteps is [Run] for a lock that may end its process. Before each late run, it
// passes on the traits that hold if it never returns.
func RunInSteps(s strategy.Strategy, play func(engine.Job) engine.Outcome, soFar func(history.Traits)) *history.Traits {
	var crossSlot []string // any run may show it
	noting := func(j engine.Job) engine.Outcome {
		out := play(j)
		if crossSlot == nil {
			crossSlot = out.Survey.CrossSlot
		}
		return out
	}
	t := takeSteps(s, noting, func(t history.Traits) {
		t.CrossSlot = crossSlot
		soFar(t)
	})
	if t != nil {
		t.CrossSlot = crossSlot
	}
	return t
}

func takeSteps(s strategy.Strategy, play func(engine.Job) engine.Outcome, soFar func(history.Traits)) *history.Traits {
	p := prober{strategy: s, play: play, soFar: soFar, lease: history.ProbeLease}
	f := p.watchFirstHold()
	if f.calm.entered == 0 && !f.calm.live { // a client may insist on a Cluster
		atSeed := p
		atSeed.clusterSeed = true
		if other := atSeed.watchFirstHold(); other.calm.entered > 0 {
			p, f = atSeed, other
		}
	}
	if f.calm.entered == 0 {
		return p.barred(f.calm)
	}
	if p.sharesClient(f.calm.run) {
		return &history.Traits{SharedClient: true, Details: history.Details{ClusterSeed: p.clusterSeed}}
	}
	for _, step := range steps {
		if f.calm.live && !step.alsoLive || step.when != nil && !step.when(f) {
			continue
		}
		if step.mayDie {
			soFar(*f.Traits)
		}
		step.do(f)
	}
	return f.Traits
}

// watchFirstHold makes the run that the steps begin with. It gives a slow acquire more time.
func (p prober) watchFirstHold() *findings {
	f := &findings{prober: p, Traits: &history.Traits{Details: history.Details{ClusterSeed: p.clusterSeed}}, calm: p.watchRivals()}
	timesOut := func(e history.Event) bool { return e.Kind == history.Refused && e.HasEndedContext() }
	if f.calm.entered == 0 && !f.calm.live && slices.ContainsFunc(f.calm.run.Events, timesOut) {
		f.acquireTime = p.watch(longEnough/3, "clients: 1\nwait: 30s\nclient: {attempts: 1}").entered
	}
	if i := slices.IndexFunc(f.calm.run.Events, isGrant); i >= 0 && !f.calm.live && f.calm.entered-time.Duration(f.calm.run.Events[i].At) > probeWait {
		f.acquireTime = f.calm.entered // its steps before the work ignore the deadline, and would outlast the short runs
	}
	if f.acquireTime > 0 {
		f.calm = f.watchRivals()
	}
	return f
}
