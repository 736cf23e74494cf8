package proc

import "time"

// Stopwatch measures how much time a child has had. Time in which the child waits for
// a core does not count, so a busy machine does not make the child look hung. Only
// Linux reports this; elsewhere all time counts.
//
// The caller feeds it ticks. A ticker drops ticks while this program is stopped, so
// that time does not count either.
type Stopwatch struct {
	usage   func() (cpu time.Duration, runnable bool)
	started bool
	cpu     time.Duration // at the last tick
	elapsed time.Duration
}

// Stopwatch returns a stopwatch that starts at its first tick.
func (c *Child) Stopwatch() *Stopwatch {
	return &Stopwatch{usage: func() (time.Duration, bool) { return usageOf(c.Pid()) }}
}

// Tick adds the child's share of a tick of length d, and returns the sum.
func (s *Stopwatch) Tick(d time.Duration) time.Duration {
	cpu, runnable := s.usage()
	if runnable {
		d = min(d, cpu-s.cpu)
	}
	if s.started {
		s.elapsed += d
	}
	s.started, s.cpu = true, cpu
	return s.elapsed
}
