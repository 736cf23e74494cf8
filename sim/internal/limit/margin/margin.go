// Package margin finds by measurement how far a parameter of a scenario can go before
// each lock breaks.
//
// It runs the scenario over an even grid of values, which gives the share of broken runs at each. Package limit then
// finds the boundary and a safe value, up to the first value of the grid that breaks the lock.
//
// The result notes if fewer runs break at a harsher value. An interrupt keeps the measurements. The search misses
// failures that lie only between two values of the grid.
package margin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// Search is what to find.
type Search struct {
	Input      runner.Input
	Parameters []Range // one or two
	Strategies []string
	Runs       int // of each lock at each value
	// CapTime keeps the cap at this time while the time between renewals varies, but allows at least one
	// renewal. With 0, the number of renewals stays.
	CapTime time.Duration
	// Given has what flags have set in Input. A lock's own lease and work replace the others.
	Given runner.Changes
}

// Range is a parameter and the values to search, written as in the scenario. From defaults to 0, and
// To to twice the scenario's value.
type Range struct{ Name, From, To string }

// pair is a value of each parameter; the second is 0 if there is only one.
type pair [2]int64

// Finder is a checked search.
type Finder struct {
	Search
	axes []axis
}

// New checks a search and reports its first mistake. It runs nothing.
func New(s Search) (*Finder, error) {
	f, steps := &Finder{Search: s}, 20
	if f.Input.Source == nil {
		f.Input.Source = scenarios.Text(s.Input.Scenario.Name)
	}
	switch n := len(s.Parameters); {
	case n < 1 || n > 2:
		return nil, fmt.Errorf("-vary takes one parameter or two, not %d", n)
	case n == 2 && s.Parameters[0].Name == s.Parameters[1].Name:
		return nil, fmt.Errorf("-vary names %s twice", s.Parameters[0].Name)
	case n == 2: // a map has many more points
		steps = 10
	}
	for _, p := range s.Parameters {
		was, err := scenarios.Parameter(f.file(), f.Input.Source, p.Name)
		if err != nil {
			return nil, err
		}
		a, err := newAxis(p.Name, was, p.From, p.To, steps)
		if err != nil {
			return nil, err
		}
		f.axes = append(f.axes, a)
	}
	return f, f.checkEnds()
}

// Find runs the search. If ctx ends early, the result holds what is known and is marked as
// interrupted. With one parameter, Find writes the scenario at each boundary into o.Dir.
func (f *Finder) Find(ctx context.Context, o runner.Options) (results.Margin, error) {
	b, done := newBench(ctx, o)
	defer done()
	subjects, err := f.subjects(b)
	if err != nil {
		return results.Margin{}, err
	}
	m, rows := f.heading(b, subjects), f.rows(subjects)
	if err := f.measureGrid(b, rows); err != nil {
		return m, err
	}
	var tasks []task
	for _, r := range rows {
		tasks = append(tasks, task{r.lock, r.find})
	}
	const usualRuns = 500
	if err := b.search(tasks, usualRuns); err != nil {
		return m, err
	}
	m.Interrupted = b.interrupted()
	m.Locks, err = f.locks(rows, o)
	return m, err
}

func (f *Finder) varies(parameter string) bool {
	return slices.ContainsFunc(f.axes, func(a axis) bool { return a.name == parameter })
}

// subjects returns each lock's scenario. Its faults come at any moment of a hold, unless the user has chosen theirs.
func (f *Finder) subjects(b *bench) ([]subject, error) {
	given := f.Given
	if f.varies("lease") {
		given.Lease = f.Input.Scenario.Lease
	}
	if f.varies("work") {
		given.Work = f.Input.Scenario.Work
	}
	all, err := b.subjects(f.Input, f.Strategies, given)
	for i := 0; i < len(all) && err == nil; i++ {
		all[i].Input, err = all[i].WithAnyMoments(func(fault chaos.Plan) bool {
			isSet := slices.ContainsFunc(given.Set, func(s runner.Setting) bool { return isMomentOf(s.Name, fault) })
			return !isSet && !f.variesMomentOf(fault)
		})
	}
	return all, err
}

func (f *Finder) variesMomentOf(fault chaos.Plan) bool {
	return slices.ContainsFunc(f.axes, func(a axis) bool { return isMomentOf(a.name, fault) })
}

func isMomentOf(parameter string, fault chaos.Plan) bool {
	return runner.IsMoment(parameter) && (strings.HasPrefix(parameter, fault.ID+".") || strings.HasPrefix(parameter, fault.Spec.Name+"."))
}

// checkEnds checks that both ends of each range give a valid scenario. It replaces an invalid 0 by
// the smallest useful value.
func (f *Finder) checkEnds() error {
	for i := range f.axes {
		a, at := &f.axes[i], pair{f.axes[0].to, f.axes[len(f.axes)-1].to}
		for _, end := range []*int64{&a.to, &a.from} {
			at[i] = *end
			if _, err := f.input(f.Input, at); err != nil && *end == 0 {
				*end, at[i] = a.least, a.least
			}
			if _, err := f.input(f.Input, at); err != nil {
				return err
			}
		}
	}
	return nil
}

func (f *Finder) file() string { return cmp.Or(f.Input.Scenario.File, f.Input.Scenario.Name) }

// input returns the scenario with other values. Its name includes them, for the progress line.
func (f *Finder) input(in runner.Input, at pair) (runner.Input, error) {
	src, title := in.Source, in.Scenario.Name
	for i, a := range f.axes {
		var err error
		if src, err = scenarios.Vary(f.file(), src, a.name, a.text(at[i])); err != nil {
			return runner.Input{}, err
		}
		title += fmt.Sprintf(" %s=%s", a.name, a.text(at[i]))
	}
	s, err := scenarios.Parse(f.file(), src)
	if err == nil && f.CapTime > 0 {
		s.Cap = max(scenarios.RenewalsWithin(f.CapTime, s.Renew), 1)
		src, err = scenarios.Vary(f.file(), src, "cap", strconv.Itoa(s.Cap))
	}
	if err != nil {
		return runner.Input{}, fmt.Errorf("%s is not a valid scenario: %w", title, err)
	}
	s.Name, s.File = title, f.file()
	return runner.Input{Scenario: s, Source: src}, nil
}

// rows lists those of each lock, by the second parameter.
func (f *Finder) rows(subjects []subject) (all []*row) {
	seconds := []int64{0}
	if len(f.axes) == 2 {
		seconds = f.axes[1].grid()
	}
	for _, s := range subjects {
		for _, second := range seconds {
			all = append(all, &row{Finder: f, subject: s, second: second, points: map[int64]results.MarginPoint{}})
		}
	}
	return all
}

func (f *Finder) measureGrid(b *bench, rows []*row) error {
	var cells []cell
	for _, value := range f.axes[0].grid() {
		for _, r := range rows {
			in, err := f.input(r.subject.Input, pair{value, r.second})
			if err != nil {
				return err
			}
			cells = append(cells, cell{Input: in, lock: r.lock.Name, done: func(s results.Strategy) { r.keep(value, pointOf(s, in.Scenario)) }})
		}
	}
	return b.run(cells, f.Runs)
}
