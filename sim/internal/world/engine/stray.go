package engine

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
)

// strayReleases finds a handler that releases after a refusal, and lets the error of that release escape.
// The recorder's mutex guards it.
type strayReleases struct {
	acquire  *Request   // the first; a later one of that call may be the stray release
	releases []*Request // the first of releases
	escapes  []escape   // the first that differ

	raw, scrubbed string // the latest error
	disturbed     bool   // a fault has fired that can make a living client fail
}

// escape is an error with which a handler returned before its work, while nothing disturbed it.
type escape struct {
	thread, text string
	raisedAt     string   // the stack of an exception; "" in Go
	after        *Request // if not nil, the error counts only if this request is a release
}

// fewSites is more than the lines of one call.
const fewSites = 8

// request notes a request that has arrived.
func (s *strayReleases) request(q *Request) {
	switch {
	case q.origin.Site == nil || q.step == nil:
	case q.step.Kind == history.Waiting:
		s.acquire, q.attempt.lastTry = cmp.Or(s.acquire, q), q
	case len(s.releases) < fewSites:
		s.releases = append(s.releases, q)
	}
}

// notHeld matches the error with which a library refuses a release by itself, without a request.
var notHeld = regexp.MustCompile(`not (held|owned|locked)`)

// Escaped notes the error of a handler that has not run its work. t may be nil.
func (r *Recorder) Escaped(thread string, err error, t *history.Traits) {
	var raised interface {
		error
		Stack() string
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if errors.Is(err, lockers.ErrWorkSkipped) {
		r.skippedWork.Store(true)
	}
	s, one := &r.releases, escape{thread: thread}
	if s.disturbed || len(s.escapes) == fewSites {
		return
	}
	switch last := r.attempts[thread].lastTry; {
	case errors.As(err, &raised) && raised.Stack() != "" && errclass.Of(err) != errclass.Network:
		one.raisedAt, err = raised.Stack(), raised
	case errors.Is(err, lock.ErrNotHeld):
	case last == nil || t == nil || t.ReleaseError == "" || !strings.Contains(s.scrub(err), t.ReleaseError):
		return
	case !last.origin.Site.InLibrary() || !notHeld.MatchString(t.ReleaseError): // a refusal may have the same error
		one.after = last
	}
	if !slices.ContainsFunc(s.escapes, func(other escape) bool { return other.raisedAt == one.raisedAt }) {
		one.text = s.scrub(err)
		s.escapes = append(s.escapes, one)
	}
}

// scrub is [errclass.Scrub]. A waiter gets the same error thousands of times.
func (s *strayReleases) scrub(err error) string {
	if text := err.Error(); text != s.raw {
		s.raw, s.scrubbed = text, errclass.Scrub(text)
	}
	return s.scrubbed
}

// ReportStrayRelease records the first such error that came from a release. Call it at the end of a run, when the
// lines of the release are known.
func (r *Recorder) ReportStrayRelease() {
	r.mu.Lock()
	s := r.releases
	r.mu.Unlock()
	for _, one := range s.escapes {
		if line, found := s.releaseBehind(one); found {
			said := fmt.Sprintf("%s did not get the lock, released it anyway, and failed with %q", one.thread, one.text)
			r.Emit(history.Event{Kind: history.Finding, Client: one.thread, Detail: check.StrayRelease, Text: stack.Scrub(said + "\n\n" + line)})
			return
		}
	}
}

// releaseBehind returns the stack of the release that an error came from.
func (s strayReleases) releaseBehind(one escape) (frames string, found bool) {
	if s.acquire == nil {
		return "", false
	}
	for _, release := range s.releases {
		site := release.origin.Site
		fork, forks := site.ForkFrom(s.acquire.origin.Site)
		passes := func(f stack.Frame) bool { return f.Place == fork.Place }
		switch isGo := one.raisedAt == ""; {
		case one.after != nil && (!alike(one.after, release) || alike(one.after, s.acquire)):
		case forks && isGo:
			return site.Innermost(fork).Short(), true
		case forks && slices.ContainsFunc(stack.Frames(one.raisedAt), passes):
			return fork.Short(), true
		case isGo:
			return fromOwnFrame(site.Text()), true
		}
	}
	return "", false
}

// alike reports whether the same functions have sent the same kind of command. Their lines may differ, because a
// deferred call runs at each return.
func alike(a, b *Request) bool {
	return a.form == b.form && slices.Equal(a.origin.Site.Functions(), b.origin.Site.Functions())
}
