package simtest_test

import (
	"context"
	"maps"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// fixed returns a lock that ignores Env.Lease.
func fixed(lease time.Duration, build func(*plain) *simtest.Methods) func(*plain) *simtest.Methods {
	return func(p *plain) *simtest.Methods {
		p.Lease, p.Renew, p.poll = lease, lease/3, 50*time.Millisecond
		return build(p)
	}
}

func guardedFor(lease time.Duration) func(simtest.Env) (lock.Locker, error) {
	return func(e simtest.Env) (lock.Locker, error) {
		return lock.NewGuarded(e.Redis, e.Key, lock.WithLease(lease), lock.WithJitter(e.Jitter))
	}
}

func plainDelete(p *plain) *simtest.Methods {
	return &simtest.Methods{Lock: p.lock, Unlock: func(ctx context.Context) error {
		return p.Redis.Del(context.WithoutCancel(ctx), p.Key).Err()
	}}
}

func renewing(p *plain) *simtest.Methods { return p.callback(p.unlock) }

func init() { maps.Copy(shapes, leaseShapes) }

var leaseShapes = map[string]shape{
	"lease-200ms": {
		strategy:  simtest.Strategy{Like: "guarded", New: guardedFor(200 * time.Millisecond)},
		scenarios: "expiry partition last-moment failed-acquire slow-replies", passes: true, part: true, never: "not apply",
		golden: true,
	},
	"cap-within-the-first-lease-through-do": {
		strategy: simtest.Strategy{Like: "capped", Lease: 3 * time.Second, MaxWork: time.Second, New: func(e simtest.Env) (lock.Locker, error) {
			l, err := lock.NewCapped(e.Redis, e.Key, lock.WithLease(3*time.Second), lock.WithMaxRenewals(1), lock.WithJitter(e.Jitter))
			return &simtest.Methods{Do: func(ctx context.Context, work func(context.Context) error) error { return lock.Do(ctx, l, work) }}, err
		}},
		scenarios: "bare-extend", passes: true, part: true,
	},
	"lease-200ms-evicted-among-threads": {
		strategy:  simtest.Strategy{Like: "guarded", New: guardedFor(200 * time.Millisecond)},
		scenarios: "sweep-threads-evalsha6-evict", passes: true, part: true,
	},
	"lease-200ms-never-renewed": {
		build:     fixed(200*time.Millisecond, (*plain).methods),
		scenarios: "check-then-delete delayed-write two-keys crash", passes: true,
	},
	"lease-200ms-plain-delete": {
		build:     fixed(200*time.Millisecond, plainDelete),
		scenarios: "foreign-delete", once: []string{"unchecked-release: "},
	},
	"lease-2m": {build: fixed(2*time.Minute, plainDelete), scenarios: "foreign-delete", once: []string{"unchecked-release: "}, never: "unknown"},
	"lease-1h": {
		strategy: simtest.Strategy{Lease: time.Hour}, build: fixed(time.Hour, renewing),
		scenarios: "foreign-delete crash-between-commands", passes: true, part: true, never: "not apply",
		golden: true,
	},
	"lease-1h-plain-delete": {
		strategy: simtest.Strategy{Lease: time.Hour}, build: fixed(time.Hour, plainDelete),
		scenarios: "foreign-delete", once: []string{"unchecked-release: "},
	},
	"lease-1h-undeclared": {
		build: fixed(time.Hour, (*plain).methods), scenarios: "crash-between-commands nested-crash foreign-delete",
		once: []string{"long-lease: ", "Lease: 1 * time.Hour"}, never: "unknown",
	},
	"lease-1h-in-a-file": { // a file keeps its times, and the declaration spares the lock the blame
		strategy: simtest.Strategy{Lease: time.Hour}, build: fixed(time.Hour, (*plain).methods),
		scenarios: "testdata/short-wait.yaml", passes: true, part: true,
	},
	"lease-30ms-undeclared": {
		build: fixed(30*time.Millisecond, (*plain).methods), scenarios: "check-then-delete",
		once: []string{"short-lease: ", "Lease: 30 * time.Millisecond"},
	},
	"lease-in-wrong-unit": {
		build:     func(p *plain) *simtest.Methods { p.Lease /= 1000; return p.methods() },
		scenarios: "check-then-delete", once: []string{"short-lease: "}, golden: true, never: "if that is meant",
	},
	"lease-declared-in-wrong-unit": {
		strategy: simtest.Strategy{Lease: time.Hour}, build: fixed(3600*time.Millisecond, (*plain).methods),
		scenarios: "foreign-delete", once: []string{"short-lease: "},
	},
}
