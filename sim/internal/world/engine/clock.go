package engine

import (
	"hash/fnv"
	"math/rand/v2"
	"time"

	"github.com/lockchaos/simrun/chaos"
)

// Clock measures the run's time, which scenarios and histories use. It multiplies the elapsed time,
// real or virtual, by a scale.
type Clock struct {
	start time.Time
	scale float64
}

// NewClock makes a clock that starts now. Scale is how many seconds of the run
// pass in one second of time.Now; it is 1 in a bubble.
func NewClock(scale float64) *Clock { return &Clock{time.Now(), scale} }

// Reset makes the run begin now. Call it before other goroutines use the clock.
func (c *Clock) Reset() { c.start = time.Now() }

// Scale is how many seconds of the run pass in one second of time.Now.
func (c *Clock) Scale() float64 { return c.scale }

// Now is the time since the run began.
func (c *Clock) Now() time.Duration { return c.Scaled(time.Since(c.start)) }

// Scaled converts a duration measured by time.Now to the run's time.
func (c *Clock) Scaled(d time.Duration) time.Duration {
	if c.scale == 1 {
		return d
	}
	return time.Duration(float64(d) * c.scale)
}

// Real is the inverse of [Clock.Scaled].
func (c *Clock) Real(d time.Duration) time.Duration {
	if c.scale == 1 {
		return d
	}
	return time.Duration(float64(d) / c.scale)
}

// Sleep waits for a duration of the run.
func (c *Clock) Sleep(d time.Duration) { time.Sleep(c.Real(d)) }

// Within reports whether done is closed within d of the run's time.
func (c *Clock) Within(d time.Duration, done <-chan struct{}) bool {
	timer := time.NewTimer(c.Real(d))
	defer timer.Stop()
	select {
	case <-done:
		return true
	case <-timer.C:
		return false
	}
}

// AfterFunc calls f after a duration of the run.
func (c *Clock) AfterFunc(d time.Duration, f func()) *time.Timer {
	return time.AfterFunc(c.Real(d), f)
}

// Generator returns the random generator of one actor. Each actor and each direction of a
// connection has its own, so no draw depends on scheduling.
func Generator(seed uint64, actor string) *rand.Rand {
	h := fnv.New64a()
	h.Write([]byte(actor))
	name := h.Sum64()
	return rand.New(rand.NewPCG(mix(seed^mix(name)), mix(name)))
}

// mix is the finalizer of SplitMix64 (Steele, Lea, Flood 2014): neighbouring
// seeds give unrelated generators.
func mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// Draw takes a duration from a range, to the nanosecond.
func Draw(r *rand.Rand, span chaos.Range) time.Duration {
	if span.Max <= span.Min {
		return span.Min
	}
	return span.Min + time.Duration(r.Int64N(int64(span.Max-span.Min)+1))
}
