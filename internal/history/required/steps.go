package required

import (
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/attempt"
	"github.com/lockchaos/simrun/internal/history/state"
)

// Steps recognizes the command that is about to take, renew or remove the key, such as the DEL after a
// GET. It expects the command that last had that effect. The first time, it guesses the first command
// of the call.
//
// Without a key to watch, it expects the last command of a successful acquire or release, and treats
// every command of a holder as a renewal.
type Steps struct {
	st      *state.State
	tracker attempt.Tracker
	last    map[*state.Process]command // the latest of each process
	learned map[string]command         // by step; zero after a guess
	proven  map[string]bool            // the key has shown the step's effect
}

// command identifies a command by its script, or else by its name: EVAL and EVALSHA of one
// script are the same command.
type command struct{ name, script string }

// NewSteps returns the Steps of a run that has not begun.
func NewSteps(h history.Header) *Steps {
	return &Steps{st: state.New(h, 0), last: map[*state.Process]command{}, learned: map[string]command{}, proven: map[string]bool{}}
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
	case e.Kind == history.Unlocked && p.Releases():
		s.learn(chaos.Unlocking, p, true)
	case e.Kind == history.Released && e.Succeeded():
		s.learn(chaos.Unlocking, p, false)
	}
	return ""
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
	if history.Housekeeping(e.Detail) {
		return ""
	}
	c := command{script: e.Text}
	if c.script == "" {
		c.name = e.Detail
	}
	s.last[p] = c
	free := s.st.Owner == nil && len(s.st.Inside) < max(s.st.Header.Permits, 1)
	switch {
	case p.Releases() && s.is(chaos.Unlocking, c):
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
	return e.At-entered > tidying && !history.Housekeeping(e.Detail)
}

// subscribes reports whether a command begins a subscription for a thread that waits.
func subscribes(p *state.Process, e *history.Event) bool {
	return history.Subscribes(e.Detail) && p.Waits()
}
