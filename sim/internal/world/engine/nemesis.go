package engine

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/sim/internal/limit/moment"
)

// Nemesis injects a scenario's faults, at their time or on an event.
type Nemesis struct {
	clock   *Clock
	servers int
	view    View
	clients []string
	threads map[string][]string // the names of each client's threads
	emit    func(history.Event)
	rests   *Rests // may be nil
	moments moments
	point   *moment.Point // of the staged faults; nil if they do not come

	mu     sync.Mutex
	steps  *required.Steps // nil if no fault waits for a step
	armed  []*armedFault
	timers []*time.Timer
	active []*activeFault // in the order of firing
	ended  bool
	// atWork has, by thread, the functions that schedule a fault once the length of its work is drawn.
	atWork map[string][]func(work time.Duration)

	firings atomic.Int64 // injections so far
}

// View returns the world for one injection of a fault that hits a server, counted from 0. firing numbers
// the injection; see [history.Event].
type View func(server, firing int) chaos.World

// activeFault is a fault that has begun and not ended.
type activeFault struct {
	fault  string
	firing int
	target target
	end    func()
	fired  atomic.Bool   // a fault that waits for its victim may end unfired
	until  history.Kind  // another client's event that ends it early; empty afterwards
	plus   time.Duration // how long after that event

	began       time.Duration
	lasts       bool          // it hits each message, and not only some
	endsLate    bool          // see [chaos.Plan.EndsLate]
	blocksUntil time.Duration // no request of its target gets through before then; 0 if that is not sure
}

// target is the victim of a fault. The server is 0 unless the fault aims at one of several.
type target struct {
	client string
	server int // from 1
}

// armedFault is a planned fault with its own generator and its count of events.
type armedFault struct {
	plan     chaos.Plan
	stagger  time.Duration // keeps two faults from sharing an instant
	rng      *rand.Rand    // under the nemesis's mutex
	seen     int
	isStaged bool
}

// NewNemesis arms the faults of a scenario.
func NewNemesis(c *Clock, view View, h history.Header, plans []chaos.Plan, emit func(history.Event)) *Nemesis {
	n := &Nemesis{clock: c, servers: max(h.Servers, 1), view: view, threads: map[string][]string{"": {""}}, emit: emit}
	n.atWork = map[string][]func(time.Duration){}
	for _, t := range h.Clients {
		client := history.Process(t)
		if n.threads[client] == nil {
			n.clients = append(n.clients, client)
		}
		n.threads[client] = append(n.threads[client], t)
	}
	for i, p := range plans {
		if slices.Contains(chaos.Steps(), p.On) {
			n.steps = required.NewSteps(h)
		}
		n.armed = append(n.armed, &armedFault{
			plan: p, stagger: staggerOf(i), rng: Generator(h.Seed, "fault "+p.ID),
		})
	}
	return n
}

// staggerOf returns by how much a scenario's fault of this index comes after its time.
func staggerOf(index int) time.Duration { return time.Duration(2*index+1) * 131 * time.Nanosecond }

