package simtest_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// shape is a lock as people write it, and what its test must say.
type shape struct {
	strategy  simtest.Strategy // it also accepts the defects of token, unless Like is set
	build     func(*plain) *simtest.Methods
	scenarios string // "" means all; with -full, a lock that passes runs in all
	passes    bool
	once      []string // names and code that the output has exactly once
	never     string
	golden    bool // testdata/shapes has the output, because a sentence in it matters
	seeds     int  // at least so many
	part      bool // the lock is not meant to pass the other scenarios
}

var appRedis *redis.Client

func prefixed(p *plain) *simtest.Methods {
	p.Key = "app:" + p.Key
	return p.methods()
}

func global(p *plain) *simtest.Methods {
	return &simtest.Methods{Unlock: p.unlock, Lock: func(ctx context.Context) error {
		p.Redis = appRedis
		return p.lock(ctx)
	}}
}

func silent(p *plain) *simtest.Methods {
	return &simtest.Methods{Lock: p.lock, Unlock: func(ctx context.Context) error {
		_ = p.unlock(ctx)
		return nil
	}}
}

func deaf(p *plain) *simtest.Methods {
	return &simtest.Methods{Unlock: p.unlock, Lock: func(context.Context) error { return p.lock(context.Background()) }}
}

// reentrant counts its entries. An inner release gives the key this many milliseconds to live.
func reentrant(p *plain, life int64) *simtest.Methods {
	depth := 0
	return &simtest.Methods{
		Reentrant: true,
		Lock: func(ctx context.Context) (err error) {
			if depth == 0 {
				err = p.lock(ctx)
			}
			if err == nil {
				depth++
			}
			return err
		},
		Unlock: func(ctx context.Context) error {
			if depth--; depth > 0 {
				return p.Redis.Eval(ctx, prolong, []string{p.Key}, p.token, life).Err()
			}
			return p.unlock(ctx)
		},
	}
}

// baton never removes its key. A release posts a ticket, with which a waiter swaps the token.
func baton(p *plain) *simtest.Methods {
	const (
		take = `local holder = redis.call('GET', KEYS[1])
			if holder and holder ~= redis.call('GET', KEYS[2]) then return 0 end
			redis.call('DEL', KEYS[2]) redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1`
		post = ifOwner + `redis.call('SET', KEYS[2], ARGV[1], 'PX', ARGV[2]) return 1`
	)
	eval := func(ctx context.Context, script string) (bool, error) {
		return p.Redis.Eval(context.WithoutCancel(ctx), script, []string{p.Key, p.Key + ":ticket"}, p.token, p.Lease.Milliseconds()).Bool()
	}
	return &simtest.Methods{
		TryLock: simtest.Try(func(ctx context.Context) (bool, error) { return eval(ctx, take) }),
		Unlock:  func(ctx context.Context) error { _, err := eval(ctx, post); return err },
	}
}

func lockOnly(p *plain) *simtest.Methods { return &simtest.Methods{Lock: p.lock} }

