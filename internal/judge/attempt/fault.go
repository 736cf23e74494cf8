package attempt

import (
	"slices"
	"sort"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// Fault is one firing of a fault. It excuses only its victim, and only for its time.
type Fault struct {
	Fired   *Event
	Process string // its victim; "" for Redis
	Until   int64
	effects []chaos.Effect
}

func (r *Run) addFault(e *Event) {
	clear(r.timelines)
	f := &Fault{Fired: e, Process: history.Process(e.Client), Until: e.At}
	switch e.Kind {
	case history.Over:
		for _, f := range r.recent {
			if f.Until == Never && f.Fired.Fault == e.Fault && f.Fired.Client == e.Client && f.Fired.Server == e.Server {
				f.Until, r.lastFault = e.At, e
				break
			}
		}
		return
	case history.Occupied:
		f.Until, f.effects = e.At+e.Dur, []chaos.Effect{Busy}
	default:
		if e.Dur > 0 {
			f.Until = Never
		}
		if f.effects = r.Header.EffectsOf(e.Fault); history.FaultName(e.Fault) != chaos.Cancel {
			r.lastFault = e
		}
		if e.Firing > 0 {
			r.byFiring[e.Firing] = append(r.byFiring[e.Firing], f)
		}
	}
	r.AllFaults = append(r.AllFaults, f)
	r.recent = append(slices.DeleteFunc(r.recent, func(f *Fault) bool { return f.Until < e.At-r.Header.Trip() }), f)
}

// meetStall lets a stalled replica count as a blockage once a command waits for it. Until then it
// excuses nothing.
func (r *Run) meetStall(command *history.Event) {
	if !history.Replicates(command.Detail) {
		return
	}
	for _, f := range r.recent {
		stalls := f.Until >= command.At && f.aimsAt(history.Process(command.Client)) && f.Has(chaos.StallsReplica)
		if stalls && !f.Has(chaos.Blocks) {
			f.effects = append(slices.Clip(f.effects), chaos.Blocks)
			clear(r.timelines)
		}
	}
}

// calmBefore returns for how long no fault has been active before an event.
func (r *Run) calmBefore(e *history.Event) int64 {
	switch {
	case r.lastFault == nil:
		return Never
	case slices.ContainsFunc(r.recent, func(f *Fault) bool { return f.Until == Never }):
		return 0
	}
	return e.At - r.lastFault.At
}

// namesFirings reports whether the history names the faults that hit each request.
func (r *Run) namesFirings() bool { return r.Linked && len(r.byFiring) > 0 }

// firings returns the faults of a set, in the order of firing.
func (r *Run) firings(set history.Firings) (found Faults) {
	for _, number := range set.Numbers() {
		found = append(found, r.byFiring[number]...)
	}
	slices.SortFunc(found, func(a, b *Fault) int { return a.Fired.Seq - b.Fired.Seq })
	return found
}

// FaultsBetween returns the faults with one of the effects that lay on the attempt's client between two times.
func (t *Attempt) FaultsBetween(from, until int64, effects ...chaos.Effect) Faults {
	return t.FaultsOn(t.Thread, from, until, effects...)
}

// FaultsAt returns the faults with one of the effects that lay on the attempt's client at a time.
func (t *Attempt) FaultsAt(now int64, effects ...chaos.Effect) Faults {
	return t.FaultsBetween(now, now, effects...)
}

// Running returns for how much of an interval the holder's work could go on.
func (t *Attempt) Running(from, until int64) int64 {
	return t.FaultsBetween(from, until, Standstills...).Spare(from, until)
}

// Busy is the effect of a connection pool that other requests have emptied.
const Busy chaos.Effect = "busy"

// Groups of effects.
var (
	Standstills = []chaos.Effect{chaos.Stops, chaos.Hangs}        // the holder's work stands still
	Hindrances  = []chaos.Effect{chaos.Stops, chaos.Blocks, Busy} // the lock cannot talk to Redis

	StandstillsOrHindrances = slices.Concat(Standstills, Hindrances)
)

func (f *Fault) Has(effects ...chaos.Effect) bool {
	return slices.ContainsFunc(f.effects, func(e chaos.Effect) bool { return slices.Contains(effects, e) })
}

// aimsAt reports whether the fault lies on a process or on Redis.
func (f *Fault) aimsAt(process string) bool { return f.Process == "" || f.Process == process }

// Faults is a list in the order of firing.
type Faults []*Fault

// FaultsOn returns the faults with one of the effects that lay on a client or on Redis at some time
// between from and until.
func (r *Run) FaultsOn(client string, from, until int64, effects ...chaos.Effect) (found Faults) {
	found = slices.Collect(r.timelineOf(client, effects).backward(from, until))
	slices.Reverse(found)
	return found
}

// LastFaultOn returns the event of the last fault that [Run.FaultsOn] finds, or nil. Its cost does not grow
// with the interval.
func (r *Run) LastFaultOn(client string, from, until int64, effects ...chaos.Effect) *Event {
	for f := range r.timelineOf(client, effects).backward(from, until) {
		return f.Fired
	}
	return nil
}

// With returns the faults that have one of the effects.
func (fs Faults) With(effects ...chaos.Effect) Faults {
	return fs.Where(func(f *Fault) bool { return f.Has(effects...) })
}

// Where returns the faults that pass a test.
func (fs Faults) Where(test func(*Fault) bool) Faults {
	return slices.DeleteFunc(slices.Clone(fs), func(f *Fault) bool { return !test(f) })
}

// Since returns the faults that were not over before an event. It returns them all if they were.
func (fs Faults) Since(e *Event) Faults {
	if later := fs.Where(func(f *Fault) bool { return f.Until >= e.At }); later.Any() {
		return later
	}
	return fs
}

func (fs Faults) Any() bool { return len(fs) > 0 }

// Fired returns the event of the last fault, or nil.
func (fs Faults) Fired() *Event {
	if !fs.Any() {
		return nil
	}
	return fs[len(fs)-1].Fired
}

// End returns when all faults were over.
func (fs Faults) End() (end int64) {
	for _, f := range fs {
		end = max(end, f.Until)
	}
	return end
}

// Length returns the time from the start of the first fault to the end of the last.
func (fs Faults) Length() int64 {
	if !fs.Any() {
		return 0
	}
	return fs.End() - fs[0].Fired.At
}

// Spare returns how much of an interval no fault covers.
func (fs Faults) Spare(from, until int64) (free int64) {
	for _, f := range fs {
		free += max(0, min(f.Fired.At, until)-from)
		from = max(from, f.Until)
	}
	return free + max(0, until-from)
}

// LongestGap returns the longest part of an interval in which no fault fired or lasted.
func (fs Faults) LongestGap(from, until int64) (longest int64) {
	for _, f := range fs {
		longest = max(longest, min(f.Fired.At, until)-from)
		from = max(from, f.Until)
	}
	return max(longest, until-from)
}

// Recovery returns how long a client may need to see that the faults are over: its pauses between
// retries grow with an outage, up to go-redis's timeout.
func (fs Faults) Recovery() (sum int64) {
	var last *Fault
	for _, f := range fs {
		if last == nil || !f.isSameOutage(last) {
			sum += min(f.Until-f.Fired.At+LongestRetryPause, history.ReplyTimeout)
		}
		last = f
	}
	return sum
}

// isSameOutage reports whether a fault is part of an earlier one. An outage has an event for each thread and server,
// and each server may show it only at its next request.
func (f *Fault) isSameOutage(earlier *Fault) bool {
	onAnotherServer := f.Fired.Server != earlier.Fired.Server && f.Fired.At < earlier.Until
	return f.Fired.Fault == earlier.Fired.Fault && (f.Fired.At == earlier.Fired.At || onAnotherServer)
}

// FirstFault returns the event of the first fault that the run remembers, or nil.
func (r *Run) FirstFault() *Event { return r.AllFaults[:min(len(r.AllFaults), 1)].Fired() }

// firedAfter returns the faults that hit the process of an event, or Redis, from then until a time.
func (r *Run) firedAfter(e *Event, until int64) (found Faults) {
	first := sort.Search(len(r.AllFaults), func(i int) bool { return r.AllFaults[i].Fired.Seq > e.Seq })
	for _, f := range r.AllFaults[first:] {
		if f.Fired.At > until {
			break
		}
		if f.aimsAt(history.Process(e.Client)) && !f.Has(Busy) && history.FaultName(f.Fired.Fault) != chaos.Cancel {
			found = append(found, f)
		}
	}
	return found
}