// Begin prepares the faults and schedules those that fire at a time. Call it before
// any client begins.
func (n *Nemesis) Begin() {
	for _, f := range n.armed {
		// A fault that cannot be prepared cannot fire, and the history says so.
		if p, needs := f.plan.Fault.(chaos.Preparer); needs {
			for server := range n.servers {
				if err := p.Prepare(n.view(server, 0)); err != nil {
					n.emit(history.Event{Kind: history.Unfired, Fault: f.plan.ID, Detail: err.Error()})
				}
			}
		}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, f := range n.armed {
		if f.plan.At != nil {
			client := f.plan.Client
			if client == "any" {
				client = n.clients[f.rng.IntN(len(n.clients))]
			}
			n.after(Draw(f.rng, *f.plan.At)+f.stagger, n.injection(f, client))
		}
	}
}

// Observe shows an event to the faults that wait for its kind.
func (n *Nemesis) Observe(e *history.Event) {
	n.mu.Lock()
	if n.ended {
		n.mu.Unlock()
		return
	}
	for _, l := range n.active {
		if l.until == e.Kind && (e.Client == "" || history.Process(e.Client) != l.target.client) {
			l.until = ""
			n.after(l.plus, func() { n.finish(l) })
		}
	}
	step := ""
	if n.steps != nil && !e.Kind.Note() {
		step = n.steps.Event(e)
	}
	var now []func()
	for _, f := range n.armed {
		if f.isStaged {
			now = append(now, n.observeStaged(f, e)...)
			continue
		}
		seen := f.seen
		client, hit := f.hit(e, step)
		if counts := f.seen > seen && (f.plan.Every > 0 || f.seen < f.plan.Nth); counts {
			n.rests.Needed()
		}
		if !hit {
			continue
		}
		inject := n.injection(f, client)
		if f.plan.AnyMoment {
			nth := f.seen
			n.atWork[e.Client] = append(n.atWork[e.Client], func(work time.Duration) {
				n.after(n.moments.delay(f.plan.ID, nth, work)+f.stagger, inject)
			})
			continue
		}
		wait := Draw(f.rng, f.plan.After)
		if wait > 0 || !f.plan.Spec.Target {
			// A fault of the server comes between two commands, not during the one
			// that caused the event.
			n.after(wait+f.stagger, inject)
		} else {
			now = append(now, inject)
		}
	}
	n.mu.Unlock()
	for _, inject := range now {
		inject()
	}
}

// beginWork schedules the faults that come at any moment of a thread's work.
func (n *Nemesis) beginWork(thread string, work time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, schedule := range n.atWork[thread] {
		schedule(work)
	}
	delete(n.atWork, thread)
}

// hit reports whether the event makes the fault fire, and on which client.
func (f *armedFault) hit(e *history.Event, step string) (client string, ok bool) {
	kind := e.Kind
	if e.IsAnyCommand() {
		kind = history.Command
	}
	if f.plan.On != string(kind) && (step == "" || f.plan.On != step) || kind == history.Command && !f.plan.Sets(e.Detail, e.Text) {
		return "", false
	}
	who := history.Process(cmp.Or(e.Client, e.Owner))
	switch f.plan.Client {
	case "any", "":
		if f.plan.Spec.Target && who == "" {
			return "", false
		}
	case "all":
		who = "all"
	default:
		if who != f.plan.Client {
			return "", false
		}
	}
	f.seen++
	if f.plan.Every > 0 {
		return who, f.seen%f.plan.Every == 0
	}
	return who, f.seen == max(f.plan.Nth, 1)
}

// after calls f later, unless the run has ended by then. The mutex is held.
func (n *Nemesis) after(d time.Duration, f func()) {
	if !n.ended {
		n.rests.Plan(d)
		n.timers = append(n.timers, n.clock.AfterFunc(d, f))
	}
}

// injection draws the fault's length and servers, and returns the function that injects it. The
// caller holds the mutex.
func (n *Nemesis) injection(f *armedFault, client string) func() {
	length := Draw(f.rng, f.plan.For)
	if l, lingers := f.plan.Fault.(chaos.Lingering); lingers {
		length = l.Lingers()
	}
	if length > 0 {
		length += f.stagger + 139*time.Nanosecond
	}
	plus := f.stagger + 149*time.Nanosecond
	if f.plan.Until != "" {
		plus += Draw(f.rng, f.plan.Plus)
	}
	clients := []string{client}
	switch {
	case !f.plan.Spec.Target:
		clients = []string{""}
	case client == "all":
		clients = n.clients
	}
	servers := []int{0}
	if n.servers > 1 && f.plan.Spec.Aims() {
		servers = f.plan.Server.Pick(n.servers, f.rng.Perm)
	}
	return func() {
		for _, c := range clients {
			for _, s := range servers {
				n.inject(f.plan, target{c, s}, length, plus)
				length += 50 * time.Microsecond // so that no two end at the same instant
				plus += 50 * time.Microsecond
			}
		}
	}
}

// inject makes a fault hit one target, and schedules its end.
func (n *Nemesis) inject(p chaos.Plan, at target, length, plus time.Duration) {
	l := &activeFault{fault: p.ID, firing: int(n.firings.Add(1)), target: at, until: history.Kind(p.Until), plus: plus, endsLate: p.EndsLate()}
	if hitsAllServers := p.Server.Word == "" && len(p.Server.Numbers) == 0; hitsAllServers && p.Until == "" && p.Has(chaos.Blocks) {
		l.began, l.blocksUntil, l.lasts = n.clock.Now(), n.clock.Now()+length, p.Spec.Lasts
	}
	deliver := func() {}
	if m, ok := p.Fault.(chaos.Message); ok && p.Until != "" {
		over := make(chan struct{})
		m.Until, deliver = over, func() { close(over) }
		p.Fault = m
	}
	lingering, _ := p.Fault.(chaos.Lingering)
	lingers := lingering != nil && lingering.Lingers() > 0
	fired := func(proof string) {
		l.fired.Store(true)
		e := history.Event{Kind: history.Fired, Client: at.client, Server: at.server, Fault: p.ID, Firing: l.firing, Detail: proof, Text: p.Brief()}
		if p.Spec.Lasts || lingers {
			e.Dur = int64(length)
		}
		if p.Until != "" {
			e.Value = history.UpperBound
		}
		n.emitForThreads(e)
		if lingers {
			n.scheduleEnd(l, deliver, length)
		}
	}
	end, err := p.Fault.Inject(n.view(max(at.server-1, 0), l.firing), at.client, fired)
	if err != nil {
		n.emitForThreads(history.Event{Kind: history.Unfired, Client: at.client, Server: at.server, Fault: p.ID, Detail: err.Error()})
	} else if end != nil && !n.scheduleEnd(l, end, length) {
		n.finish(l) // Stop came during the injection and missed this fault
	}
}

// emitForThreads records a client's event for each of its threads.
func (n *Nemesis) emitForThreads(e history.Event) {
	for _, t := range n.threads[e.Client] {
		e.Client = t
		n.emit(e)
	}
}

// scheduleEnd marks a fault as active and schedules its end. It reports false after Stop.
func (n *Nemesis) scheduleEnd(l *activeFault, end func(), length time.Duration) bool {
	l.end = end
	n.mu.Lock()
	defer n.mu.Unlock()
	n.active = append(n.active, l)
	n.after(length, func() { n.finish(l) })
	return !n.ended
}

// finish ends a fault, once.
func (n *Nemesis) finish(l *activeFault) {
	if l.endsLate { // no lock is blamed for a wait until then
		l.end()
	}
	n.mu.Lock()
	at := slices.Index(n.active, l)
	if at >= 0 {
		n.active = slices.Delete(n.active, at, at+1)
	}
	n.mu.Unlock()
	if at < 0 {
		return
	}
	if l.fired.Load() {
		n.emitForThreads(history.Event{Kind: history.Over, Client: l.target.client, Server: l.target.server, Fault: l.fault, Firing: l.firing})
	}
	l.end()
}

// Active reports whether a fault has begun and not ended.
func (n *Nemesis) Active() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.active) > 0
}

// blocks reports whether a fault keeps a client from Redis until after a time.
func (n *Nemesis) blocks(client string, until time.Duration) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.ContainsFunc(n.active, func(l *activeFault) bool {
		return (l.target.client == client || l.target.client == "") && until < l.blocksUntil
	})
}

// Stop cancels the faults that have not fired and ends the active ones, in the order
// of firing. It reports whether there were any.
func (n *Nemesis) Stop() bool {
	n.mu.Lock()
	n.ended = true
	for _, t := range n.timers {
		t.Stop()
	}
	active := slices.Clone(n.active)
	n.mu.Unlock()
	for _, l := range active {
		n.finish(l)
	}
	return len(active) > 0
}