var shapes = map[string]shape{
	"try-only": {
		build: func(p *plain) *simtest.Methods {
			return &simtest.Methods{TryLock: simtest.Try(p.try), Unlock: p.unlock}
		},
		scenarios: "check-then-delete", passes: true, golden: true,
	},
	"callback": {
		build:     func(p *plain) *simtest.Methods { return p.callback(p.unlock) },
		scenarios: "eviction cancelled-release cancelled-acquire", passes: true, golden: true,
	},
	"callback-releases-under-context": {
		build: func(p *plain) *simtest.Methods {
			return p.callback(func(ctx context.Context) error { return p.eval(ctx, remove) })
		},
		scenarios: "cancelled-release", once: []string{"release-under-ended-context: "},
	},
	"callback-skips": {
		build: func(p *plain) *simtest.Methods {
			return &simtest.Methods{Do: func(ctx context.Context, work func(context.Context) error) (err error) {
				if won, err := p.try(ctx); !won {
					return err
				}
				defer func() { err = cmp.Or(err, p.unlock(ctx)) }()
				return work(ctx)
			}}
		},
		scenarios: "check-then-delete", passes: true, golden: true,
	},
	"job-context": {
		build:     func(p *plain) *simtest.Methods { return p.forJob(true) },
		scenarios: "expiry cancelled-acquire", passes: true, golden: true,
	},
	"job-context-undeclared": {
		build: func(p *plain) *simtest.Methods { return p.forJob(false) },
		once:  []string{"KeepContext: true", "--- FAIL: TestShape/"},
	},
	"close": {
		build: func(p *plain) *simtest.Methods {
			m, closed := p.methods(), make(chan struct{})
			go func() { <-closed }()
			m.Close = func() error { close(closed); return nil }
			return m
		},
		scenarios: "early-close two-keys check-then-delete", passes: true,
	},
	"silent-release":            {strategy: simtest.Strategy{SilentRelease: true}, build: silent, scenarios: "eviction", passes: true},
	"silent-release-undeclared": {build: silent, scenarios: "eviction", once: []string{"release-hides-loss: ", "SilentRelease: true"}},
	"claim":                     {strategy: simtest.Strategy{Claim: true}, build: lockOnly, scenarios: "crash two-keys shared-object check-then-delete cancelled-acquire", passes: true},
	"claim-undeclared":          {build: lockOnly, once: []string{"Strategy.Claim", "--- FAIL: TestShape/"}},
	"claim-with-empty-unlock": {
		build: func(p *plain) *simtest.Methods {
			return &simtest.Methods{Lock: p.lock, Unlock: func(context.Context) error { return nil }}
		},
		scenarios: "crash", once: []string{"release-leaves-key: ", "Claim: true"},
	},
	"release-with-wrong-token": {
		build: func(p *plain) *simtest.Methods {
			return &simtest.Methods{Lock: p.lock, Unlock: newPlain(p.Env).unlock}
		},
		scenarios: "crash", once: []string{"release-leaves-key: "}, never: "Claim",
	},
	"release-reports-only-errors": {
		build: func(p *plain) *simtest.Methods {
			return &simtest.Methods{Lock: p.lock, Unlock: func(ctx context.Context) error {
				return p.Redis.Eval(ctx, remove, []string{p.Key}, p.token).Err()
			}}
		},
		scenarios: "eviction", once: []string{"release-hides-loss: "}, never: "SilentRelease",
	},
	"script-never-loaded": {
		build: func(p *plain) *simtest.Methods {
			return &simtest.Methods{Unlock: p.unlock, Lock: func(ctx context.Context) error {
				return redis.NewScript("return 1").EvalSha(ctx, p.Redis, []string{p.Key}).Err()
			}}
		},
		once: []string{"script-not-reloaded: ", "--- FAIL: TestShape/"}, never: "Methods",
	},
	"command-rejected": {
		build: func(p *plain) *simtest.Methods {
			return &simtest.Methods{Unlock: p.unlock, Lock: func(ctx context.Context) error {
				return p.Redis.Do(ctx, "set", p.Key, p.token, "nx", "ttl", 5).Err()
			}}
		},
		once: []string{"ERR syntax error", "--- FAIL: TestShape/"}, never: "Methods",
	},
	"claim-without-expiry": {
		strategy:  simtest.Strategy{Claim: true},
		build:     func(p *plain) *simtest.Methods { p.Lease = 0; return lockOnly(p) },
		scenarios: "crash", once: []string{"no-expiry: "}, golden: true,
	},
	"baton": {strategy: simtest.Strategy{BySections: true}, build: baton, scenarios: "two-keys crash", passes: true, part: true},
	"baton-undeclared": {
		build: baton, scenarios: "two-keys crash",
		once: []string{"--- FAIL: TestShape/"}, golden: true, never: "defect",
	},
	"overwrites-and-never-removes": {
		build: func(p *plain) *simtest.Methods {
			return &simtest.Methods{
				Lock:   func(ctx context.Context) error { return p.Redis.Set(ctx, p.Key, p.token, p.Lease).Err() },
				Unlock: func(context.Context) error { return nil },
			}
		},
		scenarios: "crash", once: []string{"non-atomic-acquire: "}, never: "BySections",
	},
	"prefix": {build: prefixed, scenarios: "eviction", passes: true, golden: true},
	"prefix-without-expiry": {
		build:     func(p *plain) *simtest.Methods { p.Lease = 0; return prefixed(p) },
		scenarios: "crash", once: []string{"no-expiry: "},
	},
	"script-hides-a-refusal": {
		build: func(p *plain) *simtest.Methods {
			unlock := func(ctx context.Context) error { return p.eval(ctx, ifOwner+`redis.pcall('DEL', KEYS[1]) return 1`) }
			return &simtest.Methods{Lock: p.lock, Unlock: unlock}
		},
		scenarios: "refused-release", passes: true, part: true, once: []string{"release-not-retried: "}, never: "release-leaves-key",
	},
	"client-without-the-database": {
		build: func(p *plain) *simtest.Methods {
			p.Redis = redis.NewClient(&redis.Options{Addr: p.Redis.Options().Addr, Dialer: p.Redis.Options().Dialer})
			p.Lease = 5 * time.Second
			lock := func(ctx context.Context) error { return p.lock(context.WithoutCancel(ctx)) }
			return &simtest.Methods{Lock: lock, Unlock: p.unlock, Close: p.Redis.Close}
		},
		scenarios: "sweep-twin sweep-tiny", passes: true, part: true,
	},
	"callback-without-context": {
		build: func(p *plain) *simtest.Methods {
			return &simtest.Methods{Do: func(ctx context.Context, work func(context.Context) error) error {
				for p.lock(context.Background()) != nil {
					time.Sleep(time.Second)
				}
				return errors.Join(work(ctx), p.unlock(ctx))
			}}
		},
		scenarios: "long-outage", once: []string{": ignores-context: "},
	},
	"close-after-failed-work": {
		build: func(p *plain) *simtest.Methods {
			do := func(ctx context.Context, work func(context.Context) error) (err error) {
				if err := p.lock(ctx); err != nil {
					return err
				}
				defer func() { err = errors.Join(err, p.unlock(ctx)) }()
				return work(ctx)
			}
			return &simtest.Methods{Do: do, Close: func() error { return p.Redis.Exists(context.Background(), p.Key).Err() }}
		},
		scenarios: "failed-work", passes: true,
	},
	"close-deletes-any-key": {
		build: func(p *plain) *simtest.Methods {
			return &simtest.Methods{Lock: p.lock, Unlock: p.unlock, Close: func() error { return p.Redis.Del(context.Background(), p.Key).Err() }}
		},
		scenarios: "drain", once: []string{"unchecked-release: "}, never: "unchecked-renewal",
	},
	"prefix-and-one-token": {
		build:     func(p *plain) *simtest.Methods { p.token = "orders"; return prefixed(p) },
		scenarios: "expiry", once: []string{"shared-token: "},
	},
	"owner-and-count": {
		build: func(p *plain) *simtest.Methods {
			const both = ifOwner + `redis.call('DEL', KEYS[2]) return redis.call('DEL', KEYS[1])`
			count := p.Key + ":count"
			p.Key += ":owner"
			return &simtest.Methods{
				Lock: func(ctx context.Context) error {
					if err := p.lock(ctx); err != nil {
						return err
					}
					return p.Redis.Set(ctx, count, 1, p.Lease).Err()
				},
				Unlock: func(ctx context.Context) error {
					return p.Redis.Eval(context.WithoutCancel(ctx), both, []string{p.Key, count}, p.token).Err()
				},
			}
		},
		strategy: simtest.Strategy{SilentRelease: true}, scenarios: "eviction", golden: true, passes: true, part: true,
	},
	"stalls-in-the-probe": {
		build: func(p *plain) *simtest.Methods {
			p.Key = "app:" + p.Key
			var mu sync.Mutex
			var end context.CancelFunc
			alone := func(script string) error {
				mu.Lock()
				defer mu.Unlock()
				return p.eval(context.Background(), script)
			}
			return &simtest.Methods{
				Lock: func(ctx context.Context) error {
					if err := p.lock(ctx); err != nil {
						return err
					}
					ctx, end = context.WithCancel(ctx)
					go func() {
						for sleep(ctx, p.Renew) {
							_ = alone(prolong)
						}
					}()
					return nil
				},
				Unlock: func(context.Context) error { end(); return alone(remove) },
			}
		},
		strategy: simtest.Strategy{Like: "guarded"}, scenarios: "foreign-delete",
		once: []string{"renewal-under-acquire-context: "}, golden: true,
	},
	"prefix-and-other-keys": {
		build: func(p *plain) *simtest.Methods {
			m := prefixed(p)
			m.Lock = func(ctx context.Context) error {
				p.Redis.Set(ctx, "a:last-caller", p.Owner, time.Hour)
				p.Redis.Set(ctx, "a:alive:"+p.Owner, 1, time.Hour)
				return p.lock(ctx)
			}
			return m
		},
		scenarios: "eviction", passes: true, golden: true,
	},
	"global-client": {
		build: func(p *plain) *simtest.Methods { appRedis = p.Redis; return global(p) },
		once:  []string{"unknown", "--- FAIL: TestShape/"}, golden: true, never: "defect",
	},
	"global-client-set-once": {
		build: func(p *plain) *simtest.Methods { appRedis = cmp.Or(appRedis, p.Redis); return global(p) },
		once:  []string{"unknown", "--- FAIL: TestShape/"}, golden: true, never: "defect",
	},
	"address-in-new": {
		strategy: simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) { return nil, unreachable(e) }},
		once:     []string{"unknown", "--- FAIL: TestShape/"}, golden: true, never: "defect",
	},
	"address-in-lock": {
		build: func(p *plain) *simtest.Methods {
			return &simtest.Methods{Lock: func(context.Context) error { return unreachable(p.Env) }, Unlock: p.unlock}
		},
		scenarios: "check-then-delete crash", once: []string{"unknown", "--- FAIL: TestShape/"}, golden: true, never: "defect",
	},
	"ignores-context":          {build: deaf, scenarios: "failed-acquire", once: []string{"ignores-context: "}, never: "unknown"},
	"ignores-context-accepted": {strategy: simtest.Strategy{Accept: []string{"ignores-context"}}, build: deaf, scenarios: "failed-acquire", passes: true, part: true},
	"reenters-and-extends": {
		build: func(p *plain) *simtest.Methods {
			m := reentrant(p, p.Lease.Milliseconds())
			m.Extend = func(ctx context.Context, _ time.Duration) error { return p.eval(ctx, prolong) }
			return m
		},
		scenarios: "extend nested-crash", passes: true,
	},
	"try-and-extend-panic": {
		build: func(p *plain) *simtest.Methods {
			m := p.methods()
			m.TryLock = func(context.Context) error { panic("in TryLock") }
			m.Extend = func(context.Context, time.Duration) error { panic("in Extend") }
			return m
		},
		scenarios: "try-lock extend", golden: true,
	},
	"bare-extend": {
		build: func(p *plain) *simtest.Methods {
			m := p.methods()
			m.Extend = func(ctx context.Context, d time.Duration) error { return p.Redis.PExpire(ctx, p.Key, d).Err() }
			return m
		},
		scenarios: "extend", once: []string{"unchecked-renewal: "},
	},
	"inner-release-in-nanoseconds": {
		build:     func(p *plain) *simtest.Methods { return reentrant(p, p.Lease.Nanoseconds()) },
		scenarios: "nested-crash", once: []string{"long-lease: "},
	},
	"process-token": {
		build:     func(p *plain) *simtest.Methods { return &simtest.Methods{Lock: p.lock, Unlock: p.unlock, Shared: true} },
		scenarios: "shared-eviction", once: []string{"reused-token: "},
	},
	"thread-token": {build: (*plain).methods, scenarios: "shared-eviction", passes: true},
	"thread-token-by-sections": {
		// plain reuses its token, so it breaks in late-release. To name that defect, simrun must know whose key it is.
		strategy: simtest.Strategy{BySections: true, Accept: []string{"unexplained:late-release"}},
		build:    (*plain).methods, scenarios: "shared-eviction extend", passes: true,
	},
	"mutex": {
		build: func(p *plain) *simtest.Methods {
			var mu sync.Mutex
			return &simtest.Methods{Shared: true, Unlock: p.unlock, TryLock: func(ctx context.Context) error {
				mu.Lock()
				defer mu.Unlock()
				return simtest.Try(p.try)(ctx)
			}}
		},
		scenarios: "shared-object crash", once: []string{`Accept: []string{"unknown:shared-object"}`}, never: "gave up",
	},
}

// unreachable is the error of a lock that dials the address by itself.
func unreachable(e simtest.Env) error {
	return fmt.Errorf("dial tcp %s: network is unreachable", e.Redis.Options().Addr)
}
