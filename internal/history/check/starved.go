package check

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history"
)

// starved: one hold kept a live client waiting for longer than the bound. A hold lasts from the entry
// until the holder leaves, dies or loses its key. Without a key to watch, the next grant ends it too.
// The size is the longest wait within the hold.
var starvedProperty = Property{
	Name: "starved", Unit: Nanoseconds, Severity: Delay, LeaseLimit: true, NeedsOneHolder: true,
	Broken:      "a holder kept others waiting for too long",
	DependsOn:   "how long the others have waited already",
	BoundLeases: 10, // a holder may renew a few times, but not keep others out for ten leases
	watch: func(b breaches) checker {
		return &starved{breaches: b, judged: map[*client]int{}}
	},
}

type starved struct {
	breaches
	judged map[*client]int // Seq of the entry of the client's last judged hold
}

func (s *starved) event(e *history.Event) {
	if s.st.h.BySections && e.Kind == history.Acquired { // the others' holds keep nobody out any more
		for _, c := range s.st.inside {
			if c != s.st.who {
				s.judge(c)
			}
		}
	}
	if c := cmp.Or(s.st.exited, s.st.lost); c != nil {
		s.judge(c)
	}
}

// judge ends the hold of c, unless it has been judged already.
func (s *starved) judge(c *client) {
	if s.judged[c] == c.entered.seq {
		return
	}
	s.judged[c] = c.entered.seq
	if c.lost.known() && c.lost != s.st.now {
		return // it did not own the key when it entered
	}
	var worst *client
	var size int64
	for _, w := range s.st.clients {
		if waited := s.keptWaiting(w, c.entered); waited > size {
			worst, size = w, waited
		}
	}
	if size > s.bound {
		s.add(size, named(c, worst), proof(worst.asked, c.entered, s.st.now), "%s kept %s waiting for %s", c.name, worst.name, span(size))
	}
}

// keptWaiting returns how long w has waited during the hold. A refusal ends the wait.
func (s *starved) keptWaiting(w *client, entered ref) int64 {
	from := max(entered.at, w.asked.at)
	switch {
	case w.waits():
		return s.st.now.at - from
	case w.gaveUp():
		return w.refused.at - from
	}
	return 0
}

func (s *starved) end() []Violation {
	for _, c := range s.st.inside {
		s.judge(c)
	}
	return s.found
}
