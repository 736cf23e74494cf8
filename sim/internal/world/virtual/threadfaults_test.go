package virtual_test

import (
	"context"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// panics is a lock that panics when client A asks for it the second time.
type panics struct {
	lock.Locker
	owner string
	asked int
}

func (p *panics) Acquire(ctx context.Context) (lock.Lease, error) {
	if p.asked++; p.asked == 2 && p.owner == "A" {
		panic("the second time")
	}
	return p.Locker.Acquire(ctx)
}

// A panic in one thread ends its process: one finding, and nothing more of its other threads.
func TestAPanicInOneThreadEndsAll(t *testing.T) {
	st := strategy.Strategy{Name: "own", New: func(e strategy.Env) (lock.Locker, error) {
		return &panics{Locker: &polling{e: e}, owner: e.Owner}, nil
	}}
	out := virtual.Run(bubble.In(t), engine.Job{Scenario: scenario(t, using("{threads: 3}", "")), Strategy: st, Seed: 1, Record: true})
	if n := len(out.Report.Findings); n != 1 || out.Report.Findings[0].Class != "panic" {
		t.Errorf("%d findings, want one panic: %v", n, out.Report.Findings)
	}
	crashed := 0
	for _, e := range out.Events {
		switch {
		case e.Kind == history.Crashed:
			crashed++
		case crashed > 0 && history.Process(e.Client) == "A" && e.Kind == history.Entered:
			t.Errorf("%s entered after its process had ended", e.Client)
		}
	}
	if crashed != 3 {
		t.Errorf("%d threads crashed, want 3", crashed)
	}
}
