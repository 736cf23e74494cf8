package live

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// monitor runs a check regularly and notes the periods in which the check failed.
type monitor struct {
	close func() // ends it, and waits for the last look

	mu       sync.Mutex
	failures []failure
}

type failure struct {
	from, to time.Time
	err      error // nil for a stall
}

// startMonitor calls look after each interval, with the times of the previous and the current call.
func startMonitor(interval time.Duration, look func(ctx context.Context, m *monitor, last, now time.Time)) *monitor {
	ctx, cancel := context.WithCancel(context.Background())
	var looking sync.WaitGroup
	m := &monitor{close: func() { cancel(); looking.Wait() }}
	looking.Go(func() {
		for last := time.Now(); ; {
			select {
			case <-ctx.Done():
				return
			case <-time.After(interval):
			}
			now := time.Now()
			look(ctx, m, last, now)
			last = now
		}
	})
	return m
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

// longest returns the longest failure that overlaps a period, or the zero value.
func (m *monitor) longest(from, to time.Time) (most failure) {
	for _, f := range m.during(from, to) {
		if f.length() > most.length() {
			most = f
		}
	}
	return most
}

func (f failure) length() time.Duration { return f.to.Sub(f.from) }

// maxSchedulerDelay is how late the machine may wake a process. The bounds of a live run include
// this delay, and a longer delay spoils the run.
const maxSchedulerDelay = 50 * time.Millisecond

// stallInterval is how often the stall detector asks to be woken.
const stallInterval = 5 * time.Millisecond

// detectStall notes a failure if the monitor woke far too late: a lock that was not scheduled
// cannot be blamed. It also notes a step of the wall clock, by which a real Redis expires keys.
func detectStall(_ context.Context, m *monitor, last, now time.Time) {
	passed := now.Sub(last)
	if passed >= stallInterval+maxSchedulerDelay {
		m.note(failure{from: last.Add(stallInterval), to: now})
	}
	if step := clockStep(last, now, passed); step.Abs() > maxSchedulerDelay {
		m.note(failure{from: last, to: now, err: fmt.Errorf("its clock was set, by %v", step.Round(time.Millisecond))})
	}
}

// clockStep returns how far the wall clock was set while the monotonic time passed.
func clockStep(last, now time.Time, passed time.Duration) time.Duration {
	return now.Round(0).Sub(last.Round(0)) - passed
}
