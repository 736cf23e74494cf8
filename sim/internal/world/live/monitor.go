package live

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// monitor runs checks regularly and notes the periods in which one failed.
type monitor struct {
	ctx     context.Context
	cancel  context.CancelFunc
	looking sync.WaitGroup

	mu       sync.Mutex
	failures []failure
}

type failure struct {
	from, to time.Time
	err      error  // nil for a stall
	process  string // what stood still, unless that was simrun itself
}

// look is one check. It gets the times of the previous and the current call.
type look func(ctx context.Context, m *monitor, last, now time.Time)

func newMonitor() *monitor {
	m := &monitor{}
	m.ctx, m.cancel = context.WithCancel(context.Background())
	return m
}

// startMonitor returns a monitor with one check.
func startMonitor(interval time.Duration, check look) *monitor {
	m := newMonitor()
	m.add(interval, check)
	return m
}

// add calls check after each interval.
func (m *monitor) add(interval time.Duration, check look) {
	m.looking.Go(func() {
		for last := time.Now(); ; {
			select {
			case <-m.ctx.Done():
				return
			case <-time.After(interval):
			}
			now := time.Now()
			check(m.ctx, m, last, now)
			last = now
		}
	})
}

// close ends the checks, and waits for their last calls.
func (m *monitor) close() {
	m.cancel()
	m.looking.Wait()
}

func (m *monitor) note(one failure) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.failures = append(m.failures, one)
}

// during returns the failures that overlap a period.
func (m *monitor) during(from, to time.Time) (found []failure) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, f := range m.failures {
		if f.from.Before(to) && from.Before(f.to) {
			found = append(found, f)
		}
	}
	return found
}

// longest returns the longest failure that overlaps a period, or the zero value. It ignores stalls that
// are shorter than least.
func (m *monitor) longest(from, to time.Time, least time.Duration) (most failure) {
	for _, f := range m.during(from, to) {
		if (f.err != nil || f.length() >= least) && f.length() > most.length() {
			most = f
		}
	}
	return most
}

func (f failure) length() time.Duration { return f.to.Sub(f.from) }

// maxSchedulerDelay is how late a quiet machine may wake a process. A longer delay is a stall.
const maxSchedulerDelay = 50 * time.Millisecond

// toleratedStall is the stall that a run can bear, in the scenario's time. It is what
// maxSchedulerDelay comes to at the default scale, and less for a short lease.
func toleratedStall(lease time.Duration) time.Duration {
	return min(maxSchedulerDelay*DefaultScale, lease/20)
}

// tolerance returns the real length from which a stall spoils a run. The run's bounds grow by as much,
// so a slow run keeps its sharper bounds until the machine has stalled once.
func tolerance(lease time.Duration, scale float64, hasStalled bool) time.Duration {
	if !hasStalled {
		return maxSchedulerDelay
	}
	return max(maxSchedulerDelay, time.Duration(float64(toleratedStall(lease))/scale))
}

// stallAdvice says how a run can bear a stall of twice the given real length.
func stallAdvice(lease, stall time.Duration) string {
	if scale := toleratedStall(lease) / (2 * stall); scale >= 1 {
		return fmt.Sprintf("run with -scale %d, or fewer at once (-procs 1)", scale)
	}
	return "run fewer at once (-procs 1), or on a quieter machine"
}

// stallInterval is how often the stall detector asks to be woken.
const stallInterval = 5 * time.Millisecond

// stallDetector notes when the monitor woke far too late: a lock that was not scheduled cannot be
// blamed. Late wake-ups in a row count as one stall, because one request can wait through all of them.
type stallDetector struct {
	lateSince time.Time // zero if the last wake-up was in time
}

// look notes a stall, and also a step of the wall clock, by which a real Redis expires keys.
func (d *stallDetector) look(_ context.Context, m *monitor, last, now time.Time) {
	passed := now.Sub(last)
	if passed < stallInterval+maxSchedulerDelay/2 {
		d.lateSince = time.Time{}
	} else if d.lateSince.IsZero() {
		d.lateSince = last.Add(stallInterval)
	}
	if !d.lateSince.IsZero() && now.Sub(d.lateSince) >= maxSchedulerDelay {
		m.note(failure{from: d.lateSince, to: now})
	}
	if step := clockStep(last, now, passed); step.Abs() > maxSchedulerDelay {
		m.note(failure{from: last, to: now, err: fmt.Errorf("its clock was set, by %v", step.Round(time.Millisecond))})
	}
}

// clockStep returns how far the wall clock was set while the monotonic time passed.
func clockStep(last, now time.Time, passed time.Duration) time.Duration {
	return now.Round(0).Sub(last.Round(0)) - passed
}
