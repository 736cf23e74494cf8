package virtual

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// wallClock is a client's wall clock. It belongs to the machine, and so outlives a process.
type wallClock struct {
	offset atomic.Int64
	unread atomic.Bool // the lock has not read it since its last step
}

func (w view) StepClientClock(client string, d time.Duration) (string, error) {
	p, err := w.Living(client)
	if err != nil {
		return "", err
	}
	p.clock.offset.Add(int64(d))
	p.clock.unread.Store(true)
	return fmt.Sprintf("its wall clock stepped by %v", d), nil
}

// nowOf returns a process's Env.Now. The history notes when the lock first reads a wrong time.
func (w *world) nowOf(p *process) func() time.Time {
	return func() time.Time {
		offset := p.clock.offset.Load()
		if offset != 0 && p.clock.unread.Swap(false) {
			e := history.Event{Kind: history.Misread, Client: p.Name, Dur: offset, Detail: history.Ahead}
			if offset < 0 {
				e.Dur, e.Detail = -offset, history.Behind
			}
			if w.RightClocks {
				e.Value = history.Harmless
			}
			w.Emit(e)
		}
		return time.Now().Add(w.clockError(p))
	}
}

// clockError returns how wrong the time is that a process reads.
func (w *world) clockError(p *process) time.Duration {
	if w.RightClocks {
		return 0
	}
	return time.Duration(p.clock.offset.Load())
}

func skewsClient(p chaos.Plan) bool { return p.Spec.Name == "client-clock" }

// runWithClockControl runs a job. The reading of a wrong clock does not show whether the time is for a lease or
// for a log line, so a run with a violation is repeated with right clocks. If no event changes, the readings
// are [history.Harmless].
func runWithClockControl(j engine.Job, run func(engine.Job) engine.Outcome) engine.Outcome {
	if !slices.ContainsFunc(j.Scenario.Faults, skewsClient) {
		return run(j)
	}
	var events, readings []*history.Event
	skewed := j
	skewed.Listen = func(e *history.Event) {
		if events = append(events, e); e.Kind == history.Misread {
			readings = append(readings, e)
		}
		if j.Listen != nil {
			j.Listen(e)
		}
	}
	out := run(skewed)
	if len(readings) == 0 || len(out.Report.Violations)+len(out.Report.Aborts) == 0 {
		return out
	}
	right := j
	right.RightClocks, right.Record, right.Listen = true, true, nil
	control := run(right)
	out.Starts += control.Starts
	out.ExtraRuns = append(out.ExtraRuns, engine.ForRightClocks)
	if !slices.EqualFunc(history.Values(events), control.Events, sameButForMark) {
		return out
	}
	for _, e := range readings {
		e.Value = history.Harmless // the job's listener has these events too
	}
	if out.Report = control.Report; j.Record {
		out.Events = history.Values(events)
	}
	return out
}

func sameButForMark(skewed, control history.Event) bool {
	if skewed.Kind == history.Misread {
		skewed.Value = history.Harmless
	}
	return skewed.Same(control)
}

// isNow reports whether an argument is a Unix time near time.Now, in s, ms, µs or ns.
func isNow(arg string) bool {
	const near = time.Hour // a deadline counts, too
	n, err := strconv.ParseFloat(arg, 64)
	for unit := time.Nanosecond; err == nil && unit <= time.Second; unit *= 1000 {
		if math.Abs(n*float64(unit)-float64(time.Now().UnixNano())) < float64(near) {
			return true
		}
	}
	return false
}
