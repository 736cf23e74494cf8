// Package timeline turns a recorded history into lanes: what each client was
// doing, who owned the key in Redis, and which faults were in force, as spans
// and marks ordered by virtual time.
//
// The page, the pictures and trace.json all draw from these lanes, so they agree.
package timeline

import (
	"fmt"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/explain"
)

// State is what a lane shows during a span: a client's activity, [Owned] or [Fault].
type State = explain.Activity

// The states of Redis's lane and of the faults.
const (
	Owned State = "owned" // the key has an owner
	Fault State = "fault" // a fault is in force
)

// Span is a stretch of a lane. Times are virtual nanoseconds; From == To for
// a fault that is over at once.
type Span struct {
	State   State
	From    int64
	To      int64
	Seq     int    // the event that opened it
	Section int    // of a client's span, if it is in a section
	Owner   string // of an Owned span
	Fault   string // id of a Fault span, as "1:pause"
	Client  string // target of a Fault span; empty for a fault of the server
	Detail  string // proof of a Fault span
}

// Mark is one event on a lane.
type Mark struct {
	Seq  int
	At   int64 // virtual nanoseconds
	Kind history.Kind
	Text string // one sentence for people
}

// Lane is one row. Spans and marks are in the order of time.
type Lane struct {
	Name  string
	Spans []Span
	Marks []Mark
}

// Timeline is a whole run, or a window of it.
type Timeline struct {
	Start, End int64 // virtual nanoseconds
	Clients    []Lane
	Redis      Lane   // who owned the key
	Faults     []Span // in the order in which they fired
	FaultMarks []Mark
	Harness    []Mark // findings and residue that name no client
}

// Build makes the lanes of a history. Commands, errors and published messages are too many to draw, so
// they get a mark only if keep lists their Seq.
func Build(h history.Header, events []history.Event, keep ...int) Timeline {
	b := &builder{follower: explain.Follow(h, events), running: map[target]int{}}
	b.t.Redis.Name = h.ServerName()
	b.follow(&history.Event{}) // gives idle clients a lane too
	for i := range events {
		e := &events[i]
		text := b.follower.Event(e)
		b.follow(e)
		message := e.IsAnyCommand() || e.Kind == history.Errored || e.Kind == history.Published
		if !message || e.Client != "" && slices.Contains(keep, e.Seq) {
			marks := b.event(e)
			*marks = append(*marks, Mark{Seq: e.Seq, At: e.At, Kind: e.Kind, Text: text})
		}
		b.t.End = e.At
	}
	return b.finish()
}

// target identifies a fault in force. One fault may hit several clients or servers at once.
type target struct {
	fault, client string
	server        int
}

type builder struct {
	t        Timeline
	follower explain.Follower
	open     []Span         // the current span of each of t.Clients
	owned    *Span          // the current span of the key; nil if it has no owner
	running  map[target]int // index in t.Faults of a fault in force
}

// follow starts a new span for each client whose activity the event changed.
func (b *builder) follow(e *history.Event) {
	i := 0
	for name, doing := range b.follower.Activities() {
		if i == len(b.open) {
			b.open = append(b.open, Span{})
			b.t.Clients = append(b.t.Clients, Lane{Name: name})
		}
		if b.open[i].State != doing {
			b.end(i, e.At)
			next := Span{State: doing, From: e.At, Seq: e.Seq, Section: b.open[i].Section}
			if name == e.Client && e.Section != 0 {
				next.Section = e.Section
			}
			b.open[i] = next
		}
		i++
	}
}

// end ends the span of a client.
func (b *builder) end(i int, at int64) {
	if s := b.open[i]; s.State != "" && at > s.From {
		s.To = at
		b.t.Clients[i].Spans = append(b.t.Clients[i].Spans, s)
	}
}

// event updates the spans of the key and the faults. It returns the marks of the event's lane.
func (b *builder) event(e *history.Event) *[]Mark {
	switch e.Kind {
	case history.Locked:
		b.endKey(e.At)
		b.owned = &Span{State: Owned, From: e.At, Seq: e.Seq, Owner: e.Client}
	case history.Unlocked, history.Expired:
		b.endKey(e.At)
	case history.Renewed, history.Shortened, history.Changed:
	case history.Fired, history.Over:
		b.fault(e)
		return &b.t.FaultMarks
	default:
		if i := slices.IndexFunc(b.t.Clients, func(l Lane) bool { return l.Name == e.Client }); i >= 0 {
			return &b.t.Clients[i].Marks
		}
		return &b.t.Harness
	}
	return &b.t.Redis.Marks
}

