package shim

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// processes has the running process of each [host.Process].
var processes sync.Map

// process is a simulated client in an interpreter. One goroutine runs its steps. That goroutine acts only
// in instants that belong to the process, because no seed orders the events of one instant.
type process struct {
	host  host.Process
	now   func() time.Time // Env.Now
	link  *link
	began time.Time

	dispensable []string // see [description]
	sentinel    sentinelOptions

	running context.Context // its cause is the error of each call after the end
	end     context.CancelCauseFunc
	posted  chan struct{}

	mu          sync.Mutex
	inputs      []input
	locks       int      // so far
	servers     []dialer // by port, from firstPort
	elapsed     time.Duration
	wall        time.Time
	lastRefusal *refusal // may be nil

	// Only the goroutine of the steps uses the rest.
	requests []*request // by their number, from 1
	conns    map[int]*conn
	sites    map[string]*stack.Site
	lost     map[int]*loss // by lock
	stopped  time.Duration // how long its clocks have stood still; only the steps of a dry run take time

	justRefused *refusal // in the current step; may be nil
	justDenied  string   // why that step was kept from a real file, or ""
}

// input waits for the next step.
type input struct {
	wire.Input
	at      time.Time
	request *request // for wire.InCall and wire.InCancel
	refusal *refusal // for wire.InEnd
}

// loss is the signal with which a lock stops its holder.
type loss struct {
	signal chan struct{}
	cause  error // set before the signal; may be nil
}

type dialer struct {
	key  any // its Redis client
	dial func(ctx context.Context, network, address string) (net.Conn, error)
}

// request is one call of a lock's method.
type request struct {
	caller host.Call
	number int // 0 until it is sent; guarded by the process's mutex
	result chan result
	loads  bool // it loads the adapter or builds a lock

	// Only the goroutine of the steps changes these.
	refusals []refusal
	files    []wire.Output
	again    *string // the stack of the first wire.OutAgain, or nil
}

type result struct {
	wire.Output
	lost     *loss
	refusals []refusal
	files    []wire.Output // of the kind wire.OutFile
	again    *string
}

// processOf returns the process of the client that gets the settings. It starts that process if necessary.
func processOf(in *interpreter, e strategy.Env, d *description) (*process, error) {
	if p, known := processes.Load(e.Host); known {
		return p.(*process), nil
	}
	if d.Denied != "" {
		return nil, host.AbandonedError{Reason: d.Denied, IsDenial: true}
	}
	m := machineOf(e)
	l, err := in.newProcess(m)
	if err != nil {
		return nil, host.AbandonedError{Reason: err.Error()}
	}
	p := &process{
		host: e.Host, now: e.Now, link: l, began: time.Now(), posted: make(chan struct{}, 1), dispensable: d.Dispensable,
		sentinel: d.Options.Sentinel,
		conns:    map[int]*conn{}, sites: map[string]*stack.Site{}, lost: map[int]*loss{},
	}
	p.running, p.end = context.WithCancelCause(context.Background())
	processes.Store(e.Host, p)
	p.post(wire.Input{Do: wire.InStart, Machine: &m, Seed: uint32(e.Jitter() * (1 << 32))})
	go p.run()
	return p, nil
}

// post queues an input for the next step.
func (p *process) post(in wire.Input) { p.queue(input{Input: in}) }

func (p *process) queue(in input) {
	p.mu.Lock()
	defer p.mu.Unlock()
	in.at = time.Now()
	p.inputs = append(p.inputs, in)
	p.wake()
}

func (p *process) wake() {
	select {
	case p.posted <- struct{}{}:
	default:
	}
}

// take returns the inputs from before this instant, in an order that does not depend on Go's scheduler.
func (p *process) take() []input {
	p.mu.Lock()
	defer p.mu.Unlock()
	slices.SortStableFunc(p.inputs, func(a, b input) int { return cmp.Or(a.at.Compare(b.at), a.ID-b.ID) })
	due := p.inputs
	p.inputs = nil
	if i := slices.IndexFunc(due, func(in input) bool { return !in.at.Before(time.Now()) }); i >= 0 {
		due, p.inputs = due[:i], slices.Clone(due[i:])
		p.wake()
	}
	for i, in := range due {
		if in.Do == wire.InCall {
			p.requests = append(p.requests, in.request)
			in.request.number = len(p.requests)
		}
		if in.request != nil {
			due[i].Call = in.request.number
		}
	}
	return due
}

func (p *process) run() {
	defer p.finish()
	timer, next := time.NewTimer(time.Hour), time.Duration(0)
	defer timer.Stop()
	var block <-chan struct{} // of which the shim knows; see [host.Process.LoopBlock]
	for p.running.Err() == nil {
		if timer.Stop(); next > 0 {
			timer.Reset(next - p.age())
		}
		select {
		case <-p.posted:
		case <-timer.C:
			p.host.Rest(p.posted)
		case <-block:
		case <-p.host.Ended():
		}
		if !p.host.Await() {
			return
		}
		due, wasBlocked := p.take(), block != nil
		if block = p.host.LoopBlock(); (block != nil) != wasBlocked { // it comes first, so that it holds up the others
			due = slices.Insert(due, 0, input{Input: wire.Input{Do: wire.InBlock, Ended: wasBlocked}})
		}
		if len(due) > 0 || next > 0 && next <= p.age() {
			next = p.step(due)
		}
	}
}

// age is the time since the process began.
func (p *process) age() time.Duration { return time.Since(p.began) - p.stopped }

func (p *process) finish() {
	p.end(errEnded)
	processes.Delete(p.host)
	p.link.end()
	for _, c := range p.conns {
		c.close()
	}
}

