package margin

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// heading returns a margin without its measurements.
func (f *Finder) heading(b *bench, subjects []subject) results.Margin {
	sc, faults := f.Input.Scenario, subjects[0].Scenario.Faults
	m := results.Margin{
		Version: results.SchemaVersion, Scenario: sc.Name, File: sc.File, Summary: sc.Summary, Runs: f.Runs, AnyMoment: allAtAnyMoment(faults),
	}
	if f.CapTime > 0 {
		m.Summary += " The cap stays at " + text.Duration(f.CapTime) + ", rounded down to whole renewals."
	}
	for _, fault := range faults {
		if !f.variesMomentOf(fault) {
			m.Moments = append(m.Moments, fault.Spec.Name+" comes "+fault.When("Redis"))
		}
	}
	for _, a := range f.axes {
		m.Parameters = append(m.Parameters, results.MarginParameter{Name: a.name, Means: scenarios.Meaning(a.name), Unit: a.unit, From: a.number(a.from), To: a.number(a.to)})
	}
	for _, s := range subjects {
		n := b.numbersOf(s)
		if f.varies("lease") {
			n.LeaseMS, n.RenewMS = 0, 0
		}
		if f.varies("renew") {
			n.RenewMS = 0
		}
		if !f.varies("work") {
			n.WorkMS = millis(int64(s.Scenario.Work.Max))
		}
		m.Numbers = append(m.Numbers, n)
	}
	return m
}

// locks returns the measurements of each lock.
func (f *Finder) locks(rows []*row, o runner.Options) (all []results.MarginLock, err error) {
	for _, name := range f.Strategies {
		lock := results.MarginLock{Name: name, Boundaries: []results.Boundary{}, Points: []results.MarginPoint{}}
		for _, r := range rows {
			if r.lock.Name != name || len(r.points) == 0 {
				continue
			}
			b := r.result()
			if len(f.axes) == 1 && o.Dir != "" && b.Breaks != nil && err == nil {
				b.Replay, err = r.replay(f.axes[0].value(*b.Breaks), slices.Index(f.Strategies, name), o)
			}
			lock.Boundaries, lock.Points = append(lock.Boundaries, b), append(lock.Points, r.sorted()...)
		}
		all = append(all, lock)
	}
	return all, err
}

// replay writes the scenario of the nth lock with a value into o.Dir, and returns the command that replays its violation.
func (r *row) replay(value int64, nth int, o runner.Options) (string, error) {
	in, err := r.input(r.subject.Input, pair{value})
	if err != nil {
		return "", err
	}
	name, flags := r.axes[0].name+"="+r.axes[0].text(value), ""
	if r.Scenario.Name != r.Finder.Input.Scenario.Name { // another lock may break at the same value, with other numbers
		name += fmt.Sprint("-lock", nth+1)
	}
	if r.lock.Lease > 0 || r.lock.MaxWork > 0 { // so that the replay does not run at the declared numbers too
		flags = " -lease " + text.Quote(in.Scenario.Lease.String()) + runner.WorkFlag(in.Scenario.Work)
	}
	file := filepath.Join(o.Dir, strings.NewReplacer(":", "-", "µ", "u").Replace(name)+".yaml")
	if err := store.WriteBytes(file, in.Source); err != nil {
		return "", fmt.Errorf("writing the scenario at the boundary: %w", err)
	}
	return fmt.Sprintf("%s -scenario %s%s -strategy %s -seed %d",
		cmp.Or(o.Program, "simrun"), text.Quote(file), flags, text.Quote(r.lock.Name), r.points[value].Seed), nil
}