func (b *builder) endKey(at int64) {
	if b.owned != nil {
		b.owned.To = at
		b.t.Redis.Spans = append(b.t.Redis.Spans, *b.owned)
	}
	b.owned = nil
}

func (b *builder) fault(e *history.Event) {
	k := target{e.Fault, e.Client, e.Server}
	if e.Kind == history.Over {
		if i, ok := b.running[k]; ok {
			b.t.Faults[i].To = e.At
			delete(b.running, k)
		}
		return
	}
	if e.Dur > 0 { // otherwise it was over at once
		b.running[k] = len(b.t.Faults)
	}
	b.t.Faults = append(b.t.Faults, Span{
		State: Fault, From: e.At, To: e.At, Seq: e.Seq, Fault: e.Fault, Client: e.Client, Detail: e.Detail,
	})
}

// finish ends what is still open at the end of the history.
func (b *builder) finish() Timeline {
	for i := range b.open {
		b.end(i, b.t.End)
	}
	b.endKey(b.t.End)
	for _, i := range b.running {
		b.t.Faults[i].To = b.t.End
	}
	return b.t
}

// Clock formats a virtual time to the millisecond: "45.003 s".
func Clock(ns int64) string { return fmt.Sprintf("%.3f s", float64(ns)/1e9) }

// Clip reduces a timeline to a window of about limit marks, which includes the events whose
// Seq is in keep. It reports whether it cut anything.
func (t Timeline) Clip(keep []int, limit int) (Timeline, bool) {
	marks := t.Marks()
	if len(marks) <= limit {
		return t, false
	}
	kept := func(m Mark) bool { return slices.Contains(keep, m.Seq) }
	lo, hi := max(0, slices.IndexFunc(marks, kept)), len(marks)-1
	for hi > lo && !kept(marks[hi]) {
		hi--
	}
	if hi-lo+1 < limit {
		lo = max(0, lo-(limit-(hi-lo+1))/2)
		hi = min(len(marks)-1, lo+limit-1)
		lo = max(0, hi-limit+1)
	}
	from, to := marks[lo].At, marks[hi].At
	if lo == 0 {
		from = t.Start
	}
	if hi == len(marks)-1 {
		to = t.End
	}
	stay := thin(marks[lo:hi+1], kept, limit)
	return t.cut(from, to, stay), true
}

// Marks lists the marks of all lanes in the order of the history.
func (t Timeline) Marks() []Mark {
	all := slices.Concat(t.Redis.Marks, t.FaultMarks, t.Harness)
	for _, l := range t.Clients {
		all = append(all, l.Marks...)
	}
	slices.SortFunc(all, func(a, b Mark) int { return a.Seq - b.Seq })
	return all
}

// thin returns the Seq of the marks that stay. It drops routine kinds while more than limit are left.
func thin(marks []Mark, kept func(Mark) bool, limit int) map[int]bool {
	drop := [][]history.Kind{
		{history.Renewed},
		{history.Read, history.Checked, history.Waiting, history.Released, history.Done},
		{history.Acquired, history.Left, history.Releasing, history.Refused},
	}
	for _, kinds := range drop {
		if len(marks) <= limit {
			break
		}
		marks = slices.DeleteFunc(slices.Clone(marks), func(m Mark) bool {
			return !kept(m) && slices.Contains(kinds, m.Kind)
		})
	}
	stay := make(map[int]bool, len(marks))
	for _, m := range marks {
		stay[m.Seq] = true
	}
	return stay
}

func (t Timeline) cut(from, to int64, stay map[int]bool) Timeline {
	out := Timeline{Start: from, End: to}
	marks := func(in []Mark) []Mark {
		return slices.DeleteFunc(slices.Clone(in), func(m Mark) bool { return !stay[m.Seq] })
	}
	spans := func(in []Span) (keep []Span) {
		for _, s := range in {
			if s.To >= from && s.From <= to {
				s.From, s.To = max(s.From, from), min(s.To, to)
				keep = append(keep, s)
			}
		}
		return keep
	}
	for _, l := range t.Clients {
		out.Clients = append(out.Clients, Lane{Name: l.Name, Spans: spans(l.Spans), Marks: marks(l.Marks)})
	}
	out.Redis = Lane{Name: t.Redis.Name, Spans: spans(t.Redis.Spans), Marks: marks(t.Redis.Marks)}
	out.Faults, out.FaultMarks, out.Harness = spans(t.Faults), marks(t.FaultMarks), marks(t.Harness)
	return out
}
