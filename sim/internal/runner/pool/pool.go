// Package pool runs seeds in child processes.
//
// A child is this program, started again. It exchanges JSON Lines with its parent over stdin
// and stdout, and exits when stdin closes. If a lock panics, exits, spins or stops virtual
// time, one seed gets a finding with a stack, and the next seed gets a new child.
package pool

import (
	"cmp"
	"context"
	"errors"
	"os/exec"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// Options configure the children. The zero value of each field selects its default.
type Options struct {
	Procs   int                       // children that are busy at once; default GOMAXPROCS
	Start   func() (*exec.Cmd, error) // returns a command that calls [Child] or [ChildIn]; default: this program
	Stall   time.Duration             // CPU or idle time allowed while virtual time stands still; default 10 s
	Silence time.Duration             // real time without a reply after which a child is killed; default 30 s
	Recycle int                       // seeds after which a child is replaced; default 2000
	MaxWork time.Duration             // if set, it replaces that of each strategy
	// Stateless promises that no lock keeps state between runs, so no failure needs a new process.
	Stateless bool
	// Isolated promises that the locks run outside of the child's own memory, so a probe needs no new process either.
	Isolated bool
	// ExtraMemory raises the memory limit of each child, in bytes.
	ExtraMemory int64
	// Reason, if set, is that of each run that has no other.
	Reason engine.Reason
	// Warn, if set, gets each child's warnings about real servers; see [Warnings].
	Warn func(string)
	// Logs are the paths of the logs that the set-up of a Go test has opened.
	Logs []string
	// Children, if set, is shared with other pools. The caller must end them.
	Children *Children
}

// Pool starts children on demand and keeps the idle ones, because a new child costs as much
// as several runs. It is safe for concurrent use: calls beyond Options.Procs wait their turn.
type Pool struct {
	opt   Options
	cores chan int // a running order takes a number, from 0 to Procs-1
	mu    sync.Mutex
	idle  []*process
	locks map[string]*lockState // by strategy
	cost  Cost

	children *Children
}

// New returns an empty pool. The caller must close it.
func New(o Options) *Pool {
	o.Procs = cmp.Or(o.Procs, runtime.GOMAXPROCS(0))
	o.Stall = cmp.Or(o.Stall, 10*time.Second)
	o.Silence = cmp.Or(o.Silence, 30*time.Second)
	o.Recycle = cmp.Or(o.Recycle, 2000)
	if o.Start == nil {
		o.Start = thisProgram
	}
	if o.Warn == nil {
		o.Warn = func(string) {}
	}
	p := &Pool{opt: o, cores: make(chan int, o.Procs), locks: map[string]*lockState{}, children: cmp.Or(o.Children, new(Children))}
	for n := range o.Procs {
		p.cores <- n
	}
	return p
}

// Procs returns the number of orders that can run at once.
func (p *Pool) Procs() int { return p.opt.Procs }

// Close ends the work of the idle children.
func (p *Pool) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.opt.Children == nil {
		p.children.End()
	}
	for _, c := range p.idle {
		if p.children.use(c) {
			p.children.retire(c)
		}
	}
	p.idle = nil
	p.cost.log()
}

// Do runs the seeds of an order, in as many children as it takes. It passes each outcome to
// yield, until yield returns false. An error is a fault of the harness or the end of ctx,
// never a fault of the lock.
func (p *Pool) Do(ctx context.Context, o Order, yield func(*Outcome) bool) error {
	done, err := p.begin(ctx, &o)
	if err != nil {
		return err
	}
	defer done()
	var failed error
	err = p.do(ctx, o, func(got *Outcome) bool {
		if got = blameDeath(o, got); CanRepeat(&got.Run) && (got.Dead || !o.KeepRests) {
			got, failed = p.repeat(ctx, o, &got.Run)
		}
		return failed == nil && yield(got)
	})
	return cmp.Or(failed, err)
}

// begin waits for a core, which done frees, and gives the order the result of its lock's probe.
func (p *Pool) begin(ctx context.Context, o *Order) (done func(), err error) {
	select {
	case o.core = <-p.cores:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	done = func() { p.cores <- o.core }
	p.children.makeRoom()
	if o.Traits, err = p.Traits(ctx, o.Strategy); err != nil {
		done()
		return nil, err
	}
	o.Unfit, o.MaxWork = p.lock(o.Strategy).unfit, p.opt.MaxWork
	o.Reason = cmp.Or(o.Reason, p.opt.Reason)
	return done, nil
}

// do is [Pool.Do] without the repeats of runs with rests.
func (p *Pool) do(ctx context.Context, o Order, yield func(*Outcome) bool) (err error) {
	lock := p.lock(o.Strategy)
	var c *process
	for retried := false; o.Count > 0; {
		if c == nil {
			if c, err = p.take(ctx, o.Strategy, lock.stateful.Load()); err != nil {
				return err
			}
			p.pin(c, o)
			c.send(request{Seeds: &o})
		}
		used := c.seeds > 0
		got, err := c.outcome(ctx, o)
		if err == nil {
			got, err = p.confirm(ctx, o, got, used)
		}
		if err != nil {
			p.children.retire(c)
			return err
		}
		if got.Dead || got.Tainted || lock.stateful.Load() {
			p.children.retire(c)
			c = nil
		}
		if got.Outside && !retried {
			retried = true
			p.count(extraRun(engine.ForKilledChild))
			continue
		}
		o.acceptHistory(got)
		p.count(got.Cost)
		o.First, o.Count, retried = o.First+1, o.Count-1, false
		if !yield(got) {
			break
		}
	}
	switch {
	case c == nil:
	case o.Count > 0, c.seeds >= p.opt.Recycle:
		p.children.retire(c)
	default:
		p.keep(c)
	}
	return nil
}

// pin keeps a child on its order's core if it takes turns with an interpreter, which follows it there. A turn
// costs several times as much across two cores. A pool that leaves cores free may not be alone on the machine.
func (p *Pool) pin(c *process, o Order) {
	if history.LanguageOf(o.Strategy) != "" && p.opt.Procs == runtime.NumCPU() {
		proc.Pin(c.child.Pid(), o.core)
	}
}

// take returns an idle child for a lock, or starts one. A fresh child has played no run.
func (p *Pool) take(ctx context.Context, lock string, fresh bool) (c *process, err error) {
	needed := confinementOf(lock)
	if !fresh {
		c = p.takeIdle(needed)
	}
	if c == nil {
		if c, err = p.start(ctx); errors.Is(err, errKilled) {
			c, err = p.start(ctx)
		}
	}
	if err == nil {
		c.confinement = cmp.Or(c.confinement, needed)
	}
	return c, err
}

func (p *Pool) takeIdle(confinement string) *process {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := len(p.idle) - 1; i >= 0; i-- {
		c := p.idle[i]
		if confinement != "" && cmp.Or(c.confinement, confinement) != confinement {
			continue
		}
		if p.idle = slices.Delete(p.idle, i, i+1); p.children.use(c) {
			return c
		}
	}
	return nil
}

// keep makes a child idle.
func (p *Pool) keep(c *process) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.children.release(c)
	p.idle = append(p.idle, c)
}

