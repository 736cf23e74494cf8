package wording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
)

// SweepOf returns the sweep of a lock, or nil.
func SweepOf(r results.Results, lock string) *results.Sweep {
	if i := slices.IndexFunc(r.Sweeps, func(s results.Sweep) bool { return s.Strategy == lock }); i >= 0 {
		return &r.Sweeps[i]
	}
	return nil
}

// SweepBound says what a sweep has tried, and what it found: "all 1,214 single faults at 71 messages
// of 5 workloads: no defect".
func SweepBound(s results.Sweep) string {
	var messages, calm int
	var workloads []string
	for _, w := range s.Workloads {
		if messages += len(w.Messages); len(w.Messages) > 0 && !slices.Contains(workloads, w.Scenario) {
			workloads = append(workloads, w.Scenario)
		}
		if len(w.Messages) == 0 && w.GivenUp == "" {
			calm++
		}
	}
	said := fmt.Sprintf("%s at %s of %s", judgedOf(s.Singles(), "single fault", true), text.Count(messages, "message"), text.Count(len(workloads), "workload"))
	if p := s.Pairs; p != nil {
		said += ", and " + judgedOf(p.Outcomes, "pair", p.Done == p.Firsts)
	}
	if calm > 0 {
		said += ", and " + text.Count(calm, "run") + " without faults"
	}
	switch {
	case len(s.Defects) > 0:
		return said + ": " + text.Count(len(s.Defects), "defect") + " (" + strings.Join(s.Defects, ", ") + ")"
	case messages+calm == 0:
		return "no fault was tried"
	case len(s.Accepted) > 0:
		return said + ": no new defect"
	}
	return said + ": no defect"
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

// SweepGaps lists what a sweep has thinned out or not reached.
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
		gaps = append(gaps, text.Count(thinned, "repeated message")+" thinned out")
	}
	if n := outcomes[results.SweptNotReached]; n > 0 {
		gaps = append(gaps, text.Count(n, "fault")+" not reached")
	}
	if n := outcomes[results.SweptUnknown]; n > 0 {
		gaps = append(gaps, text.Count(n, "run")+" unknown")
	}
	for _, alike := range GroupBy(s.Workloads, func(w results.SweptWorkload) string { return w.GivenUp }) {
		if why := alike[0].GivenUp; why != "" {
			names := slices.Compact(Map(alike, func(w results.SweptWorkload) string { return w.Scenario }))
			gaps = append(gaps, "gave up "+text.List(names)+": "+why)
		}
	}
	return gaps
}

// SweepText is [SweepBound] with its gaps.
func SweepText(s results.Sweep) string {
	return strings.Join(append([]string{SweepBound(s)}, SweepGaps(s)...), "; ")
}
