// Package choose finds the simplest lock that meets some requirements, and its numbers. Package thresholds proposes
// leases, and package measure checks each of them.
package choose

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/builtin"
	"github.com/lockchaos/simrun/internal/guarantee/advice"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// Question is what a service needs of its lock.
type Question struct {
	Work       chaos.Range
	Thresholds lockinfo.Thresholds
	Locks      []string // the simplest first
}

// References names the reference locks among which simrun chooses, the simplest first.
func References() (names []string) {
	for _, l := range builtin.Locks {
		if l.Constructor != "" {
			names = append(names, l.Name)
		}
	}
	return names
}

// Answer finds the leases of each lock. If ctx ends early, the facts hold what is known and are marked as interrupted.
func (q Question) Answer(ctx context.Context, o runner.Options) (verdict.Facts, error) {
	began := time.Now()
	if o.Pool == nil {
		o.Pool = pool.New(o.Options)
		defer o.Pool.Close()
	}
	if show := o.Progress; show != nil {
		o.Progress = countRuns(show, len(q.Locks))
		defer show(runner.Progress{Done: true})
	}
	all := make([]*candidate, len(q.Locks))
	_ = limit.SideBySide(len(all), len(all), func(i int) error { // each candidate keeps its error
		all[i] = newCandidate(ctx, q, q.Locks[i], o)
		all[i].findLeases()
		return nil
	})
	c := &results.Choice{ShortestWorkMS: ms(q.Work.Min), LongestWorkMS: ms(q.Work.Max)}
	for _, name := range q.Thresholds.Declared() {
		c.Requirements = append(c.Requirements, results.Requirement{Name: name, NeededMS: ms(q.Thresholds.Of(name))})
	}
	var err error
	for _, one := range all {
		if c.Chosen == nil && one.leases.Fits() {
			c.Chosen = one.pick()
		}
		c.Locks, err = append(c.Locks, one.leases), cmp.Or(err, one.err)
	}
	if isOpen := func(l results.LockLeases) bool { return l.Unknown != "" }; c.Chosen == nil && !slices.ContainsFunc(c.Locks, isOpen) {
		c.Conflict = q.conflict(c.Locks[len(c.Locks)-1])
	}
	if ctx.Err() != nil {
		err = nil
	}
	return verdict.Facts{Choice: c, Interrupted: ctx.Err() != nil, WallSeconds: time.Since(began).Seconds()}, err
}

// countRuns joins the progress of all trials, each of which reports every run.
func countRuns(show func(runner.Progress), locks int) func(runner.Progress) {
	const usualRuns = 1000
	var mu sync.Mutex
	progress := runner.Progress{Phase: "limits", Runs: usualRuns * locks}
	return func(runner.Progress) {
		mu.Lock()
		defer mu.Unlock()
		progress.Ran++
		progress.Runs = max(progress.Runs, progress.Ran+1)
		show(progress)
	}
}

// conflict returns the fewest thresholds that no reference lock meets together, by the formulas. Where those do not
// apply, or see a lock that only just fits, it returns what the last lock misses.
func (q Question) conflict(last results.LockLeases) (fewest []string) {
	isUnmet := func(names []string) bool {
		return !slices.ContainsFunc(q.Locks, func(lock string) bool {
			some := q.Thresholds.Only(names...)
			return !lockinfo.IsBuiltin(lock) || advice.Fit(lockinfo.DesignOf(lock), q.Work.Max, some).Leases(q.Work.Max, some).Width() >= 1
		})
	}
	declared := q.Thresholds.Declared()
	for subset := 1; subset < 1<<len(declared); subset++ {
		var names []string
		for i, name := range declared {
			if subset&(1<<i) != 0 {
				names = append(names, name)
			}
		}
		if (fewest == nil || len(names) < len(fewest)) && isUnmet(names) {
			fewest = names
		}
	}
	if fewest != nil {
		return fewest
	}
	for _, missed := range []*results.MissedLease{last.TooShort, last.TooLong} {
		if missed != nil {
			fewest = append(fewest, missed.Requirement)
		}
	}
	return fewest
}

// constructor returns the Go code that makes a reference lock with the given numbers.
func constructor(name string, given runner.Changes) string {
	i := slices.IndexFunc(builtin.Locks, func(l builtin.Lock) bool { return l.Name == name })
	if i < 0 {
		return ""
	}
	code := fmt.Sprintf("lock.%s(rdb, key, lock.WithLease(%s)", builtin.Locks[i].Constructor, text.GoDuration(given.Lease))
	if given.Renew > 0 {
		code += ", lock.WithRenewEvery(" + text.GoDuration(given.Renew) + ")"
	}
	if given.Cap > 0 {
		code += fmt.Sprintf(", lock.WithMaxRenewals(%d)", given.Cap)
	}
	return code + ")"
}

func ms(d time.Duration) float64 { return float64(d) / 1e6 }
