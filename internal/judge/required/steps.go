package required

import (
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// Steps recognizes the command that is about to take, renew or remove the key, such as the DEL after a
// GET. It expects the command that last had that effect. The first time, it guesses the first command
// of the call.
//
// Without a key to watch, it expects the last command of a successful acquire or release, and treats
// every command of a holder as a renewal.
//
// A release that returns before it has removed the key may go on in the background.
type Steps struct {
	st      *state.State
	tracker attempt.Tracker
	last    map[*state.Process]command // the latest of each process
	learned map[string]command         // by step; zero after a guess
	proven  map[string]bool            // the key has shown the step's effect
	open    map[*state.Process]*release
	trailer command // the latest that an attempt has sent after its release had returned
}

// command identifies a command by its script, or else by its name: EVAL and EVALSHA of one
// script are the same command.
type command struct{ name, script string }

// release is the latest of a process, until it removes the key or the process gets the lock again.
type release struct {
	asked    int  // the Seq of the event that began its attempt
	hasSent  bool // a command has arrived during its call
	sentLast bool // the latest command of its process may be a part of it
}

// NewSteps returns the Steps of a run that has not begun.
func NewSteps(h history.Header) *Steps {
	return &Steps{
		st: state.New(h, 0), last: map[*state.Process]command{}, open: map[*state.Process]*release{},
		learned: map[string]command{}, proven: map[string]bool{},
	}
}

// Event takes the next event, and returns which of [chaos.Steps] it is, or "". The Text of
// a command is its script. Steps keeps the pointer to any other event.
func (s *Steps) Event(e *history.Event) string {
	if e.Kind == history.Command && e.Client != "" { // most events are commands, and none changes who holds the lock
		return s.command(s.st.ClientNamed(e.Client).Process, e)
	}
	s.st.Update(s.tracker.Follow(e))
	switch p := s.st.Actor(); {
	case e.Kind == history.Locked, e.Kind == history.Acquired:
		s.learn(chaos.Locking, p, e.Kind == history.Locked)
	case e.Kind == history.Renewed && p.Inside():
		s.learn(chaos.Renewing, p, true)
	}
	s.followRelease(s.st.Actor(), e)
	return ""
}

func (s *Steps) followRelease(p *state.Process, e *history.Event) {
	switch r := s.open[p]; {
	case e.Kind == history.Releasing:
		s.open[p] = &release{asked: state.RefOf(s.st.Who.Attempt.Asked).Seq}
		if !s.st.KeySeen && s.trailer != (command{}) {
			s.learned[chaos.Unlocking] = s.trailer
		}
	case e.Kind == history.Unlocked && (p.Releases() || r != nil && r.sentLast):
		s.learn(chaos.Unlocking, p, true)
		delete(s.open, p)
	case e.Kind == history.Released && e.Succeeded():
		hasSent := r == nil || r.hasSent
		if hasSent {
			s.learn(chaos.Unlocking, p, false)
		}
		if s.st.Header.Claim || hasSent && !s.st.KeySeen {
			delete(s.open, p)
		}
	case e.Kind == history.Released, e.Kind == history.Acquired, e.Kind == history.Crashed:
		delete(s.open, p)
	}
}

// unlocks notes a command, and reports whether it is about to remove the key.
func (s *Steps) unlocks(p *state.Process, e *history.Event, c command) bool {
	r := s.open[p]
	if r == nil {
		return p.Releases() && s.is(chaos.Unlocking, c)
	}
	isOfAttempt := e.Of != 0 && e.Of == r.asked
	isUnlinked := e.Call == "" && !p.Waits() // as in a live run
	r.sentLast = p.Releases() || isOfAttempt || isUnlinked || e.Call == history.InBackground
	switch {
	case p.Releases():
		r.hasSent = true
	case isOfAttempt:
		s.trailer = c
	case !s.st.KeySeen: // one goroutine may send all releases, but only the key can show which commands they are
		return false
	}
	return r.sentLast && s.is(chaos.Unlocking, c)
}

func (s *Steps) learn(step string, p *state.Process, proven bool) {
	if c, sent := s.last[p]; sent && (proven || !s.proven[step]) {
		s.learned[step], s.proven[step] = c, proven
	}
}

func (s *Steps) command(p *state.Process, e *history.Event) string {
	if subscribes(p, e) {
		return chaos.Subscribing
	}
	if !history.Acts(e) {
		return ""
	}
	c := command{script: e.Text}
	if c.script == "" {
		c.name = e.Detail
	}
	s.last[p] = c
	free := s.st.Owner == nil && len(s.st.Inside) < max(s.st.Header.Permits, 1)
	switch {
	case s.unlocks(p, e, c):
		return chaos.Unlocking
	case free && p.Waits() && s.is(chaos.Locking, c):
		return chaos.Locking
	case mayRenew(p, e) && (!s.st.KeySeen || s.st.Header.Told || s.is(chaos.Renewing, c)):
		return chaos.Renewing
	}
	return ""
}

func (s *Steps) is(step string, c command) bool {
	known, seen := s.learned[step]
	if !seen {
		s.learned[step] = command{}
	}
	return !seen || known == c
}

// tidying is how long a lock may clean up after a grant. Commands in that time are no renewals.
const tidying = int64(50 * time.Millisecond)

// mayRenew reports whether a command of the process can be part of a renewal.
func mayRenew(p *state.Process, e *history.Event) bool {
	if !p.Inside() {
		return false
	}
	_, entered := p.Latest()
	return e.At-entered > tidying && history.Acts(e)
}

// subscribes reports whether a command begins a subscription for a thread that waits.
func subscribes(p *state.Process, e *history.Event) bool {
	return history.Subscribes(e.Detail) && p.Waits()
}
