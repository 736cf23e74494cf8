package cli

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/report"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/raster"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
	"github.com/lockchaos/simrun/sim/internal/world/live"
)

// runSeeds runs seeds of scenarios under strategies and reports what happened.
func runSeeds(e *env) (int, error) {
	e.isTest = true
	o := e.runOptions()
	p, err := newPlan(e)
	if err == nil && !p.Replay { // one seed is not divided
		p.Shard, err = chooseShard(e)
	}
	if err != nil {
		return 0, err
	}
	old, err := readBaseline(e)
	if err != nil {
		return 0, err
	}
	ctx := e.interruptible()
	if !p.Shard.Whole() {
		return runShard(e, verbRun, p.Shard, func(file string, h shard.Header) (int, error) {
			done, err := runner.RunShard(ctx, p, o, file, h)
			return done.Ran, usageIf(err, "", shard.ErrForeign)
		})
	}
	var session *live.Session
	if e.flags.mode != modeSim {
		if err := checkScale(e.flags, p); err != nil {
			return 0, err
		}
		if session, err = openSession(ctx, e.flags, p.Servers()); err != nil && ctx.Err() != nil {
			return 0, errInterrupted
		} else if err != nil {
			return 0, err
		}
		defer func() { _ = session.Close() }()
	}
	dir, err := openTestDir(e, e.flags.scenario, &old, written(p, e.flags.mode)...)
	if err != nil {
		return 0, err
	}
	if e.flags.mode == modeBoth {
		return runBoth(e, p, o, session, dir)
	}
	if session != nil {
		planLive(e.flags, &p, &o, session)
	}
	r, err := runInto(e, p, o, dir, old)
	if err != nil {
		return 0, err
	}
	linkLatest(e, dir)
	return codeOf(r.Verdict), nil
}

// runInto runs a plan, and writes its reports into a folder.
func runInto(e *env, p runner.Plan, o runner.Options, dir string, old baseline) (results.Results, error) {
	o.Dir = dir
	return runTest(e, &pipeline.Test{Plan: p, Options: o, Made: e.made(verbRun)}, old, e.flags.strategy)
}

// runTest runs a test, writes its reports and prints them. After an error it still reports the runs that finished.
// lockList is the value of -strategy.
func runTest(e *env, t *pipeline.Test, old baseline, lockList string) (results.Results, error) {
	t.Baseline = old.Baseline
	offerBaseline(*e.flags, t)
	isLog := !e.onTerminal() && !e.flags.quiet
	if takesLong := len(t.Plan.Scenarios) > 1 && t.Shards == nil; isLog && takesLong {
		t.Options.Found = runner.Announcer(func(line string) { fmt.Fprintln(e.err, line) })
	}
	t.IsReplay = t.Plan.Replay
	t.Sizes.Guarantee, t.Sizes.Comparison, t.Sizes.Thresholds = true, true, !t.IsReplay
	line := newProgressLine(e, t)
	t.Display = line
	t.Options.Pool = pool.New(t.Options.Options)
	defer t.Options.Pool.Close()
	r, err := t.Run(e.interruptible())
	line.show(runner.Progress{Done: true})
	if err != nil && len(r.Scenarios) == 0 {
		return r, err
	}
	noteLeftOut(&r, t.Plan, lockList)
	if err = writeAndShow(e, t.Options.Dir, r, err); err == nil && verdict.WhyNoBaseline(r) == "" {
		_ = store.Remove(filepath.Join(t.Options.Dir, savedBaseline)) // these results are the next baseline
	}
	return r, err
}

// writeAndShow writes the reports of new results into a folder and prints them. It prints them even
// if they cannot be written, as on a full disk: they may have taken hours. It joins its error with
// broken, an earlier error.
func writeAndShow(e *env, dir string, r results.Results, broken error) error {
	r.Warnings = e.warnings.All()
	files, err := writeReports(e.interruptible(), e, dir, r)
	if err != nil {
		err = fmt.Errorf("not everything could be written: %w", err)
	}
	if broken != nil && err != nil {
		err = fmt.Errorf("%w; %w", broken, err)
	}
	exit := err == nil && broken == nil && e.flags.mode != modeBoth
	return cmp.Or(show(e, dir, r, files, exit), err, broken)
}

// show prints results. It names their folder only if the page and the results were written.
// exit says that their verdict will be the exit code.
func show(e *env, dir string, r results.Results, files []string, exit bool) error {
	t := e.terminal()
	t.Details, t.Steps, t.Exit = e.flags.verbose, e.flags.given("seed"), exit
	if slices.Contains(files, filepath.Join(dir, reports.ResultsFile)) && slices.Contains(files, filepath.Join(dir, reports.ReportFile)) {
		t.Dir = dir
	}
	return reports.Terminal(e.out, r, t)
}

