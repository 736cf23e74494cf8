package cli

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// withLocks makes the test binary a program that brings locks of its own, each
// of which misbehaves as its name says.
const withLocks = "SIMRUN_TEST_LOCKS"

// inAHurry shortens the limits in real time. Only tests of locks that never answer set it.
const inAHurry = "SIMRUN_TEST_HURRY"

// TestMain lets the test binary serve as simrun, and as what simrun starts.
func TestMain(m *testing.M) {
	if os.Getenv(withLocks) != "" {
		for _, name := range slices.Sorted(maps.Keys(misbehaviour)) {
			strategy.Register(strategy.Strategy{
				Name: name, Summary: "a lock that misbehaves", AllowFiles: []string{"spoilt"},
				New: func(e strategy.Env) (lock.Locker, error) { return &locker{Env: e, acquired: misbehaviour[name]}, nil },
			})
		}
	}
	if len(os.Args) > 1 && strings.HasPrefix(os.Args[1], "__simrun") {
		os.Exit(Main(os.Args[1:], os.Stdout, os.Stderr))
	}
	if os.Getenv(inAHurry) != "" {
		base.Stall, patience = time.Second, 10*time.Second
	}
	testscript.Main(m, map[string]func(){
		"simrun": func() { os.Exit(Main(os.Args[1:], os.Stdout, os.Stderr)) },
	})
}

// misbehaviour is what a lock does once a client has it.
var misbehaviour = map[string]func(*locker){
	"harmless": func(*locker) {},
	"prints":   func(*locker) { fmt.Println("a line that is no business of the protocol") },
	"panics":   func(*locker) { panic("the lock is broken") },
	"panics-later": func(l *locker) {
		time.AfterFunc(time.Second, func() { panic("the lock broke in the background") })
	},
	"exits": func(*locker) { os.Exit(9) },
	"spins": func(*locker) {
		for n := 0; ; n++ {
			spun += n
		}
	},
	"blocks": func(*locker) { <-make(chan int) },
	"spoils": func(*locker) { // the folder that the results go to
		_ = os.RemoveAll("spoilt/out")
		_ = os.WriteFile("spoilt/out", nil, 0o666)
	},
	"leaks": func(*locker) { go func() { <-make(chan int) }() },
	"holds-mutex": func(l *locker) {
		l.mu.Lock()
		go func() {
			l.mu.Lock()
			defer l.mu.Unlock()
		}()
		l.Redis.Get(context.Background(), l.Key)
		l.mu.Unlock()
	},
}

var spun int

// locker is a lock without a lease time, as simple as can be.
type locker struct {
	strategy.Env
	acquired func(*locker)
	mu       sync.Mutex
}

func (l *locker) Acquire(ctx context.Context) (lock.Lease, error) {
	for {
		ok, err := l.Redis.SetNX(ctx, l.Key, l.Owner, time.Hour).Result()
		if err != nil {
			return nil, err
		}
		if ok {
			l.acquired(l)
			return l, nil
		}
		wait := time.NewTimer(time.Second + time.Duration(l.Jitter()*float64(time.Second)))
		select {
		case <-wait.C:
		case <-ctx.Done():
			wait.Stop()
			return nil, lock.ErrNotAcquired
		}
	}
}

func (l *locker) Lost() <-chan struct{} { return nil }
func (l *locker) Fence() int64          { return 0 }

func (l *locker) Release(ctx context.Context) error {
	n, err := l.Redis.Del(ctx, l.Key).Result()
	if err == nil && n == 0 {
		return lock.ErrNotHeld
	}
	return err
}

// bound ends a test that would otherwise wait for ever. Nothing asserts on it.
const bound = 5 * time.Minute

// until waits for something that will come.
func until(t *testing.T, what string, come func() bool) {
	t.Helper()
	tick, end := time.NewTicker(10*time.Millisecond), time.After(bound)
	defer tick.Stop()
	for !come() {
		select {
		case <-tick.C:
		case <-end:
			t.Fatalf("never came: %s", what)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
