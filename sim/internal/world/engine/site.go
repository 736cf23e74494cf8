package engine

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
)

// This file finds the lines of the lock's code that send requests, or at which a call waits.

// Relay makes this goroutine stand in for a thread of an interpreter until end. Its requests then belong
// to the given call, which may be nil, and come from site.
func (r *Recorder) Relay(of host.Call, site *stack.Site) (end func()) {
	mark := setNewLabel("relay")
	r.mu.Lock()
	defer r.mu.Unlock()
	r.calls[mark], _ = of.(*call)
	r.relayed[mark] = site
	return func() {
		clearLabel()
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.calls, mark)
		delete(r.relayed, mark)
	}
}

// here returns the site of the code that this goroutine runs or stands in for.
func (r *Recorder) here() *stack.Site {
	if site, relays := r.relayed[currentLabel()]; relays {
		return site
	}
	if r.skipsLines {
		return nil
	}
	name := ""
	if c := r.calls[currentLabel()]; c != nil {
		name = c.name
	}
	site := stack.Here(r.Interpreter)
	if site.IsCostly() {
		r.CostlySites.Store(true)
	}
	return r.ancestors.Complete(site, name)
}

// followShutdown notes an attempt's shutdown, and where its Close still waits when the holder stops.
func (r *Recorder) followShutdown(e *history.Event) {
	if e.Kind != history.Closed && e.Kind != history.Left {
		return
	}
	switch t := r.attempts[e.Client]; {
	case t == nil:
	case e.IsShutdown():
		t.shutdown = e
	case t.closer != "":
		for _, g := range stack.Parse(stack.All()) {
			if g.ID() == t.closer {
				t.shutdown.Site = g.Site(r.Interpreter)
			}
		}
	}
}

// Issue notes where this goroutine gives its Redis client a command, which may never be sent. A finding
// needs that line if a renewal or a release fails before it reaches Redis.
func (r *Recorder) Issue() {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.calls[currentLabel()]
	var step *history.Event
	switch {
	case c == nil || c.attempt == nil || r.closed:
		return
	case c.attempt.releasing != nil && c.attempt.releasing.Site == nil && (c.name == history.InRelease || !c.attempt.ended):
		step = c.attempt.releasing // Go code that wraps the work releases on the goroutine of its acquire
	case c.returned && c.attempt.entered != nil && c.attempt.releasing == nil:
		step = c.attempt.entered
	default:
		return
	}
	if site := r.here(); len(r.asides) == 0 || !r.asides[site.Text()] {
		step.Site, c.attempt.replacedSite = site, step.Site
	}
}

// isAside reports whether a command of this name is no part of a renewal or a release, whatever key it has. Other
// housekeeping may be, such as the greeting of the connection that a renewal opens.
func isAside(command string) bool {
	command = strings.ToLower(command)
	return history.Glances(command) || command == "ping"
}

// setAside notes that a site neither renews nor releases, which shows only with its command. It undoes [Recorder.Issue].
func (r *Recorder) setAside(t *attempt, site *stack.Site) {
	if t == nil || t.entered == nil || site.Text() == "" || r.closed {
		return
	}
	r.asides[site.Text()] = true
	for _, step := range []*history.Event{t.entered, t.releasing} {
		if step != nil && r.asides[step.Site.Text()] {
			step.Site, t.replacedSite = t.replacedSite, nil
		}
	}
}

// endedContext is the context of a release whose caller has given up. A client without hooks shows its
// command only by looking at it.
type endedContext struct {
	context.Context
	issue func()
}

func (c endedContext) Done() <-chan struct{} {
	if stack.Here(nil).InOtherClient() {
		c.issue()
	}
	return c.Context.Done()
}

// NoteException records an exception for each holder of a process, unless it repeats the one before. An uncaught
// one may have ended the code that asks for the lock, so it concerns the other threads too.
func (r *Recorder) NoteException(process, text string, at *stack.Site, uncaught bool) {
	text = errclass.Scrub(text)
	var value int64
	if uncaught {
		value = history.Uncaught
	}
	for _, thread := range r.header.Clients {
		r.mu.Lock()
		t := r.attempts[thread]
		isNews := history.Process(thread) == process && t != nil && (uncaught || t.entered != nil && t.releasing == nil) && t.raised != text
		if isNews {
			t.raised = text
		}
		r.mu.Unlock()
		if isNews {
			r.Emit(history.Event{Kind: history.Raised, Client: thread, Value: value, Text: text, Site: at})
		}
	}
}

// LocateRelease notes where the running release of a thread in another process gave its first command.
func (r *Recorder) LocateRelease(thread string, at *stack.Site) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if t := r.attempts[thread]; t != nil && t.releasing != nil { // a simulated run may keep no events
		t.releasing.Site = cmp.Or(t.releasing.Site, at)
	}
	for _, e := range slices.Backward(r.events) {
		if e.Kind == history.Releasing && e.Client == thread {
			e.Site = cmp.Or(e.Site, at)
			return
		}
	}
}

// LocateReleaseError notes where the exception of a thread's release has passed.
func (r *Recorder) LocateReleaseError(thread string, at *stack.Site) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if t := r.attempts[thread]; t != nil && t.releasing != nil {
		t.releasing.Thrown = at
	}
	for _, e := range slices.Backward(r.events) {
		if e.Kind == history.Releasing && e.Client == thread {
			e.Thrown = at
			return
		}
	}
}

// PollLine returns the line at which an acquire asks for the lock, or "".
func (r *Recorder) PollLine() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.poll == nil {
		return ""
	}
	return r.poll.Site.Place(r.poll.Detail).Line
}

// SiteOfCaller returns where this goroutine is in the lock's code.
func (r *Recorder) SiteOfCaller() *stack.Site {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.here()
}

// WorkCaller is [lockers.WorkCaller] for the latest lease.
func (h *Holder) WorkCaller() *stack.Site { return lockers.WorkCaller(h.Lease()) }

func (a *Actor) workCaller() *stack.Site {
	if d, ok := a.driver.(inProcess); ok {
		return d.WorkCaller()
	}
	return nil
}
