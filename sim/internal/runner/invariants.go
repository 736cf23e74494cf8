package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file repeats the user's invariants at the lease and the work that each lock has in its service.

// WithOwnNumbers returns the plan with a repeat after each scenario file that forbids something for a lock whose own
// lease or work differs from the file's. Locks with the same numbers share a repeat. o needs a Pool in virtual time.
func (p Plan) WithOwnNumbers(ctx context.Context, o Options) (Plan, error) {
	inputs, locksOf, chosen := p.Scenarios, map[string][]string{}, p.Strategies
	p.Scenarios = nil
	for _, in := range inputs {
		var repeats []Input
		for _, name := range chosen(in.Scenario) {
			lock := p.Lock(name, o)
			if !hasInvariant(in.Scenario, lock) {
				continue
			}
			switch repeat, err := in.atNumbersOf(lock, ownLease(ctx, lock, o), p.Given); {
			case err != nil:
				in.NotRepeated = append(in.NotRepeated, name+" ran only at the file's numbers, because "+err.Error())
			case repeat.Scenario != nil:
				if locksOf[repeat.Scenario.Name] == nil {
					repeats = append(repeats, repeat)
				}
				locksOf[repeat.Scenario.Name] = append(locksOf[repeat.Scenario.Name], name)
			}
		}
		p.Scenarios = append(append(p.Scenarios, in), repeats...)
	}
	for _, in := range inputs {
		if locksOf[in.Scenario.Name] != nil {
			return p, NameTaken(in.Scenario)
		}
	}
	p.Strategies = func(sc *scenarios.Scenario) []string {
		if locks := locksOf[sc.Name]; locks != nil {
			return locks
		}
		return chosen(sc)
	}
	return p, nil
}

// AtOwnNumbers returns the scenario as a gate repeats it for a lock, or else as it is.
// o needs a Pool in virtual time.
func (in Input) AtOwnNumbers(ctx context.Context, lock lockinfo.Lock, given Changes, o Options) (Input, error) {
	repeat, err := in.atNumbersOf(lock, ownLease(ctx, lock, o), given)
	if repeat.Scenario == nil {
		return in, err
	}
	return repeat, nil
}

// NameTaken is the error for a file that has the name of a scenario which its test adds. Results and their folders
// could not keep the two apart.
func NameTaken(file *scenarios.Scenario) error {
	return fmt.Errorf("%s: the test adds a scenario of its own with the name %s; give yours another name", file.File, file.Name)
}

// hasInvariant reports whether a file forbids something for a lock that may have numbers of its own. A reference lock
// has them only with -max-work.
func hasInvariant(sc *scenarios.Scenario, lock lockinfo.Lock) bool {
	if sc.File == "" || lockinfo.IsBuiltin(lock.Name) && lock.MaxWork == 0 {
		return false
	}
	forbids := func(expected map[string]scenarios.Expectation) bool {
		return slices.Contains(slices.Collect(maps.Values(expected)), scenarios.None)
	}
	if expected, isNamed := lockinfo.Expected(sc, lock.Name); isNamed {
		return forbids(expected)
	}
	// Only the runs show whether the lock has fencing tokens.
	return forbids(sc.Expect[lock.Reference(sc, false)]) || forbids(sc.Expect[lock.Reference(sc, true)])
}

// ownLease probes only a lock that declares no lease. The runs report a probe that fails.
func ownLease(ctx context.Context, lock lockinfo.Lock, o Options) time.Duration {
	var traits *history.Traits
	if lock.Lease == 0 && o.Live == nil {
		traits, _ = o.Pool.Traits(ctx, lock.Name)
	}
	return lock.OwnLease(traits)
}

