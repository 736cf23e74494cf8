package check

import (
	"slices"

	"github.com/lockchaos/simrun/internal/judge/state"
)

// sharing finds a reader that waits for another reader. A lock may limit its readers, and may keep
// them out for a writer. So sharing judges only beside a single reader, before any writer or fault.
type sharing struct {
	*breaches
	waiter, holder *state.Client // nil if no reader waits for another
	since          int64
	asked, entered state.Ref
}

func (s *sharing) event() {
	st := s.st
	var waiter *state.Client
	writes := func(c *state.Client) bool { return !c.Reads && c.Asked.Known() }
	if len(st.Inside) == 1 && !st.Faulty && !slices.ContainsFunc(st.Clients, writes) {
		waiter = st.LongestWaiter()
	}
	if waiter == s.waiter {
		return
	}
	s.close()
	if s.waiter = waiter; waiter != nil {
		s.holder, s.since, s.asked, s.entered = st.Inside[0], st.Now.At, waiter.Asked, st.Inside[0].Entered
	}
}

func (s *sharing) close() {
	if size := s.st.Now.At - s.since; s.waiter != nil && size > s.bound {
		s.add(size, named(s.holder, s.waiter), proof(s.entered, s.asked, s.st.Now),
			"reader %s waited for %s while only reader %s was inside", s.waiter.Name, span(size), s.holder.Name)
	}
}
