package runner

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// ErrNoHistory means that a history could not be written. The results lack only its path.
var ErrNoHistory = errors.New("cannot record a history")

// closeCell writes the history of a cell, once. If the cell does not hold that history, as after
// a merge or a very long run, the seed runs again. The mutex is held.
func (q *queue) closeCell(c *cell) {
	if c.closed || c.file == "" {
		return
	}
	r, held := c.Judge(), c.held
	c.closed, c.held = true, nil
	seed := cmp.Or(c.FirstEvidence, c.FirstAlive)
	if r.FirstViolation != nil {
		seed = r.FirstViolation.Seed
	} else if len(r.Mismatches) > 0 {
		seed = r.Mismatches[0].Seed
	} else if c.Live {
		seed = cmp.Or(troubledSeed(c, r), seed)
	}
	var err error
	switch i := slices.IndexFunc(held, func(h *pool.Outcome) bool { return h.Seed == seed }); {
	case seed == 0:
	case c.Live:
		q.keepLive(c, seed)
	case i < 0:
		again := q.rerunOf(c, seed, engine.ForHistory)
		again.Record, err = filepath.Abs(c.file) // the lock may change the child's directory
		q.reruns = append(q.reruns, again)
	default:
		c.HistorySeed, err = seed, pool.Save(c.file, held[i].History)
		c.recordedFirst = r.Verdict == results.Fail && r.FirstViolation != nil && !slices.Contains(c.replaced, seed)
	}
	if err != nil {
		q.loseHistory(c, err.Error())
	}
}

// rerunOf returns the task that does what the replay of a seed does.
func (q *queue) rerunOf(c *cell, seed uint64, reason engine.Reason) task {
	t := q.newTask(c, seed, 1)
	t.rerun, t.Reason, t.KeepRests = true, reason, c.isUnconfirmed(seed)
	return t
}

// checkReplays queues a second run of each failure that the user will replay, who must know if that gives another run.
func (q *queue) checkReplays() {
	if !slices.ContainsFunc(q.cells, func(c *cell) bool { return c.recordedFirst }) {
		return
	}
	defects := verdict.DefectsIn(q.judged()...)
	for _, c := range q.cells {
		if c.recordedFirst && c.HistorySeed != 0 && !addsNothing(c.Judge(), defects) {
			q.reruns = append(q.reruns, q.rerunOf(c, c.HistorySeed, engine.ForReplayCheck))
		}
	}
}

// addsNothing reports whether a cell of a user's lock has defects, and other cells have the proofs of all of them.
func addsNothing(cell results.Strategy, defects []results.Defect) bool {
	if cell.IsNamed() || lockinfo.IsBuiltin(cell.Name) {
		return false
	}
	hasDefects := false
	for _, x := range cell.Explained {
		for _, d := range defects {
			if d.Strategy == cell.Name && d.Proof.Replay == x.Replay {
				return false
			}
			hasDefects = hasDefects || d.Strategy == cell.Name && slices.Contains(verdict.CauseNames(x), d.Name)
		}
	}
	return hasDefects
}

// compareRerun compares the second run of a seed with the first. A cell's violation and its
// history always come from the same run. The mutex is held.
func (q *queue) compareRerun(t *task, got *pool.Outcome) {
	c, v := t.cell, t.cell.Judge().FirstViolation
	if why := replayMismatch(v, &got.Run); why != "" && !got.Outside && !q.otherVersion {
		c.Unlike[got.Seed] = cmp.Or(c.Unlike[got.Seed], why)
	}
	switch {
	case got.Dead || t.Record == "":
	case got.Unrecorded != "":
		q.loseHistory(c, got.Unrecorded)
	case v == nil:
		c.HistorySeed = got.Seed
	case got.Explained[v.Violation.Signature()].Count > 0:
		c.Illustrate(got.Seed, got.Explained[v.Violation.Signature()].First)
	case got.Breaches[v.Property].Count == 0 || len(v.Violation.Causes) > 0:
		_ = store.Remove(c.file) // no result names the file
	default:
		c.Illustrate(got.Seed, got.Breaches[v.Property].First)
	}
}

