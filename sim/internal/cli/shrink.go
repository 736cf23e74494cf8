package cli

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/terminal"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/search/shrink"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// shrinkSeeds is how many seeds each scenario is run with, unless -seeds says otherwise.
const shrinkSeeds = 10

// shrinker runs scenarios under one strategy and counts the runs that violate one property.
type shrinker struct {
	plan     runner.Plan
	opt      runner.Options
	strategy string
	property string
	err      error // the first error of any run; no run starts after it
}

// shrinkScenario prints the smallest scenario that violates the same property, with its
// findings as a comment.
func shrinkScenario(e *env) (int, error) {
	m, err := newShrinker(e)
	if err != nil {
		return 0, err
	}
	m.opt.Progress, m.opt.Pool = nil, pool.New(m.opt.Options)
	defer m.opt.Pool.Close()
	lock, _ := strategy.LookupInfo(m.strategy)
	ctx, whole, runs := e.interruptible(), lock.OnItsServers(m.plan.Scenarios[0].Scenario), text.Count(m.plan.Count, "run")
	before := m.run(ctx, whole)
	if m.err != nil || e.interrupted() {
		return 0, cmp.Or(m.err, errInterrupted)
	}
	m.property = cmp.Or(e.flags.property, before.Harm)
	broken := before.Violations[m.property].Runs
	if !before.Violates(m.property) {
		if before.UnknownReason != "" {
			runs += " (" + before.UnknownReason + ")"
		}
		fmt.Fprintf(e.err, "nothing to shrink: %s shows no %s in %s; more -seeds may find it\n", m.strategy, cmp.Or(e.flags.property, "violation"), runs)
		return ExitUnknown, nil
	}
	if !e.flags.quiet {
		fmt.Fprintf(e.err, "%s violates %s %s; looking for the smallest scenario in which it does\n", m.strategy, m.property, m.extent(before))
	}
	// Half as many broken runs are enough, because a small scenario matters more.
	smallest := shrink.Minimize(ctx, whole, func(ctx context.Context, s *scenarios.Scenario) bool {
		s.Origin = whole.Origin // so that it is fitted to the lock in the same way
		after := m.run(ctx, s)
		return after.Violates(m.property) && after.Violations[m.property].Runs >= (broken+1)/2
	})
	interrupted := e.interrupted()
	err = m.deliver(context.WithoutCancel(ctx), e, smallest)
	if err == nil && interrupted {
		fmt.Fprintln(e.err, "interrupted: a smaller scenario may exist")
		return ExitUnknown, nil
	}
	return ExitPass, err
}

// newShrinker reads the flags.
func newShrinker(e *env) (*shrinker, error) {
	f := e.flags
	if f.scenario == "" || f.strategy == "" {
		return nil, usagef("shrink needs -scenario, and -strategy with the name of a lock that fails in it")
	}
	if !f.given("seeds") {
		f.seeds = shrinkSeeds
	}
	p, err := newPlan(e)
	if err != nil {
		return nil, err
	}
	names := p.Strategies(p.Scenarios[0].Scenario)
	properties := mapped(check.Properties, func(p check.Property) string { return p.Name })
	switch dir := filepath.Dir(f.out); {
	case len(p.Scenarios) != 1 || len(names) != 1:
		err = usagef("shrink takes one scenario and one strategy, not %d and %d", len(p.Scenarios), len(names))
	case f.property != "" && !slices.Contains(properties, f.property):
		err = checkKnown("property", properties, f.property)
	case isDir(f.out):
		err = usagef("-out: %s is a folder; name the file to write", f.out)
	case !isDir(dir):
		err = usagef("-out: %s is not a folder; make it first", dir)
	case f.out != "":
		if err = store.CheckReplaceable(f.out); err != nil {
			return nil, usagef("-out: %w", err)
		}
		err = checkWritable(dir, "there")
	}
	return &shrinker{plan: p, opt: e.runOptions(), strategy: names[0]}, err
}

// run runs all seeds of a scenario.
func (m *shrinker) run(ctx context.Context, s *scenarios.Scenario) results.Strategy {
	if m.err != nil {
		return results.Strategy{}
	}
	m.plan.Scenarios = []runner.Input{{Scenario: s, Source: []byte(scenarios.Format(s))}}
	r, err := runner.Run(ctx, m.plan, m.opt)
	if ctx.Err() == nil {
		m.err = err
	}
	if err != nil || len(r.Scenarios) == 0 {
		return results.Strategy{}
	}
	return r.Judged()[0].Strategies[0]
}

// extent says in which runs a cell violates the property.
func (m *shrinker) extent(cell results.Strategy) string {
	runs := cell.Violations[m.property].Runs
	if worst := cell.WorstMomentWith(m.property); worst != nil && runs == 0 {
		return "if the fault comes " + worst.Moment
	}
	return fmt.Sprintf("in %d of %s", runs, text.Count(cell.Runs, "run"))
}

// deliver prints the file of the smallest scenario, or writes it where -out says.
func (m *shrinker) deliver(ctx context.Context, e *env, s *scenarios.Scenario) error {
	s, err := scenarios.Changed(s, rename)
	if err != nil {
		return err
	}
	cell := m.run(ctx, s)
	v := cell.Violations[m.property]
	lock, _ := strategy.LookupInfo(m.strategy)
	seed := max(v.FirstSeed, 1) // a lock whose runs differ may not fail again
	proof, err := m.opt.Pool.Prove(ctx, s, lock, seed, replayFound(cmp.Or(e.flags.out, s.Name+".yaml"), m.strategy, seed), m.property)
	if err = cmp.Or(m.err, err); err != nil {
		return err
	}
	comment := fmt.Sprintf("%s violates %s %s.\n\n", m.strategy, m.property, m.extent(cell)) +
		terminal.Findings([]results.Scenario{proof}, terminal.Options{Width: terminal.DefaultWidth})
	file := scenarios.Comment(strings.TrimSpace(comment)+"\n") + scenarios.Format(s)
	if e.flags.out == "" {
		_, err := fmt.Fprint(e.out, file)
		return err
	}
	if err := store.WriteBytes(e.flags.out, []byte(file)); err != nil {
		return usagef("-out: %w", err)
	}
	_, err = fmt.Fprintf(e.out, "%s%s\nsee it: %s -scenario %s -strategy %s\n",
		e.findings(proof), e.flags.out, program(), text.Quote(e.flags.out), text.Quote(m.strategy))
	return err
}

// rename gives the smallest scenario a new name and summary.
func rename(s *scenarios.Scenario) {
	const suffix, longest = "-shrunk", 64
	s.Name = strings.TrimSuffix(s.Name, suffix)
	s.Name = s.Name[:min(len(s.Name), longest-len(suffix))] + suffix
	s.Source, s.Story, s.Expect = "", "", nil // still set if nothing smaller was found
	s.Summary = "There is no fault."
	if len(s.Faults) > 0 {
		s.Summary = "A fault " + strings.Join(mapped(s.Faults, func(f chaos.Plan) string { return f.Text }), "; a fault ") + "."
	}
}
