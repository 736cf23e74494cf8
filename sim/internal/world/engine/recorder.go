package engine

import (
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/secret"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/sim/internal/world/scope"
)

var progress, entered atomic.Uint64

// Progress grows with every event of every run in this process. If it stands still
// during a run, virtual time stands still, or a goroutine spins.
func Progress() uint64 { return progress.Load() }

// Entered counts the sections that clients have entered in every run in this process.
func Entered() uint64 { return entered.Load() }

var judging atomic.Int32

// Judging reports whether a recorder in this process is judging its history. The judge runs on the
// goroutine that emits an event, which may be the lock's, so a stack does not show whose time it is.
func Judging() bool { return judging.Load() > 0 }

// Recorder records the events of one run, in their order.
type Recorder struct {
	// Notify, if not nil, gets each event that can trigger a fault. It runs without the mutex. Set it before
	// the first event, or under the mutex.
	Notify func(*history.Event)
	// Listen is like Notify, but runs under the recorder's lock: it sees the history in order. What
	// an event says of its requests, such as Answered, may still change until the history ends.
	Listen func(*history.Event)
	// Interpreter, if not nil, finds the lines of a lock that is no Go code. Set it before the first call.
	Interpreter stack.Interpreter

	// CostlySites is set once the line of a request was [stack.Site.IsCostly].
	CostlySites atomic.Bool

	left map[string]int // see [Survey]

	// Rests is nil unless waiters may rest; see [Stage.AllowRests].
	Rests *Rests

	// Classifier says which requests are the lock's; see [Stage.Watch].
	Classifier *scope.Classifier

	clock  *Clock
	header history.Header
	keep   bool

	skipsLines bool // see [Job]

	mu       sync.Mutex
	judge    *cause.Judge
	deprived sync.Map // the clients that have lost their key, and not yet been denied
	events   []*history.Event
	links
	names     names
	idle      idleWatch
	flood     floodWatch
	seq       int
	firings   int // so far
	releases  strayReleases
	sole      soleHolder
	closed    bool
	explained bool     // see Explained
	unfired   []string // the ids of the faults that must fire, and have not yet

	skippedWork atomic.Bool // a handler has returned no error without running its work
}

// NewRecorder makes a recorder, which keeps the events themselves if keep is true.
func NewRecorder(c *Clock, h history.Header, keep bool) *Recorder {
	empty := links{attempts: map[string]*attempt{}, calls: map[label]*call{}, relayed: map[label]*stack.Site{}, ancestors: stack.Ancestors{}}
	empty.server, empty.terms, empty.asides = h.ServerName(), h.Terms(), map[string]bool{}
	return &Recorder{clock: c, header: h, keep: keep, judge: cause.NewJudge(h), links: empty, unfired: slices.Clone(h.Faults)}
}

// Emit stamps an event and records it. Events after the end are dropped.
func (r *Recorder) Emit(e history.Event) { r.emit(e, nil, nil) }

// emit is [Recorder.Emit] for an event that may be the arrival of a request.
func (r *Recorder) emit(e history.Event, arrival *Request, args []string) {
	progress.Add(1)
	r.mu.Lock()
	if r.closed {
		r.mu.Unlock()
		return
	}
	e.At = int64(r.clock.Now())
	if r.recordLostBefore(e.At); e.Kind == history.End {
		r.recordLostBefore(e.At + 1)
	}
	r.seq++
	e.Seq = r.seq
	e.Detail = limits.Cut(e.Detail, limits.Line)
	script := ""
	if e.IsAnyCommand() { // only faults need the script's text
		script, e.Text = e.Text, ""
		r.names.note(&e, args)
	}
	if !e.Kind.HasKeyAsText() {
		e.Text = secret.Mask(e.Text)
	}
	e.Text = limits.Cut(e.Text, limits.Text)
	if arrival != nil {
		r.arrive(arrival, &e)
	}
	r.link(&e)
	r.followShutdown(&e)
	r.followSoleHolder(&e)
	r.idle.event(&e)
	r.Rests.event(&e)
	r.store(&e)
	r.closed = e.Kind == history.End
	switch e.Kind {
	case history.Expired, history.Unlocked:
		if e.Owner != e.Client {
			r.deprived.Store(e.Owner, true)
		}
	case history.Locked, history.Releasing, history.Refused:
		r.deprived.Delete(e.Client)
	case history.Fired:
		r.firings++
		r.releases.disturbed = r.releases.disturbed || history.FaultName(e.Fault) != "crash"
		r.unfired = slices.DeleteFunc(r.unfired, func(id string) bool { return id == e.Fault })
	case history.Entered:
		entered.Add(1)
	case history.Finding, history.Residue, history.Crashed:
		r.explained = true
	}
	notice, isEffect := &e, r.applied != nil
	if script != "" { // the judge keeps e as it is
		notice = new(e)
		notice.Text = script
	}
	notify, flood := r.Notify, r.flood.event(&e, r.applied)
	r.mu.Unlock()
	if flood != nil {
		flood.Text = stack.Scrub(flood.Text)
		r.Emit(*flood)
		r.flood.end(history.Process(e.Client))
	}
	if notify != nil && (!e.Kind.Note() || e.Kind == history.Published || e.Kind == history.OtherCommand) {
		if isEffect { // what a fault does in response is no effect of the request
			defer r.Applying(nil)()
		}
		notify(notice)
	}
}

// store adds a stamped event to the history.
func (r *Recorder) store(e *history.Event) {
	judging.Add(1)
	r.judge.Event(e)
	if r.Listen != nil {
		r.Listen(e)
	}
	judging.Add(-1)
	if r.keep {
		r.events = append(r.events, e)
	}
}

// Outcome judges the history, which must be complete.
func (r *Recorder) Outcome() Outcome {
	r.mu.Lock()
	defer r.mu.Unlock()
	judging.Add(1)
	defer judging.Add(-1)
	out := Outcome{Header: r.header, Report: r.judge.Report(), Unfired: r.unfired}
	if r.header.Mode != history.Live {
		out.Events = r.takeEvents()
		return out
	}
	for _, e := range r.events { // such a run is judged again when its probe has ended, so it keeps its sites
		out.Events = append(out.Events, *e)
	}
	return out
}

// takeEvents moves the events out of the recorder. A long history moves in parts, or it would be in memory twice.
func (r *Recorder) takeEvents() []history.Event {
	const part = 100_000
	left := r.events
	if r.events = nil; len(left) <= part {
		return history.Values(left)
	}
	all := make([]history.Event, 0, len(left))
	for events := range slices.Chunk(left, part) {
		all = append(all, history.Values(events)...)
		clear(events)
		debug.FreeOSMemory()
		progress.Add(1)
	}
	return all
}

func (r *Recorder) countFirings() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.firings
}

// Explained reports whether a recorded event accounts for goroutines that outlive the run.
func (r *Recorder) Explained() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.explained
}
