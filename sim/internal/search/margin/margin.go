// Package margin finds by measurement how far a parameter of a scenario can go before
// each lock breaks.
//
// It runs the scenario over an even grid of values. Then it bisects between the last value at which
// a lock held and the first at which it broke. Every value runs the same seeds. With one parameter,
// it then confirms a round value on the safe side with many more seeds.
//
// A boundary is thus two measured values. The result notes if fewer runs break at a harsher value.
// An interrupt keeps the measurements. The search misses failures that lie only between two values
// of the grid.
package margin

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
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
	// KeepsSections says that the user has chosen which sections a fault hits.
	KeepsSections bool
}

// Range is a parameter and the values to search, written as in the scenario. From defaults to 0, and
// To to twice the scenario's value.
type Range struct{ Name, From, To string }

// pair is a value of each parameter; the second is 0 if there is only one.
type pair [2]int64

// row is a lock at one value of the second parameter. Each row has one boundary.
type row struct {
	lock   string
	second int64
}

// Finder is a checked search.
type Finder struct {
	Search
	axes        []axis
	precision   int64                                 // bisection stops at a relative difference of 1/precision
	points      map[row]map[int64]results.MarginPoint // by the first parameter
	safe        map[row]int64                         // confirmed values of the first parameter
	interrupted bool
}

