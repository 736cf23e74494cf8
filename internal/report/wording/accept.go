package wording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// BaselineSteps says how to pass with today's findings, and fail on worse ones. The label of each step stands above its command.
func (v Review) BaselineSteps() (steps []Note) {
	if v.Compare == "" || v.Obstacle().Kind != verdict.NoObstacle {
		return nil
	}
	const purpose = "To fail only on what gets worse, "
	if v.Record == "" {
		return []Note{{purpose + text.JoinSome(", ", v.thresholdsOfToday(), "commit the "+store.BaselineFile+" of this test, and run this"), v.Compare}}
	}
	record := purpose + "record today's findings once"
	if len(v.Thresholds) > 0 {
		record += ", which also checks your thresholds"
	}
	return []Note{{record, v.Record}, {"Then commit its " + store.BaselineFile + ", and run this", v.Compare}}
}

// thresholdsOfToday says how to change the thresholds that the lock misses, or returns "". No baseline excuses them.
func (v Review) thresholdsOfToday() string {
	var today, removed []string
	for _, t := range v.Thresholds {
		switch {
		case t.Status != results.ThresholdMissed:
		case t.GuaranteedMS > 0:
			today = append(today, t.Name+" to today's "+ExactMillis(t.GuaranteedMS))
		default:
			removed = append(removed, t.Name)
		}
	}
	return text.JoinSome(", ", text.Prefixed("set the threshold ", text.List(today)), text.Prefixed("remove the threshold ", text.List(removed)))
}

// AcceptLine says where to accept the open defects, and gives the exact text. Both are empty if
// accepting changes nothing, or if the lock is not the user's.
func (v Review) AcceptLine() (where, line string) {
	// A scenario that names the lock decides by its expectations alone.
	acceptable := func(i verdict.Item) bool { return !i.Cell.IsNamed() && i.Cell.Verdict != results.Pass }
	missing := v.ToAccept()
	if !IsOwn(v.Lock) || len(missing) == 0 || !slices.ContainsFunc(v.Items, acceptable) {
		return "", ""
	}
	entries := append(v.Accepts(), missing...)
	quoted := `"` + strings.Join(entries, `", "`) + `"`
	switch v.form() {
	case pythonAdapter:
		return "To accept these, set in the options of " + v.Lock, `"accept": [` + quoted + "]"
	case nodeAdapter:
		return "To accept these, set in the options of " + v.Lock, "accept: [" + quoted + "]"
	case javaAdapter:
		return "To accept these, set in the options of " + v.Lock, `"accept", List.of(` + quoted + ")"
	case lockSpec:
		return "To accept these, write in " + v.Lock, "accept: " + strings.Join(entries, ", ")
	}
	if v.InGoTest {
		return "To accept these, set in the Strategy", fmt.Sprintf("Accept: %#v", entries)
	}
	return "To accept these, pass", "-accept " + strings.Join(entries, ",")
}

// GoneText is the note on accepted defects that did not show, or "".
func (v Review) GoneText() string {
	if len(v.Gone) == 0 || v.Partial {
		return ""
	}
	return "accepted, but not seen in these runs: " + strings.Join(v.Gone, ", ") + "; if they are fixed, stop accepting them"
}
