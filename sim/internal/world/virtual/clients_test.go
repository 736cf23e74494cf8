package virtual_test

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// What a client does with its lock shows in the history: a kind of event, and what the lock
// breaches, or does not.
func TestClients(t *testing.T) {
	tests := []struct {
		client, more string
		strategy     string
		shows        history.Kind
		breaches     string // the worst that it must show; empty: nothing
	}{
		{"{threads: 3}", "", "token", history.Entered, ""},
		{"{threads: 3}", "", "for its object", history.Entered, "overlap"},
		{"{threads: 3}", "", "for one thread", history.Entered, ""},
		{"{threads: 3, lock-objects: own}", "", "for its object", history.Entered, ""},
		{"{threads: 3, lock-objects: own, depth: 2}", "", "watchdog", history.Reentered, ""},
		{"{acquire: try, attempts: 1}", "think: 0s", "guarded", history.GaveUp, ""},
		{"{acquire: try}", "", "for its object", history.Unsupported, ""},
		{"{attempts: 2}", "wait: 100ms\nrequire: {sections: 1}", "fair", history.GaveUp, ""},
		{"{extend: 5s}", "work: 40s", "token", history.Extended, ""},
		{"{extend: 20s}", "work: 40s", "naive", history.Unsupported, "overlap"},
		{"{before-write: ask}", "faults: [delete: {keys: lock, on: entered}]", "token", history.Aborted, "overlap"},
		{"{close: inside}", "", "fenced", history.Closed, "orphan"},
		{"{threads: 3, close: inside}", "", "fenced", history.Closed, "orphan"}, // the other threads end, too
		{"{keys: 2, key-order: opposite}", "clients: 2\nsections: 100\nwait: 3s\nwork: 1ms\nthink: 0s..20ms", "fenced", history.Refused, ""},
		{"{keys: 3}", "", "fenced", history.Entered, ""},
		{"{keys: 2, extend: 5s, before-write: ask}", "work: 40s", "token", history.Extended, ""},
		{"{keys: 2, acquire: try, attempts: 1}", "think: 0s", "guarded", history.GaveUp, ""},
		{"{keys: 2, key-order: opposite}", "clients: 2\nsections: 100\nwait: 20s\nwork: 1ms\nthink: 0s..20ms", "capped", history.Entered, "stuck"},
	}
	for _, tt := range tests {
		t.Run(tt.client+" of "+tt.strategy, func(t *testing.T) {
			s := scenario(t, using(tt.client, tt.more))
			st, ok := strategy.Lookup(tt.strategy)
			if !ok {
				st = strategy.Strategy{Name: "own", New: func(e strategy.Env) (lock.Locker, error) {
					return &ofObject{e: e, personal: tt.strategy == "for one thread"}, nil
				}}
			}
			out := virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: 1, Record: true})
			shown := false
			for _, e := range out.Events {
				shown = shown || e.Kind == tt.shows
			}
			if !shown {
				t.Errorf("no event %s", tt.shows)
			}
			if out.Report.Unknown != "" {
				t.Error(out.Report.Unknown)
			}
			found := map[string]string{}
			for _, v := range out.Report.Violations {
				found[v.Property] = v.Text
			}
			if (tt.breaches == "") != (len(found) == 0) || tt.breaches != "" && found[tt.breaches] == "" {
				t.Errorf("breaches %v, want %q", found, tt.breaches)
			}
		})
	}
}

// A lock is closed once, whichever thread of its client does it, as few can be closed twice.
func TestLocksAreClosedOnce(t *testing.T) {
	for _, client := range []string{"{threads: 3}", "{close: inside}", "{threads: 3, close: inside}", "{threads: 2, lock-objects: own, close: inside}"} {
		t.Run(client, func(t *testing.T) {
			var made []*closing
			st := strategy.Strategy{Name: "own", New: func(e strategy.Env) (lock.Locker, error) {
				made = append(made, &closing{Locker: &polling{e: e}})
				return made[len(made)-1], nil
			}}
			virtual.Run(bubble.In(t), engine.Job{Scenario: scenario(t, using(client, "")), Strategy: st, Seed: 1})
			for i, l := range made {
				if n := l.times.Load(); n != 1 {
					t.Errorf("lock %d of %d was closed %d times", i+1, len(made), n)
				}
			}
		})
	}
}

// closing counts how often a lock is closed.
type closing struct {
	lock.Locker
	times atomic.Int64
}

func (c *closing) Close() error { c.times.Add(1); return nil }

// using is a scenario whose clients use their locks so, with more lines of YAML.
func using(client, more string) string {
	src := "name: using\nsummary: Clients use their locks in their own way.\nclient: " + client + "\n" + more + "\n"
	if !strings.Contains(more, "work:") {
		src += "work: 1s\n"
	}
	return src
}

// ofObject is a lock that notes its holder in the object that all threads share: whoever
// asks for it while it is held is taken for the holder, who enters again.
type ofObject struct {
	e        strategy.Env
	personal bool

	mu   sync.Mutex
	held int
}

func (o *ofObject) ForOneThread() bool { return o.personal }

func (o *ofObject) Acquire(ctx context.Context) (lock.Lease, error) {
	for {
		o.mu.Lock()
		again := o.held > 0
		if again {
			o.held++
		}
		o.mu.Unlock()
		won, err := again, error(nil)
		if !won {
			won, err = o.e.Redis.SetNX(ctx, o.e.Key, o.e.Owner, o.e.Lease).Result()
			if won {
				o.mu.Lock()
				o.held++
				o.mu.Unlock()
			}
		}
		if won {
			return pollingLease{release: o.release}, nil
		}
		if err != nil {
			return nil, err
		}
		select {
		case <-time.After(200 * time.Millisecond):
		case <-ctx.Done():
			return nil, lock.ErrNotAcquired
		}
	}
}

func (o *ofObject) release(ctx context.Context) error {
	o.mu.Lock()
	o.held--
	last := o.held == 0
	o.mu.Unlock()
	if !last {
		return nil
	}
	return o.e.Redis.Del(ctx, o.e.Key).Err()
}
