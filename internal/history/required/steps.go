package required

import (
	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// Steps recognizes the command that is about to take, renew or remove the key, such as the DEL after a
// GET. It expects the command that last had that effect. The first time, it guesses the first command
// of the call.
//
// Without a key to watch, it expects the last command of a successful acquire or release, and treats
// every command of a holder as a renewal.
type Steps struct {
	clients
	header  history.Header
	last    map[*process]command // the latest of each process
	learned map[string]command   // by step; zero after a guess
	proven  map[string]bool      // the key has shown the step's effect
}

// command identifies a command by its script, or else by its name: EVAL and EVALSHA of one
// script are the same command.
type command struct{ name, script string }

// NewSteps returns the Steps of a run that has not begun.
func NewSteps(h history.Header) *Steps {
	return &Steps{header: h, last: map[*process]command{}, learned: map[string]command{}, proven: map[string]bool{}}
}

// Event takes the next event, and returns which of [chaos.Steps] it is, or "". The Text of
// a command is its script.
func (s *Steps) Event(e *history.Event) string {
	switch p := s.update(e); {
	case e.Kind == history.Command:
		return s.command(p, e)
	case e.Kind == history.Locked, e.Kind == history.Acquired:
		s.learn(chaos.Locking, p, e.Kind == history.Locked)
	case e.Kind == history.Renewed && p.inside > 0:
		s.learn(chaos.Renewing, p, true)
	case e.Kind == history.Unlocked && p.releasing > 0:
		s.learn(chaos.Unlocking, p, true)
	case e.Kind == history.Released && e.Succeeded():
		s.learn(chaos.Unlocking, p, false)
	}
	return ""
}

func (s *Steps) learn(step string, p *process, proven bool) {
	if c, sent := s.last[p]; sent && (proven || !s.proven[step]) {
		s.learned[step], s.proven[step] = c, proven
	}
}

func (s *Steps) command(p *process, e *history.Event) string {
	if p.subscribes(e) {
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
	free := s.owner == "" && s.inside < max(s.header.Permits, 1)
	switch {
	case p.releasing > 0 && s.is(chaos.Unlocking, c):
		return chaos.Unlocking
	case p.waiting > 0 && free && s.is(chaos.Locking, c):
		return chaos.Locking
	case p.mayRenew(e) && (!s.keyed || s.header.Told || s.is(chaos.Renewing, c)):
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
