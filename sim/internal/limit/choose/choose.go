// Package choose finds the simplest lock that meets some requirements, and its numbers. The formulas of package advice
// give the leases of a reference lock, and package measure confirms the one that is recommended. The leases of the
// user's own lock are searched.
package choose

import (
	"context"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// Question is what a service needs of its lock.
type Question struct {
	Work       chaos.Range
	Rollback   time.Duration // how long cancelled work takes to stop; 0 for the usual
	Thresholds lockinfo.Thresholds
	Locks      []string // reference locks, the simplest first; or one lock of the user

	// OnCandidate, if set, sees each answer of the formulas before the search checks it.
	OnCandidate func(results.Choice)
}

// Answer finds the leases of each lock. If ctx ends early, the facts hold what is known and are marked as interrupted.
func (q Question) Answer(ctx context.Context, o runner.Options) (verdict.Facts, error) {
	began := time.Now()
	if o.Pool == nil {
		o.Pool = pool.New(o.Options)
		defer o.Pool.Close()
	}
	c := &results.Choice{ShortestWorkMS: ms(q.Work.Min), LongestWorkMS: ms(q.Work.Max), RollbackMS: ms(q.Rollback)}
	for _, name := range q.Thresholds.Declared() {
		c.Requirements = append(c.Requirements, results.Requirement{Name: name, NeededMS: ms(q.Thresholds.Of(name))})
	}
	answer := q.searchOwnLock
	if lockinfo.IsBuiltin(q.Locks[0]) {
		answer = q.confirmSimplest
	}
	err := answer(ctx, o, c)
	if ctx.Err() != nil {
		err = nil
	}
	return verdict.Facts{Choice: c, Interrupted: ctx.Err() != nil, WallSeconds: time.Since(began).Seconds()}, err
}

func ms(d time.Duration) float64 { return float64(d) / 1e6 }
