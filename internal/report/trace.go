package report

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/timeline"
	"github.com/lockchaos/simrun/internal/report/wording"
)

// traceEvent is one event of the Chrome trace event format, which Perfetto and
// chrome://tracing open. Times are microseconds.
type traceEvent struct {
	Name  string         `json:"name"`
	Cat   string         `json:"cat,omitempty"`
	Phase string         `json:"ph"`
	TS    float64        `json:"ts"`
	Dur   *float64       `json:"dur,omitempty"`
	PID   int            `json:"pid"`
	TID   int            `json:"tid"`
	ID    int            `json:"id,omitempty"`
	Scope string         `json:"s,omitempty"`
	Bind  string         `json:"bp,omitempty"`
	Args  map[string]any `json:"args,omitempty"`
}

// Threads of a process in a trace, by their number.
const (
	threadState = iota + 1
	threadFault
	threadViolation
)

var threadNames = []string{threadState: "state", threadFault: "faults", threadViolation: "violation"}

// trackStride is added to a thread's number for each further track that it needs.
const trackStride = 10

type tracer struct {
	pid    map[string]int // client → process; "" is Redis
	out    []traceEvent
	slices []*slice
	flows  []flow
	named  map[[2]int]bool // process and thread
}

// slice is a span whose track is not assigned yet. Its times are nanoseconds.
type slice struct {
	traceEvent
	from, to int64
}

// flow is one end of an arrow, at the start of its slice.
type flow struct {
	traceEvent
	on *slice
}

// writeTrace writes a run in the Chrome trace event format: a process for each
// client and one for Redis, spans for what they were doing, instants for events,
// and an arrow for each violation, through the events that prove it.
func writeTrace(w io.Writer, e *evidence.Run) error {
	t := &tracer{pid: map[string]int{}, named: map[[2]int]bool{}}
	for i, l := range e.Lanes.Clients {
		t.process(l.Name, "client "+l.Name, i+1)
	}
	t.process("", e.Lanes.Redis.Name, len(e.Lanes.Clients)+1)
	t.lanes(e.Lanes)
	for i, v := range e.Violations() {
		t.violation(i+1, v, e)
	}
	t.assignTracks()
	slices.SortStableFunc(t.out, func(a, b traceEvent) int { return cmp.Compare(a.TS, b.TS) })
	h := e.Header
	other, err := json.Marshal(map[string]any{"scenario": h.Scenario, "strategy": h.Strategy, "seed": h.Seed, "mode": h.Mode})
	if err != nil {
		return err
	}
	// One event a line, so that two traces can be compared.
	lines := make([][]byte, len(t.out))
	for i := range t.out {
		if lines[i], err = json.Marshal(&t.out[i]); err != nil {
			return err
		}
	}
	_, err = fmt.Fprintf(w, "{\"displayTimeUnit\":\"ms\",\"otherData\":%s,\"traceEvents\":[\n%s\n]}\n", other, bytes.Join(lines, []byte(",\n")))
	return err
}

// name labels a process, or a thread of it.
func (t *tracer) name(kind string, pid, tid int, name string) {
	t.out = append(t.out, traceEvent{Name: kind, Phase: "M", PID: pid, TID: tid, Args: map[string]any{"name": name}})
}

func (t *tracer) process(client, name string, pid int) {
	t.pid[client] = pid
	t.name("process_name", pid, 0, name)
}

// micros converts to microseconds and rounds up. Otherwise a viewer that truncates to
// nanoseconds would see adjacent slices overlap.
func micros(ns int64) float64 {
	us := float64(ns) / 1e3
	for us*1e3 < math.MaxInt64 && int64(us*1e3) < ns { // a larger value overflows int64
		us = math.Nextafter(us, math.Inf(1))
	}
	return us
}

func (t *tracer) add(e traceEvent) {
	if thread := [2]int{e.PID, e.TID}; !t.named[thread] {
		t.named[thread] = true
		name := threadNames[e.TID%trackStride]
		if further := e.TID / trackStride; further > 0 {
			name = fmt.Sprintf("%s %d", name, further+1)
		}
		t.name("thread_name", e.PID, e.TID, name)
	}
	t.out = append(t.out, e)
}

