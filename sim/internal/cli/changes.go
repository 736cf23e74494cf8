package cli

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// prepareLocks applies -lease, -work, -renew, -cap, -set and -faults to each scenario, and returns them. It warns of
// those that do nothing for a lock. inRun names the scenarios that -accept can mean.
func prepareLocks(e *env, locks []string, all []runner.Input, inRun []string) (runner.Changes, error) {
	e.warnIgnoredByLocks(locks, inRun)
	c, err := readChanges(e, all, locks)
	if err != nil {
		return c, err
	}
	for i, in := range all {
		if all[i], err = c.Apply(in); err != nil {
			return c, invalidNumbers(in, err)
		}
	}
	e.warnCapWithoutUnit(all)
	return c, nil
}

// readChanges reads those flags, and warns of locks that ignore a lease. A test in which all do is refused.
func readChanges(e *env, all []runner.Input, locks []string) (runner.Changes, error) {
	f := e.flags
	c := runner.Changes{Work: f.work, Renew: f.renew, Cap: f.cap, CapTime: f.capTime, Set: f.set, NoFaults: f.given("faults")}
	if c.NoFaults && f.faults != "none" {
		return c, usagef("a scenario runs with its own faults or with -faults none; only %s takes a list, and -set changes a fault's numbers", verbExplore)
	}
	if err := checkSettings(f.set, all); err != nil {
		return c, err
	}
	if len(all) == 0 && f.given("lease") || slices.Contains(splitList(f.vary), "lease") && !f.given("lease") { // there are several leases
		e.warnFixedLeases(e.fixedLeases(locks, 0))
	} else if f.given("lease") {
		if err := duration(&c.Lease)(f.lease); err != nil {
			return c, usagef("invalid value %q for flag -lease: %w", f.lease, err)
		}
		c.FixedLeases = e.fixedLeases(locks, c.Lease)
		if isIgnored := len(c.FixedLeases) == len(locks) && len(locks) > 0; isIgnored && e.isTest && !e.isReplay {
			return c, usagef("-lease has no effect: %s%s; or leave out -lease", text.List(c.FixedLeases), fixedExpiry)
		}
		e.warnFixedLeases(c.FixedLeases)
	}
	return c, nil
}

// invalidNumbers rewords a mistake in a changed scenario, whose place is in a text that the user never
// saw. Any other err, including nil, stays as it is.
func invalidNumbers(in runner.Input, err error) error {
	if mistake, ok := errors.AsType[*scenarios.Error](err); ok {
		return usagef("%s cannot run with these numbers: %s", in.Scenario.Name, text.JoinSome("; ", mistake.Msg, mistake.Hint))
	}
	return usageIf(err, "-cap: ", runner.ErrShortCap)
}

// durations reads a duration, or a range such as 5s..20s.
func durations(into *chaos.Range) func(string) error {
	parse := func(s string) (chaos.Range, error) {
		first, second, isRange := strings.Cut(s, "..")
		if !isRange {
			second = first
		}
		low, errLow := text.ParseDuration(first)
		high, errHigh := text.ParseDuration(second)
		return chaos.Range{Min: low, Max: high}, cmp.Or(errLow, errHigh)
	}
	return parsed(into, "a duration above 0s or a range, as 20s or 5s..20s", parse, func(r chaos.Range) bool { return 0 < r.Min && r.Min <= r.Max })
}

// noteLeftOut records the locks that a list with "all" did not run, because a scenario does not name them.
func noteLeftOut(r *results.Results, p runner.Plan, list string) {
	if !slices.Contains(splitList(list), strategy.Every) {
		return
	}
	ran := map[string][]string{}
	for _, in := range p.Scenarios {
		ran[in.Scenario.Name] = p.Strategies(in.Scenario)
	}
	for i, sc := range r.Scenarios {
		if ran[sc.Name] != nil && sc.Repeats == "" { // and not a scenario that a later phase has added
			r.Scenarios[i].LeftOut = slices.DeleteFunc(strategyNames(), func(name string) bool { return slices.Contains(ran[sc.Name], name) })
		}
	}
}
