package gotest

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/gotest/testflags"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

const calm = "testdata/calm.yaml"

var subject = flag.String("subject", "", "what TestSubject tests")

func TestMain(m *testing.M) {
	fmt.Println("a line that is no reply of a child")
	os.Exit(m.Run())
}

// TestSubject is what a user may write. The tests below run it in a process of its own,
// since much of it must fail.
func TestSubject(t *testing.T) {
	token := func(e strategy.Env) (lock.Locker, error) {
		return lock.NewToken(e.Redis, e.Key, lock.WithLease(e.Lease), lock.WithJitter(e.Jitter))
	}
	long := strategy.Strategy{Like: "token", New: func(e strategy.Env) (lock.Locker, error) {
		e.Lease *= 9 // no scenario can be scaled to it
		return token(e)
	}}
	switch *subject {
	case "":
		t.Skip("run by the other tests")
	case "two locks of one name":
		fmt.Print("an unfinished line")
		Test(t, strategy.Strategy{Name: "ours", New: token}, calm)
		Test(t, strategy.Strategy{Name: "ours", New: open}, calm)
		t.Run("a/b (c)", func(t *testing.T) {
			t.Parallel()
			Test(t, strategy.Strategy{Name: "ours", New: token}, calm)
		})
	case "panics":
		Test(t, strategy.Strategy{New: func(e strategy.Env) (lock.Locker, error) {
			go func() { panic("the lock is broken") }()
			return token(e)
		}}, calm, "crash")
	case "fails at the second start":
		if os.Getenv(callEnv) != "" {
			t.Fatal("no port is free")
		}
		Test(t, strategy.Strategy{New: token}, calm)
	case "cannot be judged":
		Test(t, strategy.Strategy{New: token}, "testdata/few.yaml")
	case "is explored":
		search(t, strategy.Strategy{New: open}, explore.Search{Runs: 1, Faults: []string{"noop"}})
	case "is explored for too long":
		Explore(t, strategy.Strategy{New: token}, time.Hour)
	case "is explored too late":
		beforeTimeout = func(t *testing.T) (context.Context, context.CancelFunc) {
			return context.WithTimeoutCause(t.Context(), 0, errNoTime)
		}
		Explore(t, strategy.Strategy{New: token}, time.Hour)
	case "runs out of time":
		beforeTimeout = untilExists(filepath.Join(testflags.Out, "TestSubject", "simrun", "calm"))
		Test(t, strategy.Strategy{New: func(e strategy.Env) (lock.Locker, error) {
			if e.Lease == time.Hour {
				return spinner{}, nil
			}
			return token(e)
		}}, calm, "testdata/hour.yaml", "crash")
	case "passes":
		guarded, _ := strategy.Lookup("guarded")
		Test(t, strategy.Strategy{New: guarded.New}, calm, "pause-before-write")
	case "draws from math/rand":
		Test(t, strategy.Strategy{New: func(e strategy.Env) (lock.Locker, error) {
			return lock.NewToken(e.Redis, e.Key) // by default
		}}, "testdata/uneven.yaml")
	case "fails and cannot be repeated":
		Test(t, strategy.Strategy{New: func(e strategy.Env) (lock.Locker, error) {
			l, err := token(e)
			return restless{l}, err
		}}, "expiry")
	case "spins":
		Test(t, strategy.Strategy{New: func(e strategy.Env) (lock.Locker, error) { return spinner{}, nil }}, "crash", calm)
	case "cannot be repeated":
		Test(t, strategy.Strategy{New: func(e strategy.Env) (lock.Locker, error) {
			l, err := token(e)
			return restless{l}, err
		}}, calm)
	case "takes the name of another":
		Test(t, strategy.Strategy{Name: "naive", New: token})
	case "meets no scenario":
		Test(t, strategy.Strategy{New: token}, "late-subscription")
	case "has a long lease":
		Test(t, long, calm, "check-then-delete", "bare-extend", "last-moment", "late-grant")
	case "fails in a scenario that started early", "is broken":
		naive, _ := strategy.Lookup("naive")
		Test(t, strategy.Strategy{New: naive.New})
	case "is swept", "replays a run of the sweep":
		Test(t, strategy.Strategy{New: token, Accept: []string{"no-renewal", "loss-not-reported", "release-not-retried", "late-grant-trusted"}}, "sweep")
	case "livelocks":
		Test(t, strategy.Strategy{New: func(e strategy.Env) (lock.Locker, error) { return doubter{door{e}}, nil }}, calm, "crash", "expiry", "overrun")
	case "accepts":
		Test(t, strategy.Strategy{New: token, Accept: []string{"no-renewal", "loss-not-reported", "no-expiry", "unknown:few"}}, "expiry", "testdata/few.yaml")
	case "misses a threshold":
		Test(t, strategy.Strategy{New: token, Like: "token", Lease: 3 * time.Second, MaxWork: time.Second, Accept: []string{"acquire-leaves-key"}, Thresholds: strategy.Thresholds{Pause: 5 * time.Second}})
	case "never renews":
		Test(t, strategy.Strategy{New: token}, "expiry", "check-then-delete")
	case "also deletes any key":
		naive, _ := strategy.Lookup("naive")
		Test(t, strategy.Strategy{New: naive.New}, "expiry", "check-then-delete")
	case "accepts too much":
		Test(t, strategy.Strategy{New: token, Accept: []string{"unknown"}})
	case "misspells":
		Test(t, strategy.Strategy{New: token}, "expirey")
	}
}

// untilExists lets time run out once a file exists.
func untilExists(file string) func(*testing.T) (context.Context, context.CancelFunc) {
	return func(t *testing.T) (context.Context, context.CancelFunc) {
		ctx, stop := context.WithCancelCause(t.Context())
		go func() {
			for ; ctx.Err() == nil; time.Sleep(time.Millisecond) {
				if _, err := os.Stat(file); err == nil {
					stop(errNoTime)
				}
			}
		}()
		return ctx, func() { stop(nil) }
	}
}

// open lets everybody in.
func open(e strategy.Env) (lock.Locker, error) { return door{e}, nil }

type door struct{ strategy.Env }

func (d door) Acquire(ctx context.Context) (lock.Lease, error) {
	return d, d.Redis.Set(ctx, d.Key, d.Owner, d.Lease).Err()
}
func (d door) Release(ctx context.Context) error { return d.Redis.Del(ctx, d.Key).Err() }
func (door) Lost() <-chan struct{}               { return nil }
func (door) Fence() int64                        { return 0 }

// restless waits for a time that no seed decides.
type restless struct{ lock.Locker }

func (r restless) Acquire(ctx context.Context) (lock.Lease, error) {
	time.Sleep(rand.N(time.Second))
	return r.Locker.Acquire(ctx)
}

// doubter gives each grant back.
type doubter struct{ door }

func (d doubter) Acquire(ctx context.Context) (lock.Lease, error) {
	for ctx.Err() == nil {
		if d.Redis.SetNX(context.Background(), d.Key, d.Owner, d.Lease).Val() {
			d.Redis.Del(context.Background(), d.Key)
		}
		time.Sleep(2 * time.Second)
	}
	return nil, ctx.Err()
}

type spinner struct{}

func (spinner) Acquire(context.Context) (lock.Lease, error) {
	for spun := 0; ; spun++ {
		spun &= 0xff
	}
}
