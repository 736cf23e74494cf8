package attempt

import (
	"cmp"
	"maps"
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// Full reports whether it is time to forget.
func (r *Run) Full() bool { return r.kept > r.room }

// Forget bounds the memory of a long run. Each log keeps its newest events. Of the older ones it
// keeps the attempts that still matter, without their commands, and the origin of a key that stands.
func (r *Run) Forget() {
	share := Window / 2 / len(r.logs)
	r.kept = 0
	for name, j := range r.logs {
		events := j.events
		if old := len(events) - share; old > 0 {
			open := firstOpen(events, old)
			r.horizon[name] = events[old].At
			older := slices.Concat(LogFrom(events[:open]).standingKey(name), events[open:old])
			events = slices.Concat(slices.DeleteFunc(older, Is(history.Command, history.Undelivered).Match), events[old:])
		}
		r.logs[name] = &journal{events: events}
		r.kept += len(events)
	}
	r.room = max(Window, 2*r.kept)

	const keptFaults = 1000
	if old := len(r.AllFaults) - keptFaults; old > 0 {
		active := slices.DeleteFunc(slices.Clone(r.AllFaults[:old]), func(f *Fault) bool { return f.Until != Never && !f.Has(chaos.LosesData) })
		r.AllFaults = append(active, r.AllFaults[old:]...)
		clear(r.timelines)
		kept := r.AllFaults[len(active)].Fired
		maps.DeleteFunc(r.byFiring, func(_ int, fs Faults) bool { return fs.Fired().Seq < kept.Seq && fs.End() != Never })
	}
	for _, t := range r.tracker.current {
		t.sent = journal{events: slices.Clone(t.Requests().During(r.horizon[t.Thread], Never).Events)}
	}
}

// firstOpen returns where the oldest attempt begins that is open after n events. An attempt is open
// until the thread's next attempt begins and its write has arrived.
func firstOpen(events []*Event, n int) int {
	begins := map[section]int{} // the number 0 stands for the present one
	for i, e := range events[:n] {
		switch current := (section{thread: e.Client}); e.Kind {
		case history.Waiting:
			begins[current] = i
		case history.Done:
			delete(begins, current)
		case history.Unanswered:
			begins[section{e.Client, e.Section}] = begins[current]
		case history.Wrote, history.Rejected:
			delete(begins, section{e.Client, e.Section})
		}
	}
	for _, i := range begins {
		n = min(n, i)
	}
	return n
}

// standingKey returns the attempt in which a client created a key that has not ended, and the key's
// last renewal.
func (l Log) standingKey(client string) []*Event {
	locked := l.Last(By(client, history.Locked))
	since := l.After(locked)
	if locked == nil || since.First(EndsKeyOf(client)) != nil {
		return nil
	}
	asked := cmp.Or(l.UpTo(locked).Last(Is(history.Waiting)), locked)
	next := since.First(Is(history.Waiting))
	own := l.From(asked).UpTo(next).Events
	if set := l.After(next).Last(Is(history.Renewed, history.Shortened)); set != nil {
		return slices.Concat(own, []*Event{set})
	}
	return own
}

// HasForgotten reports whether the run lacks some of its events.
func (r *Run) HasForgotten() bool { return len(r.horizon) > 0 }

// HorizonOf returns the time before which the commands of a client's process are forgotten.
func (r *Run) HorizonOf(client string) int64 { return r.horizon[history.Process(client)] }
