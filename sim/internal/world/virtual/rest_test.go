package virtual_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// poller asks every 100 ms. Its release does not check the owner.
type poller struct {
	env     strategy.Env
	tries   int           // 0: until its context ends
	timeout time.Duration // of each try; 0: none
	counts  bool          // each try also writes to another key
	n       int
}

func (p *poller) Acquire(ctx context.Context) (lock.Lease, error) {
	p.n++
	for try := 1; p.tries == 0 || try <= p.tries; try++ {
		if won, err := p.try(ctx); err != nil {
			return nil, errors.Join(lock.ErrNotAcquired, err)
		} else if won {
			return pollingLease{release: func(ctx context.Context) error { return p.env.Redis.Del(ctx, p.env.Key).Err() }}, nil
		}
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done():
			return nil, lock.ErrNotAcquired
		}
	}
	return nil, lock.ErrNotAcquired
}

func (p *poller) try(ctx context.Context) (bool, error) {
	began := time.Now()
	if p.counts {
		p.env.Redis.Set(ctx, "waiting", p.env.Owner, time.Second)
	}
	won, err := p.env.Redis.SetNX(ctx, p.env.Key, fmt.Sprint(p.env.Owner, p.n), p.env.Lease).Result()
	if p.timeout > 0 && time.Since(began) > p.timeout {
		return false, context.DeadlineExceeded
	}
	return won, err
}

// probedJob returns a job of the lock with its traits.
func probedJob(t *testing.T, p poller) engine.Job {
	s := strategy.Strategy{Name: "own", New: func(e strategy.Env) (lock.Locker, error) {
		own := p
		own.env = e
		return &own, nil
	}}
	return engine.Job{Strategy: s, Traits: traitsOf(t, s), Seed: 2, Record: true}
}

func playIn(t *testing.T, j engine.Job, scenario string) engine.Outcome {
	t.Helper()
	var err error
	if j.Scenario, err = scenarios.Load(scenario); err != nil {
		t.Fatal(err)
	}
	return virtual.Run(bubble.In(t), j)
}

func withTruePolls(j engine.Job) engine.Job {
	j.TruePolls = true
	return j
}

func signatures(out engine.Outcome) []string {
	seen := map[string]bool{}
	for _, v := range out.Report.Violations {
		seen[v.Signature()] = true
	}
	return slices.Sorted(maps.Keys(seen))
}

func isRest(e history.Event) bool { return e.Kind == history.Rested }

func TestRestsSavePollsAndKeepTheViolations(t *testing.T) {
	job := probedJob(t, poller{})
	for _, scenario := range []string{"crash", "overrun", "hung-holder"} {
		rested, polled := playIn(t, job, scenario), playIn(t, withTruePolls(job), scenario)
		if got, want := signatures(rested), signatures(polled); !slices.Equal(got, want) {
			t.Errorf("%s: violations %q, with all polls %q", scenario, got, want)
		}
		if rested.Report.Commands*3 > polled.Report.Commands {
			t.Errorf("%s: %d commands, with all polls %d", scenario, rested.Report.Commands, polled.Report.Commands)
		}
		if again := playIn(t, job, scenario); !slices.EqualFunc(rested.Events, again.Events, history.Event.Same) {
			t.Errorf("%s: the seed gave another history", scenario)
		}
	}
}

func TestWaiterIsAwakeWhenTheKeyExpires(t *testing.T) {
	events := playIn(t, probedJob(t, poller{}), "crash").Events
	expired := slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Expired })
	if expired < 0 || !slices.ContainsFunc(events[:expired], isRest) {
		t.Fatal("nobody rested before a key expired")
	}
	next := events[expired:][slices.IndexFunc(events[expired:], func(e history.Event) bool { return e.Kind == history.Locked })]
	if idle := time.Duration(next.At - events[expired].At); idle > 200*time.Millisecond {
		t.Errorf("the key was free for %v", idle)
	}
}

func TestLocksThatWouldNoticeARestKeepPolling(t *testing.T) {
	for name, p := range map[string]poller{
		"limited tries":        {tries: 300},
		"timeout for each try": {timeout: time.Second},
		"polls that write":     {counts: true},
	} {
		t.Run(name, func(t *testing.T) {
			waiting := map[string]bool{}
			for _, e := range playIn(t, probedJob(t, p), "crash").Events {
				switch e.Kind {
				case history.Waiting, history.Refused:
					waiting[e.Client] = e.Kind == history.Waiting
				case history.Rested:
					if waiting[e.Client] {
						t.Fatalf("%s rested inside an acquire at %v", e.Client, time.Duration(e.At))
					}
				}
			}
			if len(waiting) < 2 {
				t.Errorf("only %v asked for the lock", waiting)
			}
		})
	}
}