// New checks a search and reports its first mistake. It runs nothing.
func New(s Search) (*Finder, error) {
	f, steps := &Finder{Search: s, precision: 1000, safe: map[row]int64{}, points: map[row]map[int64]results.MarginPoint{}}, 20
	if !slices.ContainsFunc(s.Parameters, func(p Range) bool { return runner.IsMoment(p.Name) }) {
		var err error
		if f.Input, err = s.Input.AtAnyMoment(); err != nil {
			return nil, err
		}
		if !s.KeepsSections {
			if f.Input, err = f.Input.InFirstSection(); err != nil {
				return nil, err
			}
		}
	}
	if f.Input.Source == nil {
		f.Input.Source = scenarios.Text(s.Input.Scenario.Name)
	}
	switch n := len(s.Parameters); {
	case n < 1 || n > 2:
		return nil, fmt.Errorf("-vary takes one parameter or two, not %d", n)
	case n == 2 && s.Parameters[0].Name == s.Parameters[1].Name:
		return nil, fmt.Errorf("-vary names %s twice", s.Parameters[0].Name)
	case n == 2: // a map has many more points
		steps, f.precision = 10, 100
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
	dir := o.Dir
	o.Dir = "" // no histories
	if o.Pool == nil {
		o.Pool = pool.New(o.Options)
		defer o.Pool.Close()
	}
	for todo := f.grid(); len(todo) > 0 && !f.interrupted; todo = f.refine() {
		if err := f.measure(ctx, todo, f.Runs, o); err != nil {
			return results.Margin{}, err
		}
	}
	if len(f.axes) == 1 { // a map has too many boundaries
		for _, lock := range f.Strategies {
			if err := f.confirm(ctx, row{lock: lock}, o); err != nil {
				return results.Margin{}, err
			}
		}
	}
	return f.margin(dir, cmp.Or(o.Program, "simrun"))
}

// checkEnds checks that both ends of each range give a valid scenario. It replaces an invalid 0 by
// the smallest useful value.
func (f *Finder) checkEnds() error {
	for i := range f.axes {
		a, at := &f.axes[i], pair{f.axes[0].to, f.axes[len(f.axes)-1].to}
		for _, end := range []*int64{&a.to, &a.from} {
			at[i] = *end
			if _, err := f.input(at); err != nil && *end == 0 {
				*end, at[i] = a.least, a.least
			}
			if _, err := f.input(at); err != nil {
				return err
			}
		}
	}
	return nil
}

func (f *Finder) file() string { return cmp.Or(f.Input.Scenario.File, f.Input.Scenario.Name) }

// input returns the scenario with other values. Its name includes them, for the progress line.
func (f *Finder) input(at pair) (runner.Input, error) {
	src, title := f.Input.Source, f.Input.Scenario.Name
	for i, a := range f.axes {
		var err error
		if src, err = scenarios.Vary(f.file(), src, a.name, a.text(at[i])); err != nil {
			return runner.Input{}, err
		}
		title += fmt.Sprintf(" %s=%s", a.name, a.text(at[i]))
	}
	s, err := scenarios.Parse(f.file(), src)
	if err == nil && f.CapTime > 0 {
		s.Cap = max(runner.RenewalsWithin(f.CapTime, s.Renew), 1)
		src, err = scenarios.Vary(f.file(), src, "cap", strconv.Itoa(s.Cap))
	}
	if err != nil {
		return runner.Input{}, fmt.Errorf("%s is not a valid scenario: %w", title, err)
	}
	s.Name, s.File = title, f.file()
	return runner.Input{Scenario: s, Source: src}, nil
}

// grid lists the locks to run at each value of the even grid.
func (f *Finder) grid() map[pair][]string {
	todo := map[pair][]string{}
	seconds := []int64{0}
	if len(f.axes) == 2 {
		seconds = f.axes[1].grid()
	}
	for _, first := range f.axes[0].grid() {
		for _, second := range seconds {
			todo[pair{first, second}] = f.Strategies
		}
	}
	return todo
}

// refine lists the value in the middle of each boundary that is still too wide.
func (f *Finder) refine() map[pair][]string {
	todo := map[pair][]string{}
	for r := range f.points {
		b := f.boundary(r)
		if b.Holds == nil || b.Breaks == nil {
			continue
		}
		low, high := f.value(*b.Holds), f.value(*b.Breaks)
		mid, wide := f.axes[0].between(min(low, high), max(low, high), f.precision)
		if _, done := f.points[r][mid]; wide && !done {
			at := pair{mid, r.second}
			todo[at] = append(todo[at], r.lock)
			slices.Sort(todo[at])
		}
	}
	return todo
}

// value is the inverse of axis.number for the first parameter.
func (f *Finder) value(v float64) int64 { return int64(math.Round(v * f.axes[0].json)) }

func (f *Finder) sorted(r row) (all []results.MarginPoint) {
	for _, v := range slices.Sorted(maps.Keys(f.points[r])) {
		all = append(all, f.points[r][v])
	}
	return all
}

// measure runs locks at values, and keeps what was done before an interrupt.
func (f *Finder) measure(ctx context.Context, todo map[pair][]string, runs int, o runner.Options) error {
	p := runner.Plan{First: 1, Count: runs}
	at, locks := map[string]pair{}, map[string][]string{}
	for _, v := range slices.SortedFunc(maps.Keys(todo), func(a, b pair) int {
		return cmp.Or(cmp.Compare(a[1], b[1]), cmp.Compare(a[0], b[0]))
	}) {
		in, err := f.input(v)
		if err != nil {
			return err
		}
		at[in.Scenario.Name], locks[in.Scenario.Name] = v, todo[v]
		p.Scenarios = append(p.Scenarios, in)
	}
	p.Strategies = func(s *scenarios.Scenario) []string { return locks[s.Name] }
	r, err := runner.Run(ctx, p, o)
	if err != nil {
		return err
	}
	f.interrupted = r.Interrupted
	for _, sc := range r.Judged() {
		for _, s := range sc.Strategies {
			if s.Runs > 0 {
				f.add(s, at[sc.Name])
			}
		}
	}
	return nil
}

// add keeps what one cell showed.
func (f *Finder) add(s results.Strategy, at pair) {
	s, leavesKey := withoutInherentOrphans(s)
	p := results.MarginPoint{Runs: s.Runs, BrokenRuns: s.BrokenRuns, AbortedRuns: s.AbortedRuns, UnknownRuns: s.UnknownRuns, Harm: s.Harm, LeavesKey: leavesKey}
	if s.NotApplicable != "" && s.VirtualSeconds == 0 { // the scenario was not played
		p.UnknownRuns = s.Runs
	}
	for i, a := range f.axes {
		p.Values = append(p.Values, a.number(at[i]))
	}
	switch i := slices.IndexFunc(s.Findings, func(g results.Finding) bool { return g.Class == s.Harm }); {
	case s.FirstViolation != nil:
		p.Seed = s.FirstViolation.Seed
	case i >= 0:
		p.Seed = s.Findings[i].Seed
	}
	if p.BrokenRuns == 0 && s.Harm == "" {
		countForbidden(&p, s)
	}
	if p.BrokenRuns == 0 && p.Harm != "" && len(s.WorstMoments) > 0 {
		p.WorstMoment = string(history.WorstMomentOf(p.Seed))
	}
	if slices.ContainsFunc(s.WorstMoments, func(m results.WorstMoment) bool { return m.Unknown }) || f.interrupted && f.Input.Scenario.HasAnyMoment() && len(s.WorstMoments) < len(history.WorstMoments) {
		p.UnknownRuns = max(p.UnknownRuns, 1)
	}
	r := row{s.Name, at[1]}
	if f.points[r] == nil {
		f.points[r] = map[int64]results.MarginPoint{}
	}
	if p.Runs >= f.points[r][at[0]].Runs || p.IsBroken() { // an interrupt may have cut a second measurement short
		f.points[r][at[0]] = p
	}
}

// countForbidden counts the runs with something that is no violation, such as a rollback, as broken
// if the scenario expects none of it. What it expects to happen excuses nothing, because that is what
// a margin looks for.
func countForbidden(p *results.MarginPoint, s results.Strategy) {
	for _, o := range check.Observations {
		i := slices.IndexFunc(s.Mismatches, func(m results.Mismatch) bool { return m.Property == o.Name && m.Want == string(scenarios.None) })
		if i >= 0 {
			p.BrokenRuns, p.Harm, p.Seed = *o.Runs(&s.ObservedRuns), o.Name, s.Mismatches[i].Seed
			return
		}
	}
}

// margin assembles the result.
func (f *Finder) margin(dir, program string) (m results.Margin, err error) {
	sc := f.Input.Scenario
	m = results.Margin{
		Version: results.SchemaVersion, Interrupted: f.interrupted,
		Scenario: sc.Name, File: sc.File, Summary: sc.Summary, Runs: f.Runs,
	}
	if f.CapTime > 0 {
		m.Summary += " The cap stays at " + text.Duration(f.CapTime) + ", rounded down to whole renewals."
	}
	for _, fault := range sc.Faults {
		isVaried := func(a axis) bool {
			return runner.IsMoment(a.name) && (strings.HasPrefix(a.name, fault.ID+".") || strings.HasPrefix(a.name, fault.Spec.Name+"."))
		}
		if !slices.ContainsFunc(f.axes, isVaried) {
			m.Moments = append(m.Moments, fault.Spec.Name+" comes "+fault.When("Redis"))
		}
	}
	m.AnyMoment = len(sc.Faults) > 0 && !slices.ContainsFunc(sc.Faults, func(fault chaos.Plan) bool { return !fault.AnyMoment })
	for _, a := range f.axes {
		m.Parameters = append(m.Parameters, results.MarginParameter{Name: a.name, Means: scenarios.Meaning(a.name), Unit: a.unit, From: a.number(a.from), To: a.number(a.to)})
	}
	rows := slices.SortedFunc(maps.Keys(f.points), func(a, b row) int { return cmp.Compare(a.second, b.second) })
	for _, name := range f.Strategies {
		lock := results.MarginLock{Name: name, Boundaries: []results.Boundary{}, Points: []results.MarginPoint{}}
		for _, r := range rows {
			if r.lock != name {
				continue
			}
			b := f.boundary(r)
			if v, found := f.safe[r]; found {
				b.Safe, b.SafeRuns = new(f.axes[0].number(v)), f.points[r][v].Runs
			}
			if len(f.axes) == 2 {
				b.Second = new(f.axes[1].number(r.second))
			} else if dir != "" && b.Breaks != nil && err == nil {
				b.Replay, err = f.replay(r, f.value(*b.Breaks), dir, program)
			}
			lock.Boundaries = append(lock.Boundaries, b)
			lock.Points = append(lock.Points, f.sorted(r)...)
		}
		m.Locks = append(m.Locks, lock)
	}
	return m, err
}

// replay writes the scenario with a value into dir, and returns the command that replays its violation.
func (f *Finder) replay(r row, value int64, dir, program string) (string, error) {
	in, err := f.input(pair{value})
	if err != nil {
		return "", err
	}
	portable := strings.NewReplacer(":", "-", "µ", "u")
	file := filepath.Join(dir, portable.Replace(f.axes[0].name+"="+f.axes[0].text(value)+".yaml"))
	if err := store.WriteBytes(file, in.Source); err != nil {
		return "", fmt.Errorf("writing the scenario at the boundary: %w", err)
	}
	return fmt.Sprintf("%s -scenario %s -strategy %s -seed %d", program, runner.Quote(file), runner.Quote(r.lock), f.points[r][value].Seed), nil
}
