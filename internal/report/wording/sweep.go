package wording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// SweepBound says what a sweep has tried, and what it found: "all 1,214 single faults at 71 messages
// of 5 workloads: no defect".
func SweepBound(s results.Sweep) string {
	const few = 3 // a report lists all defects elsewhere
	messages, calm := verdict.SweepExtent(s)
	var workloads []string
	for _, w := range s.Workloads {
		if len(w.Messages) > 0 && !slices.Contains(workloads, w.Scenario) {
			workloads = append(workloads, w.Scenario)
		}
	}
	said := fmt.Sprintf("%s at %s of %s", judgedOf(s.Singles(), "single fault", true), text.Count(messages, "message"), text.Count(len(workloads), "workload"))
	if p := s.Pairs; p != nil {
		said += ", and " + judgedOf(p.Outcomes, "pair", p.Done == p.Firsts)
	}
	if calm > 0 {
		said += ", and " + text.Count(calm, "run") + " without faults"
	}
	if messages+calm == 0 {
		said = nothingTried
	}
	switch {
	case len(s.Defects) > few:
		return said + ": " + sweepFound(s)
	case len(s.Defects) > 0:
		return said + ": " + sweepFound(s) + " (" + strings.Join(s.Defects, ", ") + ")"
	case messages+calm == 0:
		return nothingTried
	}
	return said + ": " + sweepFound(s)
}

const nothingTried = "no fault was tried"

func sweepFound(s results.Sweep) string {
	switch {
	case len(s.Defects) > 0:
		// An unexplained violation has one entry for each workload, but one name.
		names := Map(s.Defects, func(entry string) string { name, _, _ := strings.Cut(entry, ":"); return name })
		return text.Count(len(slices.Compact(names)), "defect")
	case len(s.Accepted) > 0:
		return "no new defect"
	}
	return "no defect"
}

// judgedOf counts the runs that got a verdict: "all 12 pairs" or "10 of 12 pairs".
func judgedOf(outcomes map[results.SweepOutcome]int, noun string, complete bool) string {
	all := 0
	for _, n := range outcomes {
		all += n
	}
	switch judged := all - outcomes[results.SweptUnknown] - outcomes[results.SweptNotReached]; {
	case judged < all:
		return text.Number(judged) + " of " + text.Count(all, noun)
	case complete:
		return "all " + text.Count(all, noun)
	}
	return text.Count(all, noun)
}

// SweepGaps lists what a sweep has skipped or not reached.
func SweepGaps(s results.Sweep) (gaps []string) {
	outcomes, thinned := s.Singles(), 0
	for _, w := range s.Workloads {
		thinned += w.Thinned
	}
	if p := s.Pairs; p != nil {
		if p.Done < p.Firsts {
			gaps = append(gaps, fmt.Sprintf("only %s of %s got their second faults", text.Number(p.Done), text.Count(p.Firsts, "first fault")))
		}
		thinned += p.Thinned
		for outcome, n := range p.Outcomes {
			outcomes[outcome] += n
		}
	}
	if thinned > 0 {
		gaps = append(gaps, text.Count(thinned, "repeated message")+" skipped")
	}
	if n := outcomes[results.SweptNotReached]; n > 0 {
		gaps = append(gaps, text.Count(n, "fault")+" not reached")
	}
	if n := outcomes[results.SweptUnknown]; n > 0 {
		gaps = append(gaps, text.Count(n, "run")+" unknown"+firstUnknown(s))
	}
	for _, alike := range GroupBy(s.Workloads, func(w results.SweptWorkload) string { return w.GivenUp }) {
		if why := alike[0].GivenUp; why != "" {
			names := slices.Compact(Map(alike, func(w results.SweptWorkload) string { return w.Scenario }))
			gaps = append(gaps, "gave up "+text.List(names)+": "+why)
		}
	}
	return gaps
}

// firstUnknown names the first unknown run with a single fault, and gives its reason. It returns ""
// if there is none, because results keep only the counts of the runs with pairs.
func firstUnknown(s results.Sweep) string {
	for _, w := range s.Workloads {
		for _, m := range w.Messages {
			for _, run := range m.Runs {
				if run.Outcome == results.SweptUnknown && run.Text != "" {
					return " (" + run.Scenario + ": " + run.Text + ")"
				}
			}
		}
	}
	return ""
}

// SweepText is [SweepBound] with its gaps.
func SweepText(s results.Sweep) string {
	return strings.Join(append([]string{SweepBound(s)}, SweepGaps(s)...), "; ")
}

// SweepHeadline says in short what a sweep has found: "token: 2 defects after all 1,214 single faults at 71 messages".
func SweepHeadline(r results.Results, s results.Sweep) (g results.Guarantee, sentence string) {
	messages, calm := verdict.SweepExtent(s)
	sentence = s.Strategy + ": " + sweepFound(s) + " after "
	switch {
	case messages > 0:
		sentence += judgedOf(s.Singles(), "single fault", true) + " at " + text.Count(messages, "message")
	case calm > 0:
		sentence += text.Count(calm, "run") + " without faults"
	case len(s.Defects) > 0:
		sentence += "its runs without faults"
	default:
		return results.Unclear, s.Strategy + ": " + nothingTried
	}
	if p := s.Pairs; p != nil {
		sentence += ", and " + judgedOf(p.Outcomes, "pair", p.Done == p.Firsts)
	}
	return verdict.OfSweep(r, s), sentence
}

