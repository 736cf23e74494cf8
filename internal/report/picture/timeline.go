package picture

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/explain"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/timeline"
)

// TimelineData is the JSON from which the page's timeline.js draws a run. Spans and marks are
// arrays, to keep the page small. Times are virtual milliseconds.
type TimelineData struct {
	Start  float64    `json:"start"`
	End    float64    `json:"end"`
	Focus  [2]float64 `json:"focus"`  // the window that opens first
	Lanes  []string   `json:"lanes"`  // from the top: faults (if any), clients, Redis
	Spans  [][7]any   `json:"spans"`  // lane, state, from, to, Seq, label, the lane that a fault hits or -1
	Marks  [][5]any   `json:"marks"`  // Seq, lane, time, kind, text
	Faults bool       `json:"faults"` // lane 0 shows faults
	At     float64    `json:"at"`     // when the violation was complete; -1 if there is none
	Name   string     `json:"name"`   // of the violated property
	Proof  []int      `json:"proof"`  // Seq of the events that prove the violation
}

var activityLabels = map[timeline.State]string{explain.Lost: "in section, lock lost", explain.Rollback: "rolling back", explain.Dead: "crashed"}

// Timeline lays out t, which is e.Lanes or a window of it.
func Timeline(t timeline.Timeline, e *evidence.Run) *TimelineData {
	v := &TimelineData{Start: millis(t.Start), End: millis(t.End), At: -1, Faults: len(t.Faults) > 0, Proof: []int{}}
	if v.Faults {
		v.Lanes = append(v.Lanes, "faults")
	}
	first := len(v.Lanes)
	for _, c := range t.Clients {
		v.Lanes = append(v.Lanes, c.Name)
	}
	for _, s := range t.Faults {
		v.addSpan(0, s, history.FaultName(s.Fault), slices.Index(v.Lanes, s.Client))
	}
	for i, c := range t.Clients {
		for _, s := range c.Spans {
			v.addSpan(first+i, s, cmp.Or(activityLabels[s.State], string(s.State)), -1)
		}
		v.addMarks(first+i, c.Marks)
	}
	redis := len(v.Lanes)
	v.Lanes = append(v.Lanes, t.Redis.Name)
	for _, s := range t.Redis.Spans {
		v.addSpan(redis, s, s.Owner, -1)
	}
	v.addMarks(redis, slices.Concat(t.Redis.Marks, t.Harness))
	v.addMarks(0, t.FaultMarks)
	v.focus(t, e)
	return v
}

func (v *TimelineData) addSpan(lane int, s timeline.Span, label string, hits int) {
	v.Spans = append(v.Spans, [7]any{lane, s.State, millis(s.From), millis(s.To), s.Seq, label, hits})
}

func (v *TimelineData) addMarks(lane int, marks []timeline.Mark) {
	for _, m := range marks {
		if m.Kind != history.End {
			v.Marks = append(v.Marks, [5]any{m.Seq, lane, millis(m.At), m.Kind, m.Text})
		}
	}
}

// focus opens the timeline on the steps of its violation, with a margin.
func (v *TimelineData) focus(t timeline.Timeline, e *evidence.Run) {
	from, to := t.Start, t.End
	if e.Violation != nil {
		v.At, v.Name, v.Proof = millis(e.Violation.At), e.Property, e.Violation.Events
		from, to = e.FirstProof(), max(e.Violation.At, e.Damage.At)
		for _, s := range e.Steps {
			from, to = min(from, s.At), max(to, s.At)
		}
		margin := max((to-from)/12, int64(5*time.Millisecond))
		from, to = max(t.Start-margin/4, from-margin), min(t.End, to+margin)
	}
	v.Focus = [2]float64{millis(from), millis(to)}
}

// millis converts nanoseconds to milliseconds, rounded to the microsecond.
func millis(ns int64) float64 { return math.Round(float64(ns)/1e3) / 1e3 }
