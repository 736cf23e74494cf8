package results

import (
	"maps"
	"path"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/check"
)

// Agreement compares virtual and live runs of the same scenarios.
type Agreement struct {
	Version     int             `json:"version"` // SchemaVersion; 0 in older files
	Made        *Made           `json:"made,omitempty"`
	Setup       *Setup          `json:"setup,omitempty"`       // of the live runs
	Interrupted bool            `json:"interrupted,omitempty"` // some cells were not run in both modes
	Cells       []AgreementCell `json:"cells"`
	Verdicts    []Verdicts      `json:"verdicts,omitempty"` // only those that differ
}

// Verdicts are the two verdicts on one strategy in one scenario. They may differ
// although all cells agree: a lock may misbehave as a program in one mode only.
type Verdicts struct {
	Scenario string  `json:"scenario"`
	Strategy string  `json:"strategy"`
	Virtual  Verdict `json:"virtual"`
	Live     Verdict `json:"live"` // the worst of all live runs
}

// AgreementCell is one property, or observation, of one strategy in one scenario.
type AgreementCell struct {
	Scenario    string `json:"scenario"`
	Strategy    string `json:"strategy"`
	Property    string `json:"property"`
	Virtual     int    `json:"virtual"`      // runs that violated it
	VirtualRuns int    `json:"virtual_runs"` // all runs
	Live        int    `json:"live"`
	LiveRuns    int    `json:"live_runs"`
	Agree       bool   `json:"agree"`
	Why         string `json:"why,omitempty"`     // why it may differ
	History     string `json:"history,omitempty"` // path of a live history, if the cell does not agree
}

// Side holds the results of live runs and the folder that they are in.
type Side struct {
	Folder string // in the result folder
	Results
}

// Agree compares virtual results with one or more sets of live results. It covers each
// property that a scenario has an expectation for, or that a run breached, if both modes judge it.
func Agree(virtual Results, live ...Side) Agreement {
	a := Agreement{
		Version:     SchemaVersion,
		Cells:       []AgreementCell{},
		Setup:       live[0].Setup,
		Interrupted: virtual.Interrupted || slices.ContainsFunc(live, func(s Side) bool { return s.Interrupted }),
	}
	byCell := map[[2]string][]Strategy{}
	for _, side := range live {
		a.Setup = a.Setup.withScalesOf(side.Setup)
		for _, c := range side.cells() {
			s := *c.Is
			if s.History != "" {
				s.History = path.Join(side.Folder, s.History)
			}
			byCell[[2]string{c.Scenario, c.Strategy}] = append(byCell[[2]string{c.Scenario, c.Strategy}], s)
		}
	}
	for _, c := range virtual.cells() {
		if runs := byCell[[2]string{c.Scenario, c.Strategy}]; len(runs) > 0 {
			a.compare(c.Scenario, *c.Is, runs)
		}
	}
	return a
}

// compare adds the cells, and verdicts that differ, of one strategy in one scenario.
func (a *Agreement) compare(scenario string, v Strategy, live []Strategy) {
	verdicts := Verdicts{scenario, v.Name, v.Verdict, Pass}
	for _, l := range live {
		verdicts.Live = verdicts.Live.Worse(l.Verdict)
	}
	if verdicts.Live != verdicts.Virtual {
		a.Verdicts = append(a.Verdicts, verdicts)
	}
	names := slices.Collect(maps.Keys(v.Expected))
	for _, s := range append(live, v) {
		names = slices.AppendSeq(names, maps.Keys(s.Violations))
	}
	names = slices.DeleteFunc(names, func(name string) bool { return v.skips(name) || live[0].skips(name) })
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		c := AgreementCell{
			Scenario: scenario, Strategy: v.Name, Property: name,
			Virtual: v.shown(name), VirtualRuns: v.evidence(name),
		}
		for _, l := range live {
			c.Live += l.shown(name)
			c.LiveRuns += l.evidence(name)
		}
		if c.Agree, c.Why = c.judge(); !c.Agree { // show a live run with a breach, or else any
			i := slices.IndexFunc(live, func(l Strategy) bool { return l.Violations[name].Runs > 0 && l.History != "" })
			c.History = live[max(i, 0)].History
		}
		a.Cells = append(a.Cells, c)
	}
}

// judge reports whether chance explains the difference between both modes, and gives a reason.
func (c AgreementCell) judge() (agree bool, why string) {
	depends := check.WhatDecides(c.Property)
	switch {
	case c.LiveRuns == 0:
		return false, "no live run gave enough evidence: see the live report"
	case c.VirtualRuns == 0:
		return false, "no virtual run gave enough evidence: see the virtual report"
	case c.Live == c.LiveRuns && c.Virtual == c.VirtualRuns, c.Live == 0 && c.Virtual == 0:
		return true, ""
	case c.Virtual == 0:
		return false, "never in virtual time. It depends on " + depends
	case c.Live == 0 && c.Virtual == c.VirtualRuns:
		return false, "always in virtual time. It depends on " + depends
	case c.chance() < significant:
		return false, "the difference is too large to be chance. It depends on " + depends
	}
	return true, "not in every run: it depends on " + depends
}

func (c AgreementCell) chance() float64 { return fisher(c.Virtual, c.VirtualRuns, c.Live, c.LiveRuns) }

// Varying is the number of cells that agree although not all runs are alike.
func (a Agreement) Varying() int {
	return count(a.Cells, func(c AgreementCell) bool { return c.Agree && c.Why != "" })
}

// Share is the fraction of the cells that agree, from 0 to 1; 0 if there are none.
func (a Agreement) Share() float64 {
	agree := count(a.Cells, func(c AgreementCell) bool { return c.Agree })
	return float64(agree) / float64(max(len(a.Cells), 1))
}

// Doubtful reports whether a strategy needs more live runs: a cell disagrees, or barely agrees.
func (a Agreement) Doubtful(scenario, strategy string) bool {
	return slices.ContainsFunc(a.Cells, func(c AgreementCell) bool {
		return c.Scenario == scenario && c.Strategy == strategy &&
			c.LiveRuns > 0 && c.VirtualRuns > 0 && // or else more runs would not be evidence either
			(!c.Agree || c.Why != "" && c.chance() < doubtful)
	})
}

// skips reports whether the runs were not checked for a property.
func (s *Strategy) skips(name string) bool { return slices.Contains(s.NotJudged, name) }

// evidence counts the runs that are evidence on a property. An unknown run counts if it has a breach.
func (s *Strategy) evidence(name string) int { return max(s.Runs-s.UnknownRuns, s.shown(name)) }

// shown counts the runs that breached a property or showed an observation.
func (s *Strategy) shown(name string) int {
	if o, ok := check.Observed(name); ok {
		return *o.Runs(&s.ObservedRuns)
	}
	return s.Violations[name].Runs
}