func (t *tracer) span(name, cat string, pid, tid int, from, to int64, args map[string]any) *slice {
	dur := micros(to - from)
	s := &slice{traceEvent{Name: name, Cat: cat, Phase: "X", TS: micros(from), Dur: &dur, PID: pid, TID: tid, Args: args}, from, to}
	t.slices = append(t.slices, s)
	return s
}

// assignTracks spreads overlapping slices over tracks, because a viewer drops them unless they
// nest. Slices of violations must not even nest, or their arrows would be ambiguous.
func (t *tracer) assignTracks() {
	slices.SortStableFunc(t.slices, func(a, b *slice) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(b.to, a.to)) })
	open := map[[2]int][]*slice{} // on each track, the outermost first
	for _, s := range t.slices {
		nests := s.TID != threadViolation
		for ; ; s.TID += trackStride {
			track := [2]int{s.PID, s.TID}
			around := slices.DeleteFunc(open[track], func(o *slice) bool { return o.to <= s.from })
			open[track] = around
			if len(around) == 0 || nests && s.to <= around[len(around)-1].to {
				open[track] = append(around, s)
				break
			}
		}
		t.add(s.traceEvent)
	}
	for _, f := range t.flows {
		f.TID = f.on.TID
		t.add(f.traceEvent)
	}
}

func (t *tracer) lanes(l timeline.Timeline) {
	for _, c := range l.Clients {
		for _, s := range c.Spans {
			t.span(string(s.State), "client", t.pid[c.Name], threadState, s.From, s.To, map[string]any{"section": s.Section, "n": s.Seq})
		}
		t.instants(c.Marks, t.pid[c.Name], threadState)
	}
	for _, s := range l.Redis.Spans {
		t.span("owner "+s.Owner, "redis", t.pid[""], threadState, s.From, s.To, map[string]any{"owner": s.Owner, "n": s.Seq})
	}
	t.instants(l.Redis.Marks, t.pid[""], threadState)
	t.instants(l.Harness, t.pid[""], threadState)
	for _, s := range l.Faults {
		t.span(history.FaultName(s.Fault), "fault", t.processOf(s.Client), threadFault, s.From, s.To,
			map[string]any{"fault": s.Fault, "proof": s.Detail, "n": s.Seq})
	}
}

// processOf returns the process of a client, or Redis's if it has no lane.
func (t *tracer) processOf(client string) int { return cmp.Or(t.pid[client], t.pid[""]) }

func (t *tracer) instants(marks []timeline.Mark, pid, tid int) {
	for _, m := range marks {
		t.add(traceEvent{
			Name: string(m.Kind), Cat: "event", Phase: "i", TS: micros(m.At), PID: pid, TID: tid, Scope: "t",
			Args: map[string]any{"text": m.Text, "n": m.Seq},
		})
	}
}

// violation draws an arrow from each proving event to the next. An arrow needs
// a slice at both ends, so each event gets one that is long enough to see.
func (t *tracer) violation(id int, v check.Violation, run *evidence.Run) {
	const length = int64(time.Millisecond)
	proof := wording.Map(slices.Compact(slices.Sorted(slices.Values(v.Events))), run.Event)
	proof = slices.DeleteFunc(proof, func(e *history.Event) bool { return e.Seq == 0 }) // the history may be cut short
	for i, e := range proof {
		pid := t.processOf(e.Client)
		on := t.span(v.Property+": "+string(e.Kind), "violation", pid, threadViolation, e.At, e.At+length,
			map[string]any{"text": v.Text, "n": e.Seq})
		if len(proof) < 2 {
			continue
		}
		end := traceEvent{Name: v.Property, Cat: "violation", Phase: "t", TS: micros(e.At), PID: pid, ID: id}
		switch i {
		case 0:
			end.Phase = "s"
		case len(proof) - 1:
			end.Phase, end.Bind = "f", "e"
		}
		t.flows = append(t.flows, flow{end, on})
	}
}
