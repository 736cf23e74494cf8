package check

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// starved: one hold kept a live client waiting for longer than the bound. A hold lasts from the entry
// until the holder leaves, dies or loses its key. Without a key to watch, the next grant ends it too.
// The size is the longest wait within the hold.
var starvedProperty = Property{
	Name: "starved", Unit: Nanoseconds, Severity: Delay, LeaseLimit: true, Needs: OneHolder | Releases,
	Broken:      "a holder kept others waiting for too long",
	DependsOn:   "how long the others have waited already",
	BoundLeases: 10, // a holder may renew a few times more than its work needs
	AllowsWork:  true,
	watch: func(b breaches) checker {
		return &starved{breaches: b, judged: map[*state.Client]int{}}
	},
}

type starved struct {
	breaches
	judged map[*state.Client]int // Seq of the entry of the client's last judged hold
}

func (s *starved) event(e *attempt.Event) {
	if s.st.Header.BySections && e.Kind == history.Acquired { // the others' holds keep nobody out any more
		for _, c := range s.st.Inside {
			if c != s.st.Who {
				s.judge(c)
			}
		}
	}
	if c := cmp.Or(s.st.Exited, s.st.Lost); c != nil {
		s.judge(c)
	}
}

// judge ends the hold of c, unless it has been judged already.
func (s *starved) judge(c *state.Client) {
	if s.judged[c] == c.Entered.Seq {
		return
	}
	s.judged[c] = c.Entered.Seq
	if c.Lost.Known() && c.Lost != s.st.Now {
		return // it did not own the key when it entered
	}
	var worst *state.Client
	var size int64
	for _, w := range s.st.Clients {
		if waited := s.keptWaiting(w, c.Entered); waited > size {
			worst, size = w, waited
		}
	}
	if size > s.bound {
		s.add(size, named(c, worst), proof(worst.Asked, c.Entered, s.st.Now), "%s kept %s waiting for %s", c.Name, worst.Name, span(size))
	}
}

// keptWaiting returns how long w has waited during the hold. A refusal ends the wait.
func (s *starved) keptWaiting(w *state.Client, entered state.Ref) int64 {
	from := max(entered.At, w.Asked.At)
	switch {
	case w.Waits():
		return s.st.Now.At - from
	case w.GaveUp():
		return w.Refused.At - from
	}
	return 0
}

func (s *starved) end() []Violation {
	for _, c := range s.st.Inside {
		s.judge(c)
	}
	return s.found
}