// atNumbersOf returns the scenario at a lock's lease and work. It returns the zero Input if the scenario has them
// already. The scenario's lease stands in for one that is not known. The repeat differs only by what flags can set,
// so that a command replays it.
func (in Input) atNumbersOf(lock lockinfo.Lock, lease time.Duration, given Changes) (Input, error) {
	file := in.Scenario
	lease = cmp.Or(given.Lease, lease, file.Lease)
	scaled := file
	if file.FitToLock {
		scaled = engine.ScaledToLease(file, lease)
	}
	c := Changes{Lease: lease, Work: cmp.Or(given.Work, scaled.Work), Renew: given.Renew}
	if given.Work.Max == 0 && lock.MaxWork > 0 && lock.MaxWork != c.Work.Max {
		c.Work = chaos.Range{Min: lock.MaxWork, Max: lock.MaxWork}
	}
	if c.Lease == file.Lease && c.Work == file.Work {
		return Input{}, nil
	}
	c.Set = append(faultSettings(file, scaled, c.Work), waitSetting(file, c)...)
	repeat, err := c.Apply(in)
	if mistake, isInvalid := errors.AsType[*scenarios.Error](err); isInvalid {
		err = errors.New("the scenario is not valid at its own: " + mistake.Msg)
	}
	if err != nil {
		return Input{}, err
	}
	// With both flags, a replay names both numbers, and gets no repeat of its own.
	if !strings.Contains(repeat.Flags, " -lease ") {
		repeat.Flags += " -lease " + text.Quote(c.Lease.String())
	}
	if !strings.Contains(repeat.Flags, " -work ") {
		repeat.Flags += WorkFlag(c.Work)
	}
	const longestPrefix = 60 // leaves room for the numbers in a valid name
	sc := repeat.Scenario
	sc.Name = file.Name[:min(len(file.Name), longestPrefix)] + "-lease" + guarantee.Word(c.Lease) + "-work" + guarantee.Word(c.Work.Max)
	sc.Summary = "The scenario " + file.Name + " with the lock's own lease of " + text.Duration(c.Lease) + " and work of " + rangeText(c.Work) + "."
	repeat.Source, repeat.Repeats = []byte(scenarios.Format(sc)), file.Name
	return repeat, nil
}

// faultSettings gives the faults of a file the times that they have in scaled. A fault that can hit all of the file's
// work can hit all of the new work too.
func faultSettings(file, scaled *scenarios.Scenario, work chaos.Range) (all []Setting) {
	was, is := file.Draft().Faults(), scaled.Draft().Faults()
	growth := max(work.Max-scaled.Work.Max, 0)
	for i, f := range scaled.Faults {
		params, original := is[i].Params, file.Faults[i]
		switch {
		case f.AnyMoment, !verdict.CanHitAllWork(original, file.Work):
		case f.On == string(history.Entered):
			params = params.With("after", "any")
		case f.At != nil:
			params = params.With("at", rangeValue(chaos.Range{Min: f.At.Min, Max: f.At.Max + growth}))
		default:
			params = params.With("after", rangeValue(chaos.Range{Min: f.After.Min, Max: f.After.Max + growth}))
		}
		name := f.ID
		if !slices.ContainsFunc(file.Faults, func(other chaos.Plan) bool { return other.Spec.Name == f.Spec.Name && other.ID != f.ID }) {
			name = f.Spec.Name
		}
		all = append(all, differences(name, was[i].Params, params)...)
	}
	return all
}

// differences returns the settings that turn the parameters was into is.
func differences(prefix string, was, is scenarios.Draft) (all []Setting) {
	for _, key := range is.Keys() {
		name := prefix + "." + key
		if is.Text(key) != was.Text(key) {
			all = append(all, Setting{Name: name, Value: is.Text(key)})
		}
		all = append(all, differences(name, was.Mapping(key), is.Mapping(key))...)
	}
	return all
}

// waitSetting lets an acquire wait longer if the others can keep the lock for longer.
func waitSetting(file *scenarios.Scenario, c Changes) []Setting {
	wait := scaled(file.Wait, c.Lease+c.Work.Max, file.Lease+file.Work.Max).Round(time.Second)
	if wait <= file.Wait {
		return nil
	}
	return []Setting{{Name: "wait", Value: wait.String()}}
}
