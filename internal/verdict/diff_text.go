package verdict

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
)

// This file describes how the results of scenarios have changed.

// ChangeWords has the word for each change of a result.
var ChangeWords = map[results.Change]string{
	results.Worse: "worse", results.Better: "better", results.Otherwise: "changed", results.Replaced: "differs", results.Added: "new",
}

// ChangedCells lists the cells that are not unchanged.
func ChangedCells(d results.Diff) []results.CellDiff {
	return slices.DeleteFunc(slices.Clone(d.Cells), func(c results.CellDiff) bool { return c.Change == results.Unchanged })
}

// DiffSummary is the first sentence of a diff.
func DiffSummary(d results.Diff) string {
	if lead := guaranteeLead(d); lead != "" {
		return lead + ". In the scenarios, " + diffSentence(d)
	}
	if slices.ContainsFunc(d.Cells, results.CellDiff.MissesOwnExpectation) && d.Count(results.Worse) == 0 {
		return "an expectation is missed, which no baseline excuses; " + diffSentence(d)
	}
	return diffSentence(d)
}

// diffSentence counts the changes: "1 result got worse, 2 got better, 99 are unchanged".
func diffSentence(d results.Diff) string {
	var parts []string
	for _, p := range []struct {
		change    results.Change
		one, many string
	}{
		{results.Worse, "got worse", "got worse"},
		{results.Better, "got better", "got better"},
		{results.Otherwise, "changed", "changed"},
		{results.Replaced, "has a changed scenario", "have a changed scenario"},
		{results.Added, "is new", "are new"},
		{results.Removed, "is gone", "are gone"},
		{results.Unchanged, "is unchanged", "are unchanged"},
	} {
		n, verb := d.Count(p.change), p.many
		switch {
		case n == 0:
			continue
		case n == 1:
			verb = p.one
		}
		count := text.Number(n)
		if len(parts) == 0 {
			count = text.Count(n, "result")
		}
		parts = append(parts, count+" "+verb)
	}
	counts := strings.Join(parts, ", ")
	if d.Comparable() {
		return counts + "."
	}
	if counts != "" {
		counts = ": " + counts
	}
	return "nothing to compare, since no result is in both" + counts + "."
}

// ShiftsText lists the counts that changed: "overlap 40 → 99". name formats the name of a property.
func ShiftsText(c results.CellDiff, name func(string) string) string {
	if len(c.Shifts) == 0 {
		return ""
	}
	var counts []string
	for _, s := range c.Shifts {
		count := fmt.Sprintf("%s %s → %s", name(s.Name), text.Number(s.Was), text.Number(s.Is))
		if s.Was == 0 && s.Is == 0 {
			count = name(s.Name) + " " + shiftAtWorstMoments(c, s)
		} else if s.Change == results.Otherwise && s.Name != results.FinishedSections {
			count += " (may be chance)"
		}
		counts = append(counts, count)
	}
	runs := text.Count(c.Is.Runs, "run")
	if c.Was.Runs != c.Is.Runs {
		runs = text.Number(c.Was.Runs) + " → " + runs
	}
	return strings.Join(counts, ", ") + " in " + runs
}

// DiffNotes lists other differences that may explain the changes.
func DiffNotes(d results.Diff, name func(string) string) (notes []string) {
	version := func(r results.Results) string {
		if r.Made == nil {
			return "unknown"
		}
		return r.Made.Simrun
	}
	differ := func(what, was, is string) {
		if was != is {
			notes = append(notes, fmt.Sprintf("%s: %s → %s", what, name(was), name(is)))
		}
	}
	notes = guaranteeNotes(d, name)
	differ("version of simrun", version(d.Old), version(d.New))
	differ("mode", d.Old.Mode, d.New.Mode)
	var changed []string
	for _, c := range d.Cells {
		if c.ScenarioChanged && !slices.Contains(changed, name(c.Scenario)) {
			changed = append(changed, name(c.Scenario))
		}
	}
	if len(changed) > 0 {
		notes = append(notes, "the scenario itself changed since the baseline: "+text.Some(changed))
	}
	if fewer := fewerRuns(d); fewer > 0 {
		notes = append(notes, text.Count(fewer, "result")+" had fewer runs than before, so rare violations may be missing")
	}
	if d.Old.Interrupted {
		notes = append(notes, "the earlier run was interrupted: it is not complete")
	}
	if d.New.Interrupted {
		notes = append(notes, "the later run was interrupted: it is not complete")
	}
	return notes
}

func fewerRuns(d results.Diff) (n int) {
	for _, c := range d.Cells {
		if c.Was != nil && c.Is != nil && c.Is.Runs < c.Was.Runs {
			n++
		}
	}
	return n
}

func shiftAtWorstMoments(c results.CellDiff, s results.Shift) string {
	switch {
	case !c.Was.Violates(s.Name):
		return "0 → at a worst moment"
	case !c.Is.Violates(s.Name):
		return "at a worst moment → 0"
	case s.Change == results.Worse:
		return "at a further worst moment"
	}
	return "at fewer worst moments"
}