// againSeeds is how many more live seeds run for a cell that does not agree: a single
// unseeded run is little evidence.
const againSeeds = 9

// runBoth runs the plan in virtual time and one seed of it live, and reports where they agree. The
// worst verdict counts. If too many cells disagree, the verdict is at best unknown.
func runBoth(e *env, p runner.Plan, o runner.Options, session *live.Session, dir string) (int, error) {
	worst := results.Pass
	var sides []results.Side
	run := func(folder string, p runner.Plan) error {
		r, err := runInto(e, p, o, filepath.Join(dir, folder), baseline{})
		sides, worst = append(sides, results.Side{Folder: folder, Results: r}), worst.Worse(r.Verdict)
		return err
	}
	fmt.Fprint(e.out, "In virtual time:\n\n")
	if err := run(virtualFolder, p); err != nil {
		return 0, err
	}
	if e.interrupted() { // the finished runs are saved, but there is nothing to compare
		linkLatest(e, dir)
		return codeOf(worst), nil
	}
	planLive(e.flags, &p, &o, session)
	o.Thresholds = lockinfo.Thresholds{} // virtual time has checked them
	fmt.Fprint(e.out, "\nLive:\n\n")
	if err := run(liveFolder, p); err != nil {
		return 0, err
	}
	a := results.Agree(sides[0].Results, sides[1:]...)
	if again := doubtful(p, a); len(again.Scenarios) > 0 && !e.interrupted() {
		fmt.Fprintf(e.out, "\nSome cells disagree, or only just agree: running %d more live seeds of those.\n\n", againSeeds)
		if err := run(againFolder, again); err != nil {
			return 0, err
		}
		a = results.Agree(sides[0].Results, sides[1:]...)
	}
	a.Made = e.made(verbRun)
	folders := mapped(sides, func(s results.Side) string { return s.Folder })
	linkLatest(e, dir)
	fmt.Fprintln(e.out)
	if err := concludeBoth(e, dir, a, folders); err != nil {
		return 0, err
	}
	return codeOf(worst.Worse(verdict.OfAgreement(a))), nil
}

// doubtful returns a plan with more seeds for the cells that disagree or barely agree.
func doubtful(p runner.Plan, a results.Agreement) runner.Plan {
	chosen := p.Strategies
	p.First, p.Count = p.First+uint64(p.Count), againSeeds
	p.Strategies = func(s *scenarios.Scenario) []string {
		return slices.DeleteFunc(slices.Clone(chosen(s)), func(strategy string) bool { return !a.Doubtful(s.Name, strategy) })
	}
	p.Scenarios = slices.DeleteFunc(slices.Clone(p.Scenarios), func(in runner.Input) bool { return len(p.Strategies(in.Scenario)) == 0 })
	return p
}

// concludeBoth writes and prints where the two worlds agree.
func concludeBoth(e *env, dir string, a results.Agreement, folders []string) error {
	lost := report.WriteAgreement(dir, a, e.png(), folders...)
	if err := cmp.Or(reports.TerminalAgreement(e.out, dir, a), lost); err != nil {
		return err
	}
	_, err := fmt.Fprintf(e.out, "page       %s\nagreement  %s\n",
		filepath.Join(dir, reports.AgreementPage), filepath.Join(dir, reports.AgreementFile))
	return err
}

// writeReports writes a result folder, with progress if it has several scenarios. An
// interrupt stops the drawing of such a folder. One scenario is drawn in a moment.
func writeReports(ctx context.Context, e *env, dir string, r results.Results) ([]string, error) {
	if len(r.Scenarios) <= 1 {
		return report.Write(context.WithoutCancel(ctx), dir, r, report.Options{PNG: e.png()})
	}
	progress := newProgress(e)
	files, err := report.Write(ctx, dir, r, report.Options{PNG: e.png(), Progress: func(done, all int) {
		progress(runner.Progress{Phase: "drawing", Runs: all, Ran: done})
	}})
	progress(runner.Progress{Done: true})
	switch {
	case ctx.Err() != nil && err == nil:
		fmt.Fprintf(e.err, "simrun: the results are saved; to draw them: %s report %s\n", program(), text.Quote(dir))
	case len(r.Scenarios) > evidence.MaxDrawn:
		fmt.Fprintf(e.err, "simrun: only %d scenarios have pictures, failed ones first; replay another to draw it\n", evidence.MaxDrawn)
	}
	return files, err
}

// png returns the writer of PNG files, or nil with -no-png.
func (e *env) png() report.PNG {
	if e.flags.noPNG {
		return nil
	}
	return raster.WritePNG
}
