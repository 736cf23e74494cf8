package engine

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/strategy/errclass"
	"github.com/lockchaos/simrun/lock"
)

// strayReleases finds a handler that releases after a refusal, and lets the error of that release escape.
// The recorder's mutex guards it.
type strayReleases struct {
	acquire  *stack.Site   // of the first request; a later one of that call may be the stray release
	releases []*stack.Site // of the first requests of releases
	escapes  []escape      // the first that differ
}

// escape is an error with which a handler returned before its work, and before any fault.
type escape struct {
	thread, text string
	raisedAt     string // the stack of an exception; "" in Go
}

// fewSites is more than the lines of one call.
const fewSites = 8

// request notes the line of a request. step is as in [Request].
func (s *strayReleases) request(e, step *history.Event) {
	switch {
	case e.Site == nil || step == nil:
	case step.Kind == history.Waiting:
		s.acquire = cmp.Or(s.acquire, e.Site)
	case len(s.releases) < fewSites:
		s.releases = append(s.releases, e.Site)
	}
}

// Escaped notes the error of a handler that has not run its work.
func (r *Recorder) Escaped(thread string, err error) {
	one := escape{thread: thread}
	var raised interface {
		error
		Stack() string
	}
	switch {
	case errors.As(err, &raised) && raised.Stack() != "" && errclass.Of(err) != errclass.Network:
		one.raisedAt, err = raised.Stack(), raised
	case !errors.Is(err, lock.ErrNotHeld):
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	s := &r.releases
	isKnown := slices.ContainsFunc(s.escapes, func(other escape) bool { return other.raisedAt == one.raisedAt })
	if r.firings == 0 && !isKnown && len(s.escapes) < fewSites {
		one.text = errclass.Scrub(err.Error())
		s.escapes = append(s.escapes, one)
	}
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
		fork, forks := release.ForkFrom(s.acquire)
		passes := func(f stack.Frame) bool { return f.Place == fork.Place }
		switch isGo := one.raisedAt == ""; {
		case forks && (isGo || slices.ContainsFunc(stack.Frames(one.raisedAt), passes)):
			return fork.Func + "\n\t" + fork.Place + "\n", true
		case isGo:
			return release.Text(), true
		}
	}
	return "", false
}
