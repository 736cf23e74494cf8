package cli

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit/margin"
)

// The default number of seeds for each lock at each value. A grid has 21 values for one
// parameter, and 121 for two.
const (
	marginSeeds    = 10
	marginMapSeeds = 5
)

// findMargin finds how far parameters of a scenario can go before each lock breaks.
func findMargin(e *env) (int, error) {
	finder, err := newFinder(e)
	if err != nil {
		return 0, err
	}
	o := e.runOptions()
	if o.Dir, err = openDir(e, e.flags.scenario+"-margin", reports.MarginFile, reports.MarginPicture); err != nil {
		return 0, err
	}
	if err := e.folder.Clear(reports.MarginFile, reports.MarginPicture); err != nil {
		return 0, err
	}
	m, err := finder.Find(e.interruptible(), o)
	if err != nil {
		return 0, err
	}
	m.Made = e.made(verbMargin)
	t := e.terminal()
	lost := reports.WriteMargin(o.Dir, m)
	if lost == nil {
		t.Dir = o.Dir
		linkLatest(e, o.Dir)
	}
	err = cmp.Or(reports.TerminalMargin(e.out, m, t), lost)
	if m.Interrupted || slices.ContainsFunc(m.Locks, lacksEvidence) {
		return ExitUnknown, err
	}
	return ExitPass, err
}

func lacksEvidence(l results.MarginLock) bool {
	return slices.ContainsFunc(l.Boundaries, func(b results.Boundary) bool { return b.Holds == nil && b.Breaks == nil })
}

// newFinder reads the arguments of margin.
func newFinder(e *env) (*margin.Finder, error) {
	f := e.flags
	if !f.given("vary") {
		return nil, usagef("margin needs -vary, such as %s margin -scenario gc-pause -vary pause.for", program())
	}
	names := splitList(f.vary)
	var capTime time.Duration
	variesInterval := slices.Contains(names, "lease") || slices.Contains(names, "renew")
	if f.capTime > 0 && variesInterval && !slices.Contains(names, "cap") {
		capTime, f.capTime, f.cap = f.capTime, 0, 0 // each value needs its own number of renewals
	}
	p, err := newPlan(e)
	if err != nil {
		return nil, err
	}
	if len(p.Scenarios) != 1 {
		return nil, usagef("margin takes one scenario, not %d", len(p.Scenarios))
	}
	s := margin.Search{Input: p.Scenarios[0], Strategies: p.Strategies(p.Scenarios[0].Scenario), Runs: p.Count, CapTime: capTime, Given: p.Given}
	for _, end := range []string{"from", "to"} {
		if n := 1 + strings.Count(f.values[end], ","); n > len(names) {
			return nil, usagef("-%s has %d values, but -vary names %s", end, n, text.Count(len(names), "parameter"))
		}
	}
	from, to := make([]string, len(names)), make([]string, len(names))
	copy(from, strings.Split(f.from, ","))
	copy(to, strings.Split(f.to, ","))
	for i, name := range names {
		s.Parameters = append(s.Parameters, margin.Range{Name: name, From: strings.TrimSpace(from[i]), To: strings.TrimSpace(to[i])})
	}
	if !f.given("seeds") {
		if s.Runs = marginSeeds; len(names) == 2 {
			s.Runs = marginMapSeeds
		}
	}
	finder, err := margin.New(s)
	if err != nil {
		return nil, usagef("margin: %w", err)
	}
	return finder, nil
}
