package cli

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit/choose"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// chooseLock finds the simplest lock that meets some requirements, and writes a gate for it.
func chooseLock(e *env) (int, error) {
	q, err := newQuestion(e)
	if err != nil {
		return 0, err
	}
	gate := path.Join(store.GateFolder, "*.yaml")
	dir, err := openTestDir(e, verbChoose, nil, reports.ResultsFile, reports.ReportFile, store.ChoiceFile, gate)
	if err != nil {
		return 0, err
	}
	if err := e.folder.Clear(e.folder.Glob(gate)...); err != nil { // they would pass for a part of the new gate
		return 0, err
	}
	if !e.flags.quiet {
		q.OnCandidate = func(c results.Choice) { fmt.Fprintln(e.err, wording.ChoiceHeadline(c)) }
	}
	facts, err := q.Answer(e.interruptible(), e.runOptions())
	if err != nil {
		return 0, err
	}
	facts.Made, facts.Finished = e.made(verbChoose), true
	r := verdict.Decide(facts, nil)
	if chosen := r.Choice.Chosen; chosen != nil {
		err = os.MkdirAll(filepath.Join(dir, store.GateFolder), 0o777)
		for _, file := range q.Gate(*chosen) {
			err = cmp.Or(err, store.WriteBytes(filepath.Join(dir, filepath.FromSlash(file.Path)), file.Source))
		}
	}
	if err := writeAndShow(e, dir, r, err); err != nil {
		return 0, err
	}
	linkLatest(e, dir)
	return codeOf(r.Verdict), nil
}

// newQuestion reads the arguments of choose. What the flags leave open comes from the user's own lock.
func newQuestion(e *env) (q choose.Question, err error) {
	f := e.flags
	if len(e.args) > 0 {
		return q, usagef("choose takes only flags, but got %q; name your own lock with -strategy", e.args[0])
	}
	q = choose.Question{Work: f.defaultWork(), Rollback: f.rollback, Thresholds: f.thresholds, Locks: lockinfo.Recommendable()}
	if f.given("strategy") {
		if q.Locks, err = chosenLocks(e); err != nil {
			return q, err
		}
		lock, _ := strategy.LookupInfo(q.Locks[0])
		q.Thresholds = q.Thresholds.Or(lock.Thresholds)
	}
	switch {
	case q.Work == chaos.Range{}:
		return q, usagef("choose needs the length of your work, such as %s choose -work 20ms..4s -thresholds pause=3s,wait=15s", program())
	case q.Work.Max > lockinfo.LongestThreshold:
		return q, usagef("choose takes work of up to 24 h, not %s", text.Duration(q.Work.Max))
	}
	return q, nil
}

// chosenLocks returns the user's own lock, or some of the reference locks, the simplest first.
func chosenLocks(e *env) ([]string, error) {
	named := splitPaths(e.flags.strategy)
	if err := cmp.Or(checkKnown("strategy", strategyNames(), named...), checkAccepted(nil)); err != nil {
		return nil, err
	}
	references := slices.DeleteFunc(lockinfo.Recommendable(), func(name string) bool { return !slices.Contains(named, name) })
	switch {
	case len(references) > 0 && len(references) == len(named):
		return references, nil
	case len(named) != 1 || lockinfo.IsBuiltin(named[0]):
		return nil, usagef("with choose, -strategy takes one lock of your own, or some of %s", text.List(lockinfo.Recommendable()))
	}
	if fixed := e.fixedLeases(named, 0); len(fixed) > 0 {
		return nil, usagef("choose cannot try other leases: %s%s", fixed[0], fixedExpiry)
	}
	return named, nil
}