// loseHistory notes that a cell's history could not be written. The verdict does not need it.
func (q *queue) loseHistory(c *cell, why string) {
	c.HistorySeed = 0
	q.historyErr = cmp.Or(q.historyErr, fmt.Errorf("%w: scenario %s, strategy %s: %s", ErrNoHistory, c.Scenario.Name, c.Strategy.Name, why))
}

// replayMismatch says how a second run differs from a first run that showed v, or returns "".
func replayMismatch(v *results.FirstViolation, got *verdict.Run) string {
	if got.Dead {
		return "a second run ended the process, the first run did not: " + got.Unknown
	}
	if v == nil {
		return ""
	}
	b, shown := got.Explained[v.Violation.Signature()]
	if !shown {
		b, shown = got.Breaches[v.Property]
	}
	first, second := v.Violation, b.First
	second = second.WithoutSteps()
	switch {
	case !shown:
		return fmt.Sprintf("a second run of seed %d does not show the %s that the first run showed", v.Seed, v.Property)
	case reflect.DeepEqual(second, first):
		return ""
	case second.At != first.At:
		return fmt.Sprintf("a second run of seed %d shows the %s at %s, the first run at %s: %q", v.Seed, v.Property,
			time.Duration(second.At), time.Duration(first.At), first.Text)
	case !slices.Equal(second.Events, first.Events):
		return fmt.Sprintf("a second run of seed %d shows the %s by other events than the first run: %q", v.Seed, v.Property, first.Text)
	}
	return fmt.Sprintf("a second run of seed %d shows another %s: %q at %s, the first run %q", v.Seed, v.Property,
		second.Text, time.Duration(second.At), first.Text)
}

// liveFile holds the history of one live run until the cell is closed.
func (c *cell) liveFile(seed uint64) string { return fmt.Sprintf("%s.%d", c.file, seed) }

// troubledSeed returns the seed of a live run that failed or is unknown without a violation, or 0. Its
// workers' standard error is the one that the user needs.
func troubledSeed(c *cell, r results.Strategy) uint64 {
	for _, f := range r.Findings {
		if !check.OfSurroundings(f.Class) {
			return f.Seed
		}
	}
	if i := slices.IndexFunc(r.Explained, verdict.Fails); i >= 0 {
		return r.Explained[i].Seed
	}
	return c.UnknownSeed
}

// keepLive keeps the history and the standard error of one seed, and removes the other histories.
func (q *queue) keepLive(c *cell, keep uint64) {
	for _, seeds := range c.done {
		for seed := seeds[0]; seed != seeds[1]+1; seed++ {
			if seed != keep {
				_ = os.Remove(c.liveFile(seed))
			}
		}
	}
	err := store.CheckReplaceable(c.file)
	if err == nil {
		err = os.Rename(c.liveFile(keep), c.file)
	}
	if err == nil {
		err = saveStderr(c.file)
	}
	if err != nil {
		c.Extra = append(c.Extra, results.Finding{Class: "broken", Seed: keep, Count: 1, Detail: err.Error()})
		return
	}
	c.HistorySeed = keep
}

// saveStderr copies the workers' standard error from a history to a file beside it.
func saveStderr(historyFile string) error {
	h, events, err := history.ReadFile(historyFile)
	if err != nil {
		return err
	}
	var log []byte
	for _, e := range events {
		if e.Kind == history.Logged {
			log = fmt.Appendf(log, "==> client %s, seed %d <==\n%s\n", e.Client, h.Seed, e.Text)
		}
	}
	file := filepath.Join(filepath.Dir(historyFile), store.StderrFile)
	if log == nil {
		_ = store.Remove(file) // that of an earlier run would pass for this run's
		return nil
	}
	return pool.Save(file, log)
}
