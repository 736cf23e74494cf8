package picture

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// SweepGrid arranges the runs of a sweep by message and fault. The page and the picture show it.
type SweepGrid struct {
	results.Sweep
	Tried  []results.SweptFault // those with a run, and so with a line of cells
	Groups []SweptSeeds
}

// SweptSeeds is one workload with all its seeds.
type SweptSeeds struct {
	Name  string
	Seeds []results.SweptWorkload
	Worst int // the first of Seeds with the worst outcome
}

// NewSweepGrid arranges a sweep.
func NewSweepGrid(s results.Sweep) SweepGrid {
	s = wording.MarkPartlyJudged(s)
	g, tried := SweepGrid{Sweep: s}, map[string]bool{}
	for _, seeds := range wording.GroupBy(s.Workloads, func(w results.SweptWorkload) string { return w.Scenario }) {
		group := SweptSeeds{Name: wording.WorkloadName(seeds[0].Scenario), Seeds: seeds}
		worst := WorstOf(seeds[0])
		for i, w := range seeds {
			if outcome := WorstOf(w); wording.CompareSwept(outcome, worst) < 0 {
				group.Worst, worst = i, outcome
			}
			for _, m := range w.Messages {
				for _, run := range m.Runs {
					tried[faultOf(run)] = true
				}
			}
		}
		g.Groups = append(g.Groups, group)
	}
	g.Tried = slices.DeleteFunc(slices.Clone(s.Faults), func(f results.SweptFault) bool { return !tried[f.Name] })
	return g
}

// faultOf names the fault of a run without the number of its call, so that all calls of a script share a cell.
func faultOf(run results.SweptRun) string { return strings.TrimRight(run.Fault, "0123456789") }

// WorstOf returns the worst outcome of a workload, with or without a fault.
func WorstOf(w results.SweptWorkload) results.SweepOutcome {
	worst := w.Outcome
	for _, m := range w.Messages {
		for _, run := range m.Runs {
			if wording.CompareSwept(run.Outcome, worst) < 0 {
				worst = run.Outcome
			}
		}
	}
	return worst
}

// Cells returns the runs of a message for each fault of Tried. The first run of a cell is the one that it shows.
func (g SweepGrid) Cells(m results.SweptMessage) [][]results.SweptRun {
	// A run that was not reached must not hide behind one that found nothing.
	rank := func(run results.SweptRun) int {
		if run.Outcome == results.SweptHolds || run.Outcome == wording.SweptPartly {
			return len(wording.SweepOutcomes)
		}
		return slices.Index(wording.SweepOutcomes, run.Outcome)
	}
	return wording.Map(g.Tried, func(f results.SweptFault) []results.SweptRun {
		runs := slices.DeleteFunc(slices.Clone(m.Runs), func(run results.SweptRun) bool { return faultOf(run) != f.Name })
		slices.SortStableFunc(runs, func(a, b results.SweptRun) int { return rank(a) - rank(b) })
		return runs
	})
}

var sweptMarks = map[results.SweepOutcome]string{
	results.SweptDefect: "×", results.SweptAccepted: "!", results.SweptLimit: "~", results.SweptHolds: "·", results.SweptNotReached: "–",
	wording.SweptPartly: "○",
}

// Mark returns the sign that tells the outcome of a run without colour. A defect has its number.
func (g SweepGrid) Mark(run results.SweptRun) string {
	for _, name := range run.Causes {
		if n := verdict.DefectNumber(g.Sweep, name); n > 0 && run.Outcome == results.SweptDefect {
			return strconv.Itoa(n)
		}
	}
	return cmp.Or(sweptMarks[run.Outcome], "?")
}

// SweptKey is an entry of a sweep's legend.
type SweptKey struct {
	Outcome    results.SweepOutcome
	Mark, Name string
	Text       string
}

// DefectKeys explains the number of each defect.
func (g SweepGrid) DefectKeys() (keys []SweptKey) {
	for i, entry := range g.Defects {
		// What is unexplained has an entry for each workload, and one number.
		if name, _, _ := strings.Cut(entry, ":"); verdict.DefectNumber(g.Sweep, name) == i+1 {
			known, _ := cause.Lookup(name)
			keys = append(keys, SweptKey{results.SweptDefect, strconv.Itoa(i + 1), name, known.Harm})
		}
	}
	return keys
}

// OutcomeKeys explains the other marks, and counts the single faults that have them.
func (g SweepGrid) OutcomeKeys() (keys []SweptKey) {
	counts := g.Singles()
	var long []SweptKey // these need a line of their own, so they come last
	for _, o := range wording.SweepOutcomes {
		if counts[o] == 0 || o == results.SweptDefect {
			continue
		}
		key := SweptKey{o, g.Mark(results.SweptRun{Outcome: o}), wording.SweptText(o), text.Count(counts[o], "run")}
		if o == wording.SweptPartly {
			key.Text += " without a violation, but " + wording.PartlyJudgedText(g.Sweep)
			long = append(long, key)
		} else {
			keys = append(keys, key)
		}
	}
	return append(keys, long...)
}

// HasGrid reports whether any message of the workload got faults.
func (s SweptSeeds) HasGrid() bool {
	return slices.ContainsFunc(s.Seeds, func(w results.SweptWorkload) bool { return len(w.Messages) > 0 })
}

// Counts counts the runs with one fault by their outcome. For a workload without them, it counts the seeds.
func (s SweptSeeds) Counts() map[results.SweepOutcome]int {
	counts := results.Sweep{Workloads: s.Seeds}.Singles()
	if !s.HasGrid() {
		for _, w := range s.Seeds {
			counts[w.Outcome]++
		}
	}
	return counts
}

// Remark says what the cells of a workload do not show, or returns "".
func (s SweptSeeds) Remark() string {
	var remarks []string
	if s.HasGrid() && slices.ContainsFunc(s.Seeds, func(w results.SweptWorkload) bool { return w.Outcome == results.SweptDefect }) {
		remarks = append(remarks, "fails even without a fault")
	}
	if i := slices.IndexFunc(s.Seeds, func(w results.SweptWorkload) bool { return w.GivenUp != "" }); i >= 0 {
		remarks = append(remarks, "gave up: "+s.Seeds[i].GivenUp)
	} else if !s.HasGrid() {
		remarks = append(remarks, "runs without faults")
	}
	return strings.Join(remarks, "; ")
}

// MessageName names a command as Redis's manual does, or says that a published message arrives.
func MessageName(m results.SweptMessage) string {
	if m.Command == sweep.Published {
		return "is notified"
	}
	return strings.ToUpper(m.Command)
}
