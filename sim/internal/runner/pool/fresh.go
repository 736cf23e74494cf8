package pool

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// lockState is what a pool has learned of one lock.
type lockState struct {
	// stateful means that a run has changed the outcome of a later one in the same process, as
	// through a package variable. Each run then gets a new process.
	stateful atomic.Bool

	mu        sync.Mutex
	probed    bool
	traits    *history.Traits
	unfit     *engine.Unfit        // nil if virtual time can judge it
	confirmed map[[2]string]uint64 // by scenario and failure: the smallest seed that a new process has shown it with
}

func (p *Pool) lock(name string) *lockState {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.locks[name] == nil {
		p.locks[name] = &lockState{confirmed: map[[2]string]uint64{}, traits: TestHooks.Traits, probed: TestHooks.Traits != nil}
	}
	return p.locks[name]
}

// Traits probes a lock once. The result is nil if the lock does not survive its first runs, or if
// no run can judge it, as when its clients share state.
func (p *Pool) Traits(ctx context.Context, name string) (*history.Traits, error) {
	l := p.lock(name)
	l.mu.Lock()
	defer l.mu.Unlock()
	for try := 0; !l.probed; try++ {
		got, err := p.probe(ctx, probeRequest{Strategy: name, Question: askTraits})
		if err != nil {
			return nil, err
		}
		p.count(got.Cost)
		if l.traits = got.Traits; mayShareState(name, got) {
			if got, err = p.probe(ctx, probeRequest{Strategy: name, Question: askSharing, Traits: l.traits}); err != nil {
				return nil, err
			}
			p.count(got.Cost)
		}
		if i := slices.IndexFunc(got.Findings, isRefusal); i >= 0 { // the runs may never repeat what the probe has tried
			got.Unfit = &engine.Unfit{Reason: got.Findings[i].Detail, Code: check.OutsideBubble}
		}
		if l.unfit = got.Unfit; l.unfit != nil {
			l.traits = nil
		}
		l.probed = !got.Outside || try > 0
	}
	return l.traits, nil
}

func isOwnGo(lock string) bool { return !lockinfo.IsBuiltin(lock) && !lockinfo.IsPath(lock) }

// confinementOf names what a child must be able to do for a lock, or returns "" if any child can run it. A child that
// guards Go code can never allow other files, nor start an interpreter.
func confinementOf(lock string) string {
	switch {
	case history.LanguageOf(lock) != "":
		return "none"
	case isOwnGo(lock):
		registered, _ := strategy.Lookup(lock) // that of a Go test is not, and has its own pool
		return fmt.Sprintf("%q", registered.AllowFiles)
	}
	return ""
}

// mayShareState reports whether a lock is the user's Go code, and its probe has met no other obstacle.
func mayShareState(lock string, probe *Outcome) bool {
	return isOwnGo(lock) && !probe.Dead && (probe.Traits == nil || !probe.Traits.SharedClient)
}

func (p *Pool) probe(ctx context.Context, r probeRequest) (*Outcome, error) {
	return p.once(ctx, request{Probe: &r}, Order{Strategy: r.Strategy, First: probeSeed})
}

// runInFreshChild runs the seed o.First again.
func (p *Pool) runInFreshChild(ctx context.Context, o Order) (*Outcome, error) {
	o.Count = 1
	p.count(extraRun(engine.ForFreshChild))
	return p.once(ctx, request{Seeds: &o}, o)
}

// once sends a request that has one outcome, for the lock and the seed of o. A lock that may keep state gets a new process.
func (p *Pool) once(ctx context.Context, r request, o Order) (*Outcome, error) {
	stateless := p.opt.Isolated || lockinfo.IsBuiltin(o.Strategy)
	c, err := p.take(ctx, o.Strategy, !stateless)
	if err != nil {
		return nil, err
	}
	p.pin(c, o)
	c.send(r)
	got, err := c.outcome(ctx, o)
	if err != nil || got.Dead || !stateless && !isReusable(r, got) {
		p.children.retire(c)
		return got, err
	}
	p.keep(c)
	return got, nil
}

// isReusable reports whether the child of an adapter's probe may play its runs, which saves the start of an interpreter.
// Its clients have ended, as after any run. Java's also share libraries, which a complete probe has checked for state.
func isReusable(r request, probe *Outcome) bool {
	isClean := probe.Traits != nil && probe.Unfit == nil && !probe.Tainted
	return r.Probe != nil && history.LanguageOf(r.Probe.Strategy) != "" && isClean && !TestHooks.EndAfterProbe
}

// confirm makes sure that a failure also shows in a new process, as it must for the user who
// replays it. used says that got comes from a process with earlier runs. If those runs caused the
// failure, confirm returns the outcome of the new process.
func (p *Pool) confirm(ctx context.Context, o Order, got *Outcome, used bool) (*Outcome, error) {
	l, failures := p.lock(o.Strategy), got.failures()
	stateless := p.opt.Stateless || lockinfo.IsBuiltin(o.Strategy) || lockinfo.IsPath(o.Strategy)
	if stateless || got.Outside || l.knows(o, got, failures) {
		return got, nil
	}
	if used {
		fresh, err := p.runInFreshChild(ctx, o)
		if err != nil {
			return nil, err
		}
		if !slices.Equal(fresh.failures(), failures) {
			// A lock that draws unseeded numbers differs in any process. Its failure is real.
			again, err := p.runInFreshChild(ctx, o)
			if err != nil {
				return nil, err
			}
			if !fresh.Outside && again.Counters == fresh.Counters {
				l.stateful.Store(true)
				return fresh, nil
			}
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, f := range failures {
		key := [2]string{o.group(got), f}
		l.confirmed[key] = min(o.First, cmp.Or(l.confirmed[key], o.First))
	}
	return got, nil
}

// group names the runs whose failures are confirmed once. A sweep and a search have thousands of scenarios, and a
// report shows only one run of what the lock accepts.
func (o Order) group(got *Outcome) string {
	switch {
	case o.Sweep:
		return sweep.Prefix
	case o.Hold, got.IsAccepted:
		return ""
	}
	return o.Scenario.Name
}

// knows reports whether each failure is confirmed with this seed or a smaller one. Reports show
// the smallest.
func (l *lockState) knows(o Order, got *Outcome, failures []string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !slices.ContainsFunc(failures, func(f string) bool {
		seed := l.confirmed[[2]string{o.group(got), f}]
		return seed == 0 || seed > o.First && o.group(got) != ""
	})
}

// failures lists all that can fail the lock in this run, sorted.
func (o *Outcome) failures() (all []string) {
	for _, v := range o.Violations() {
		if verdict.Fails(verdict.Rule(v, verdict.Terms{})) {
			all = append(all, v.Signature())
		}
	}
	if o.Unknown != "" && !o.Dead {
		all = append(all, lockinfo.Unknown)
	}
	slices.Sort(all)
	return all
}