// start starts a child and waits for its first reply.
func (p *Pool) start(ctx context.Context) (*process, error) {
	var c *process
	reaper, err := p.children.add()
	if err == nil {
		c, err = start(ctx, p.opt, reaper)
	}
	if err == nil {
		err = c.greet(ctx)
	}
	if err != nil {
		p.children.retire(c)
		return nil, err
	}
	return c, nil
}

// Run is [Pool.Do] for one trial of a search.
func (p *Pool) Run(ctx context.Context, t Trial) (r TrialResult, err error) {
	o := Order{
		Scenario: Definition{Name: "trial", File: "trial.yaml", Source: t.Source},
		Strategy: t.Strategy, First: t.Seed, Count: 1, Watch: t.Watch, Optional: t.Optional,
	}
	err = p.Do(ctx, o, func(got *Outcome) bool {
		r = got.Trial()
		return true
	})
	return r, err
}

// Trial is one run of a generated scenario.
type Trial struct {
	Source   []byte // the scenario's YAML
	Strategy string
	Seed     uint64
	Watch    bool     // report the behaviour
	Optional []string // ids of faults that need not fire
}

// TrialResult is what one run showed. The shards of a search store it.
type TrialResult struct {
	// Breaches has a sentence for each breached property and each class of misbehaviour.
	Breaches  map[string]string `json:"breaches,omitempty"`
	Unknown   string            `json:"unknown,omitempty"`   // why the run is too little evidence; its breaches still count
	Doubt     string            `json:"doubt,omitempty"`     // Unknown without details, unless the events alone are the reason
	Sections  int               `json:"sections,omitempty"`  // critical sections that were entered
	Fenced    bool              `json:"fenced,omitempty"`    // the lock gave fencing tokens
	Lacking   bool              `json:"lacking,omitempty"`   // the lock cannot do what the clients do
	Stalled   bool              `json:"stalled,omitempty"`   // the run cost the whole of Options.Stall
	Refused   bool              `json:"refused,omitempty"`   // a guard kept it from a real server or file
	Behaviour *Behaviour        `json:"behaviour,omitempty"` // if Watch; nil if the child died
	// Violations has one of each signature, with only its property, its text and the names of its causes.
	Violations []check.Violation `json:"violations,omitempty"`
}

// Trial reduces the outcome to the facts that a search needs.
func (o *Outcome) Trial() TrialResult {
	r := TrialResult{Unknown: o.Unknown, Breaches: map[string]string{}, Behaviour: o.Behaviour, Fenced: o.Fenced > 0, Lacking: o.Unsupported > 0}
	r.Stalled, r.Refused = o.Stalled(), o.MetGuard()
	for _, v := range o.Violations() {
		brief := check.Violation{Property: v.Property, Text: v.Text}
		for _, why := range v.Causes {
			brief.Causes = append(brief.Causes, check.Attribution{Name: why.Name, Suspected: why.Suspected, Follows: why.Follows})
		}
		r.Violations = append(r.Violations, brief)
	}
	if r.Lacking && r.Unknown == "" {
		r.Unknown = "the lock cannot do what the clients do"
	}
	if o.Virtual == 0 && r.Unknown == "" { // the scenario was not played
		r.Unknown = o.Story.NotApplicable
	}
	r.Sections = o.Sections
	if i := slices.IndexFunc(o.Findings, func(f check.Finding) bool { return check.OfSurroundings(f.Class) }); i >= 0 {
		r.Doubt = check.Doubt(o.Findings[i].Class)
	} else if o.Dead || o.Unknown == "" {
		r.Doubt = r.Unknown
	}
	for property, b := range o.Breaches {
		r.Breaches[property] = b.First.Text
	}
	for _, f := range o.Findings {
		if !check.OfSurroundings(f.Class) && r.Breaches[f.Class] == "" {
			r.Breaches[f.Class] = f.Detail
		}
	}
	return r
}
