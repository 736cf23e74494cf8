package wording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// BaselineSteps says how to pass with today's findings, and fail on worse ones. The label of each step stands above its command.
func (v Review) BaselineSteps() (steps []Note) {
	if v.Compare == "" || v.Obstacle().Kind != verdict.NoObstacle {
		return nil
	}
	const purpose = "To fail only on what gets worse, "
	compare := purpose + "commit the results.json of this test, and run this"
	if v.Record != "" {
		steps, compare = []Note{{purpose + "record today's findings once", v.Record}}, "Then commit its results.json, and run this"
	}
	if len(v.Thresholds) > 0 {
		compare += ", which also checks your thresholds"
	}
	return append(steps, Note{compare, v.Compare})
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
