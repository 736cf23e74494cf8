package runner

import (
	"context"
	"path"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file names each defect while the test is running. The report at the end has its proof and its fix.

// shortPlan is the most scenarios for whose end the name of a defect can wait.
const shortPlan = 17

// Announcer returns an [Options].Found that passes a line to say for each new defect of a lock.
func Announcer(say func(line string)) func(results.Defect) {
	shown := map[[2]string]bool{}
	return func(d results.Defect) {
		id := [2]string{d.Strategy, d.Name}
		if shown[id] || !d.Fails || d.Follows != "" || d.ConsequenceOf != "" {
			return
		}
		shown[id] = true
		line := "found " + d.Name
		if d.Proof.Rested { // true polls would cost too much
			line = "suspected " + d.Name
		}
		if d.Source != "" {
			line += " at " + path.Base(d.OwnLine())
		}
		say(text.OneLine(line + " (" + d.Scenarios[0] + ")"))
	}
}

// announce passes on the defects of a run, unless true polls can confirm them. The mutex is held.
//
// [queue.confirm] waits for all scenarios. So in a long plan, the first run that suggests a defect gets a repeat at
// once. That repeat does not count, because the results may not depend on which run was first.
func (q *queue) announce(c *cell, run *verdict.Run) {
	if q.opt.Found == nil || lockinfo.IsBuiltin(c.Strategy.Name) {
		return
	}
	isConfirmable, hasNews := pool.CanRepeat(run) && !q.plan.KeepRests, false
	for _, d := range verdict.Failing(c.Scenario, c.Strategy, run) {
		id := [2]string{d.Strategy, d.Name}
		hasNews, q.suggested[id] = hasNews || !q.suggested[id], true
		if c.Worker {
			d.Worker = q.opt.Setup.Worker
		}
		if d.Proof.Rested = len(run.Unconfirmed) > 0; !isConfirmable {
			q.opt.Found(d)
		}
	}
	if isConfirmable && hasNews && len(q.plan.Scenarios) > shortPlan {
		t := q.newTask(c, run.Seed, 1)
		t.suggestion, t.Reason = run, engine.ForPreview
		q.reruns = append(q.reruns, t)
	}
}

// preview does the task of such a repeat.
func (q *queue) preview(ctx context.Context, t task) error {
	got, err := q.opt.Pool.Repeat(ctx, t.Order, t.suggestion)
	if err == nil {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.announce(t.cell, &got.Run)
	}
	return err
}