// SweptPartly is how reports show a run that found nothing in a workload that switches properties
// off. results.json stores it as [results.SweptHolds].
const SweptPartly results.SweepOutcome = "partly-judged"

// SweepOutcomes lists the outcomes that reports show, the worst first.
var SweepOutcomes = []results.SweepOutcome{
	results.SweptDefect, results.SweptAccepted, results.SweptUnknown, results.SweptLimit, SweptPartly, results.SweptHolds, results.SweptNotReached,
}

// CompareSwept orders outcomes as in [SweepOutcomes].
func CompareSwept(a, b results.SweepOutcome) int {
	return slices.Index(SweepOutcomes, a) - slices.Index(SweepOutcomes, b)
}

// MarkPartlyJudged returns a copy of a sweep in which the outcome [SweptPartly] is filled in.
func MarkPartlyJudged(s results.Sweep) results.Sweep {
	s.Workloads = Map(s.Workloads, func(w results.SweptWorkload) results.SweptWorkload {
		if len(w.NotJudged) == 0 {
			return w
		}
		said := "no violation was found, but " + cannotCheck(w.NotJudged)
		mark := func(run results.SweptRun) results.SweptRun {
			if run.Outcome == results.SweptHolds {
				run.Outcome, run.Text = SweptPartly, said
			}
			return run
		}
		w.SweptRun = mark(w.SweptRun)
		w.Messages = Map(w.Messages, func(m results.SweptMessage) results.SweptMessage {
			m.Runs = Map(m.Runs, mark)
			return m
		})
		return w
	})
	return s
}

// PartlyJudgedText names the properties that a sweep cannot judge: "simrun cannot check orphan for this lock".
func PartlyJudgedText(s results.Sweep) string {
	var properties []string
	for _, w := range s.Workloads {
		properties = append(properties, w.NotJudged...)
	}
	slices.Sort(properties)
	return cannotCheck(slices.Compact(properties))
}

func cannotCheck(properties []string) string {
	return "simrun cannot check " + text.List(properties) + " for this lock"
}

// SweptText says what an outcome means.
func SweptText(o results.SweepOutcome) string {
	return cmp.Or(map[results.SweepOutcome]string{
		results.SweptAccepted: "accepted defect", results.SweptLimit: "known risk", results.SweptHolds: "ok", results.SweptNotReached: "not reached",
		SweptPartly: "partly judged",
	}[o], string(o))
}

// SweptCounts counts runs by their outcome: "12 with a defect, 9 with a known risk, 67 ok".
func SweptCounts(outcomes map[results.SweepOutcome]int) string {
	words := map[results.SweepOutcome]string{results.SweptDefect: "with a defect", results.SweptAccepted: "accepted", results.SweptLimit: "with a known risk"}
	var counts []string
	for _, o := range SweepOutcomes {
		if outcomes[o] > 0 {
			counts = append(counts, text.Number(outcomes[o])+" "+cmp.Or(words[o], SweptText(o)))
		}
	}
	return strings.Join(counts, ", ")
}

// SweptRuns counts all runs of a sweep by their outcome: those with no fault, with one and with two.
func SweptRuns(s results.Sweep) map[results.SweepOutcome]int {
	s = MarkPartlyJudged(s)
	outcomes := s.Singles()
	for _, w := range s.Workloads {
		outcomes[w.Outcome]++
	}
	if s.Pairs != nil {
		for outcome, n := range s.Pairs.Outcomes {
			outcomes[outcome] += n
		}
	}
	return outcomes
}

// WorkloadName returns the name that -workloads takes for a scenario of a sweep.
func WorkloadName(scenario string) string {
	return strings.TrimPrefix(sweep.Family(scenario), sweep.Prefix)
}

// SweepGapsIn is [SweepGaps] with what the sweep's scenarios in r could not check or do.
func SweepGapsIn(r results.Results, s results.Sweep) []string {
	gaps := SweepGaps(s)
	cases := slices.DeleteFunc(verdict.ItemsOf(r, s.Strategy), func(i verdict.Item) bool { return i.Origin != results.FromSweep })
	unjudged := func(cell results.Strategy) string {
		if n := len(cell.NotJudged); n > 3 && !cell.KeyUnused {
			return fmt.Sprintf("%s and %d more properties are not judged", cell.NotJudged[0], n-1)
		}
		return UnjudgedText(cell)
	}
	for _, about := range []func(results.Strategy) string{LimitText, unjudged} {
		for _, items := range GroupBy(cases, func(i verdict.Item) string { return about(i.Cell) }) {
			if remark := about(items[0].Cell); remark != "" {
				names := Map(ScenariosOf(items), WorkloadName)
				slices.Sort(names)
				gaps = append(gaps, remark+" (in "+text.List(slices.Compact(names))+")")
			}
		}
	}
	return gaps
}
