package simtest_test

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/lockchaos/simrun/sim/simtest"
)

// This file has locks with habits that are common in services.

func init() { maps.Copy(shapes, habits) }

// neverWaits means to poll, but takes the nil reply of a refused SET for an error.
func neverWaits(p *plain) *simtest.Methods {
	return &simtest.Methods{Unlock: p.unlock, Lock: func(ctx context.Context) error {
		return p.Redis.Do(context.WithoutCancel(ctx), "SET", p.Key, p.token, "NX", "PX", p.Lease.Milliseconds()).Err()
	}}
}

// renewsUnder renews under the context that parent makes of Lock's, and reports no loss.
func renewsUnder(p *plain, parent func(context.Context) (context.Context, context.CancelFunc)) *simtest.Methods {
	m := p.forJob(false)
	renewing := m.Lock
	m.Lost, m.Lock = nil, func(ctx context.Context) error {
		ctx, cancel := parent(ctx)
		defer cancel()
		return renewing(ctx)
	}
	return m
}

var (
	removeSHA   string
	renewerOnce sync.Once
	heldLocks   sync.Map
)

// cachesScript loads its script once in each process.
func cachesScript(p *plain) *simtest.Methods {
	return &simtest.Methods{Lock: p.lock, Unlock: func(ctx context.Context) error {
		if removeSHA == "" {
			removeSHA = p.Redis.ScriptLoad(ctx, remove).Val()
		}
		return p.Redis.EvalSha(ctx, removeSHA, []string{p.Key}, p.token).Err()
	}}
}

// oneRenewer has one goroutine that renews all locks of its process. The first Lock starts it.
func oneRenewer(p *plain) *simtest.Methods {
	renewAll := func() {
		for sleep(context.Background(), p.Renew) {
			for held := range heldLocks.Range {
				_ = held.(*plain).eval(context.Background(), prolong)
			}
		}
	}
	return &simtest.Methods{
		Lock: func(ctx context.Context) error {
			err := p.lock(ctx)
			if err == nil {
				heldLocks.Store(p, nil)
				renewerOnce.Do(func() { go renewAll() })
			}
			return err
		},
		Unlock: func(ctx context.Context) error { heldLocks.Delete(p); return p.unlock(ctx) },
	}
}

// staysUntilExit is a leader that renews, and has no way to stop.
func staysUntilExit(p *plain) *simtest.Methods {
	m := renewing(p)
	m.Unlock = nil
	return m
}

var mute = simtest.Strategy{Like: "guarded", Accept: []string{"loss-not-reported"}}

var habits = map[string]shape{
	"never-waits": {build: neverWaits, scenarios: "check-then-delete", passes: true, part: true, golden: true},
	"dead-renewal": {
		strategy:  mute,
		build:     func(p *plain) *simtest.Methods { return renewsUnder(p, context.WithCancel) },
		scenarios: "foreign-delete", once: []string{"no-renewal: "}, golden: true,
	},
	"renews-under-context": {
		strategy: mute,
		build: func(p *plain) *simtest.Methods {
			return renewsUnder(p, func(ctx context.Context) (context.Context, context.CancelFunc) { return ctx, func() {} })
		},
		scenarios: "foreign-delete", once: []string{"renewal-under-acquire-context: "},
	},
	"stops-at-first-failure": {build: renewing, scenarios: "partition", passes: true, part: true},
	"slow-close": {
		build: func(p *plain) *simtest.Methods {
			m := p.methods()
			m.Close = func() error { time.Sleep(p.Lease / 2); return nil }
			return m
		},
		scenarios: "check-then-delete", passes: true, part: true,
	},
	"close-panics": {
		build: func(p *plain) *simtest.Methods {
			m := p.methods()
			m.Close = func() error { panic("closed twice") }
			return m
		},
		scenarios: "foreign-delete", once: []string{"closed twice", "no-renewal: "}, never: "unknown",
		strategy: simtest.Strategy{Like: "guarded"},
	},
	"nothing-accepted": {
		strategy: simtest.Strategy{Like: "guarded"}, build: (*plain).methods, scenarios: "foreign-delete refused-release",
		once: []string{"no-renewal: ", "release-not-retried: ", "Accept: []string{"}, never: "unexplained",
	},
	"stays-until-exit": {
		strategy: simtest.Strategy{UntilExit: true, Like: "watchdog"}, build: staysUntilExit,
		scenarios: "crash overrun check-then-delete scripts-lost shared-object", passes: true, part: true, never: "release-",
	},
	"stays-without-renewal": {
		strategy: simtest.Strategy{UntilExit: true, Like: "guarded"}, scenarios: "overrun", once: []string{"no-renewal: "}, never: "release-",
		build: func(p *plain) *simtest.Methods { return &simtest.Methods{Lock: p.lock} },
	},
	"one-renewer":   {strategy: simtest.Strategy{Like: "guarded"}, build: oneRenewer, scenarios: "foreign-delete", seeds: 3, passes: true, part: true},
	"cached-script": {build: cachesScript, scenarios: "crash", seeds: 3, passes: true, part: true},
}