// step runs the process until all of it waits. It returns the time of its next timer, or 0.
func (p *process) step(due []input) time.Duration {
	offset, isSkewed := p.host.ClockOffset()
	began := time.Now()
	wall := began.Add(offset - p.stopped)
	s := wire.Step{Now: p.age(), Wall: wall.UnixMicro(), ExactWall: wall, Skewed: isSkewed}
	p.mu.Lock()
	p.elapsed, p.wall = s.Now, wall
	p.mu.Unlock()
	p.justRefused = nil
	for _, in := range due {
		s.In, p.justRefused = append(s.In, in.Input), cmp.Or(in.refusal, p.justRefused)
	}
	a, err := p.link.run(s, p.allowsFile)
	p.stopped += time.Since(began)
	p.endIfDenied()
	if err != nil && p.running.Err() == nil {
		p.abandon(fmt.Sprintf("%s failed: %v", p.link.in.language.name, err))
	}
	if a.ReadWall {
		p.now() // records the reading
	}
	for _, out := range a.Out {
		if p.running.Err() != nil {
			break
		}
		if wakesOthers := p.apply(out); wakesOthers && !p.host.Await() {
			p.end(errEnded)
		}
	}
	return a.Next
}

// apply carries out what the process did. It reports whether that lets another goroutine run.
func (p *process) apply(out wire.Output) (wakesOthers bool) {
	out = p.withExit(out)
	if out.Do == wire.OutReturn || out.Do == wire.OutDied {
		if r := p.refusalBehind(out); r != nil {
			p.abandon(r.blame(out.Error, out.Stack))
			return false
		}
	}
	p.reportAssertion(out)
	switch out.Do {
	case wire.OutDial:
		p.dial(out)
		return true
	case wire.OutWrite:
		p.write(out)
	case wire.OutClose:
		p.closeConn(out.ID)
	case wire.OutIssue:
		p.as(out)(func() {})
	case wire.OutEnded:
		p.as(out)(func() {
			p.host.ContextEnded(endedContext{context.Background(), out}, time.Now().Add(-out.Took), out.Words)
		})
	case wire.OutRefused:
		p.refuse(out)
	case wire.OutFile:
		if r := p.request(out.Call); r != nil {
			r.files = append(r.files, out)
		}
	case wire.OutAgain:
		if r := p.request(out.Call); r != nil && r.again == nil {
			r.again = new(out.Stack)
		}
	case wire.OutReturn:
		if r := p.request(out.Call); r != nil {
			r.result <- result{out, p.nextLoss(out.ID), slices.Clone(r.refusals), slices.Clone(r.files), r.again}
		}
		return true
	case wire.OutLost:
		lost := p.nextLoss(out.ID)
		lost.cause = errorOf(out)
		close(lost.signal)
		delete(p.lost, out.ID)
		return true
	case wire.OutRaised:
		p.host.Raised(out.Error, stack.ParseSite(out.Stack), out.Uncaught)
	case wire.OutDied:
		p.die(out)
	case wire.OutUnknown:
		p.abandon(placed(limits.Cut(out.Error, limits.Message), out.Stack))
	}
	return false
}

// reportAssertion passes on a failed assertion that no code has handled.
func (p *process) reportAssertion(out wire.Output) {
	switch r := p.request(out.Call); {
	case !out.Assertion:
	case out.Uncaught:
		p.host.AssertionFailed(nil, out.Error, stack.ParseSite(out.Stack))
	case out.Do == wire.OutReturn && r != nil:
		p.host.AssertionFailed(r.caller, out.Error, stack.ParseSite(out.Stack))
	}
}

func (p *process) nextLoss(lock int) *loss {
	if p.lost[lock] == nil {
		p.lost[lock] = &loss{signal: make(chan struct{})}
	}
	return p.lost[lock]
}

func (p *process) request(number int) *request {
	if number < 1 || number > len(p.requests) {
		return nil
	}
	return p.requests[number-1]
}

// as returns the function that runs code on behalf of an output's call and line.
func (p *process) as(out wire.Output) func(func()) {
	var caller host.Call
	if r := p.request(out.Call); r != nil {
		caller = r.caller
	}
	site := p.sites[out.Stack]
	if site == nil && out.Stack != "" {
		parse := stack.ParseSite
		if p.isGo() {
			parse = stack.ParseSender
		}
		site = parse(out.Stack)
		p.sites[out.Stack] = site
	}
	return func(f func()) { p.host.As(caller, site, f) }
}

func (p *process) abandon(reason string) { p.abandonFor(host.AbandonedError{Reason: reason}) }

func (p *process) abandonFor(why host.AbandonedError) {
	p.host.Abandon(why)
	p.end(why)
}

// locate returns the stack of a running call. It lets none of the lock's code run.
func (p *process) locate(lock int, r *request) string {
	p.mu.Lock()
	s := wire.Step{Now: p.elapsed, Wall: p.wall.UnixMicro(), ExactWall: p.wall, In: []wire.Input{{Do: wire.InLocate, ID: lock, Call: r.number}}}
	p.mu.Unlock()
	if p.running.Err() != nil {
		return ""
	}
	if a, err := p.link.run(s, allowsNoFile); err == nil && len(a.Out) == 1 && a.Out[0].Do == wire.OutLocated {
		return a.Out[0].Stack
	}
	return ""
}

// placed puts the line at which a stack stands before a text.
func placed(text, frames string) string {
	place := stack.ParseSite(frames).Place("")
	if place.CalledFrom != "" {
		text += " (called from " + place.CalledFrom + ")"
	}
	if place.Line == "" {
		return text
	}
	return place.Line + ": " + text
}
