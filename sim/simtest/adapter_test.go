package simtest_test

import (
	"cmp"
	"context"
	"errors"
	"maps"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

func init() { maps.Copy(shapes, adapterMistakes); maps.Copy(shapes, databaseShapes) }

// mistake is an adapter that must stop the test in its first scenario, with advice.
func mistake(build func(*plain) *simtest.Methods) shape {
	return shape{build: build, once: []string{"--- FAIL: TestShape/"}, golden: true, never: "defect"}
}

func mistakeInNew(build func(simtest.Env) (lock.Locker, error)) shape {
	sh := mistake(nil)
	sh.strategy.New = build
	return sh
}

var firstLock *plain

var adapterMistakes = map[string]shape{
	"adapter-nil":     mistake(func(*plain) *simtest.Methods { return nil }),
	"adapter-no-lock": mistake(func(p *plain) *simtest.Methods { return &simtest.Methods{Unlock: p.unlock} }),
	"adapter-swapped": mistake(func(p *plain) *simtest.Methods { return &simtest.Methods{Lock: p.unlock, Unlock: p.lock} }),
	"adapter-no-call": mistake(func(p *plain) *simtest.Methods {
		return &simtest.Methods{Do: func(ctx context.Context, _ func(context.Context) error) error {
			return cmp.Or(p.lock(ctx), p.unlock(ctx))
		}}
	}),
	"adapter-nil-field": mistake(func(p *plain) *simtest.Methods { p.Redis = nil; return p.methods() }),
	"adapter-one-lock": mistake(func(p *plain) *simtest.Methods {
		if firstLock == nil {
			firstLock = p
		}
		return firstLock.methods()
	}),
	"adapter-key-of-client": mistake(func(p *plain) *simtest.Methods { p.Key = p.Owner; return p.methods() }),
	"adapter-new-fails":     mistakeInNew(func(simtest.Env) (lock.Locker, error) { return nil, errors.New("no settings") }),
	"adapter-new-panics":    mistakeInNew(func(simtest.Env) (lock.Locker, error) { panic("no settings") }),
}

// inDatabase gives a lock a client of its own for database 3.
func inDatabase(build func(*plain) *simtest.Methods) func(*plain) *simtest.Methods {
	return func(p *plain) *simtest.Methods {
		p.Redis.Set(context.Background(), "settings", "none", p.Lease)
		o := p.Redis.Options()
		p.Redis = redis.NewClient(&redis.Options{Addr: o.Addr, Dialer: o.Dialer, DB: 3})
		m := build(p)
		m.Close = p.Redis.Close
		return m
	}
}

var databaseShapes = map[string]shape{
	"database": {
		build: inDatabase(prefixed), scenarios: "eviction failover", passes: true, part: true,
		golden: true,
	},
	"database-plain-delete": {build: inDatabase(plainDelete), scenarios: "foreign-delete", once: []string{"unchecked-release: "}},
}
