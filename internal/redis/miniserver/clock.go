package miniserver

import (
	"slices"
	"time"
)

// clock runs at its own rate and can be stepped. Methods take the machine's time.
type clock struct {
	since time.Time // the machine's time when rate was set
	shown time.Time // what the clock showed then, plus later steps
	rate  float64   // clock seconds per real second
}

func newClock(now time.Time) clock { return clock{since: now, shown: now, rate: 1} }

// at is what the clock shows at now.
func (c clock) at(now time.Time) time.Time {
	passed := now.Sub(c.since)
	if c.rate != 1 {
		passed = time.Duration(float64(passed) * c.rate)
	}
	return c.shown.Add(passed)
}

// real returns how long the clock takes to advance by d, rounded up.
func (c clock) real(d time.Duration) time.Duration {
	if c.rate == 1 {
		return d
	}
	return time.Duration(float64(d)/c.rate) + time.Microsecond
}

// stepped returns the clock moved forward by d.
func (c clock) stepped(d time.Duration) clock {
	c.shown = c.shown.Add(d)
	return c
}

// running returns the clock running at rate from now on.
func (c clock) running(now time.Time, rate float64) clock {
	return clock{since: now, shown: c.at(now), rate: rate}
}

// Tick sets miniredis's time to the server's clock, and returns that time.
func (s *Server) Tick() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.tick()
}

// tick is Tick with the mutex held.
func (s *Server) tick() time.Time {
	s.now = s.clock.at(time.Now())
	s.Mini.SetTime(s.now)
	return s.now
}

// Jump steps the clock by d. It returns how many keys that expired, out of how many.
func (s *Server) Jump(d time.Duration) (expired, keys int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tick()
	keys = len(s.Mini.Keys()) // removes the keys that expired before the step
	s.version.Add(1)
	s.clock = s.clock.stepped(d)
	s.tick()
	if d < 0 {
		s.Mini.FastForward(d) // Redis stores the expiry time, miniredis the TTL
	}
	return keys - len(s.Mini.Keys()), keys
}

// SetRate runs the clock at rate times real speed until restore is called. If calls overlap,
// the latest rate applies.
func (s *Server) SetRate(rate float64) (restore func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rates = append(s.rates, &rate)
	s.changeRate()
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.rates = slices.DeleteFunc(s.rates, func(r *float64) bool { return r == &rate })
		s.changeRate()
	}
}

// changeRate applies the rate in force. The mutex is held.
func (s *Server) changeRate() {
	rate := 1.0
	if n := len(s.rates); n > 0 {
		rate = *s.rates[n-1]
	}
	s.tick()
	s.Mini.DB(0) // removes the keys that expired at the old rate
	s.drifts.Store(rate != 1)
	s.clock = s.clock.running(time.Now(), rate)
}
