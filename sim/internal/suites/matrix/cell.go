package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// outcome is simtest.Test's verdict on a lock. The greatest outcome of all scenarios counts.
type outcome int

const (
	passed  outcome = iota // every scenario passes
	unknown                // none fails, and one is unknown
	failed                 // one fails, but with no property that fits the mistake
	caught                 // one fails with a property that fits
)

// cell is one style with one mistake.
type cell struct {
	style   kit.Style
	mistake kit.Mistake
	outcome outcome
	reasons []string // for the outcome, one for each scenario
}

// allCells lists the cells, mistake by mistake.
func allCells() (cells []*cell) {
	for _, m := range kit.Mistakes {
		for _, s := range kit.Styles {
			if m.CanOccurIn(s) {
				cells = append(cells, &cell{style: s, mistake: m})
			}
		}
	}
	return cells
}

func (c *cell) name() string { return c.style.Name + "/" + c.mistake.Name }

func (c *cell) sound() bool { return c.mistake.Name == kit.None.Name }

// right reports whether simrun's verdict on the lock is correct.
func (c *cell) right() bool { return c.outcome == caught || c.sound() && c.outcome == passed }

// add takes the verdict of one scenario.
func (c *cell) add(scenario string, r results.Strategy) {
	if r.Verdict == results.Pass {
		return
	}
	got, why := unknown, r.UnknownReason
	if r.Verdict == results.Fail {
		blamed := blamedFor(r)
		got, why = failed, strings.Join(blamed, ", ")
		if slices.ContainsFunc(strings.Fields(c.mistake.Fits), func(p string) bool { return slices.Contains(blamed, p) }) {
			got = caught
		}
	}
	if got == caught {
		c.reasons = nil
	}
	c.outcome = max(c.outcome, got)
	if reason := scenario + ": " + why; !slices.Contains(c.reasons, reason) {
		c.reasons = append(c.reasons, reason)
	}
}

// blamedFor lists the properties and findings that failed a scenario, without accepted violations.
func blamedFor(r results.Strategy) (names []string) {
	for _, m := range r.Mismatches {
		names = append(names, m.Property)
	}
	for _, f := range r.Findings {
		if !check.OfSurroundings(f.Class) && f.Class != check.NotDeterministic {
			names = append(names, f.Class)
		}
	}
	return names
}

func (c *cell) verdict() string {
	if c.sound() {
		return [...]string{passed: "passes", unknown: "unknown", failed: "false alarm"}[c.outcome]
	}
	return [...]string{passed: "missed", unknown: "unknown", failed: "caught for another reason", caught: "caught"}[c.outcome]
}

func (c *cell) String() string {
	if len(c.reasons) == 0 {
		return c.name() + ": " + c.verdict()
	}
	return fmt.Sprintf("%s: %s (%s)", c.name(), c.verdict(), strings.Join(c.reasons, "; "))
}

// summary counts the outcomes in one line.
func summary(cells []*cell) string {
	var broken, sound [caught + 1]int
	for _, c := range cells {
		if c.sound() {
			sound[c.outcome]++
		} else {
			broken[c.outcome]++
		}
	}
	allSound := sound[passed] + sound[unknown] + sound[failed]
	others := ""
	if broken[failed] > 0 {
		others = fmt.Sprintf(", fails %d for an unrelated reason", broken[failed])
	}
	return fmt.Sprintf("Of %d broken locks, simrun catches %d%s, leaves %d unknown and calls %d safe; %d of %d sound locks pass.",
		len(cells)-allSound, broken[caught], others, broken[unknown], broken[passed], sound[passed], allSound)
}
