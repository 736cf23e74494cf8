package virtual_test

import (
	"context"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/suites/flawed"
)

// reported are flaws from public reports, with the built-in scenario that exposes each and
// the cause that its steps must name. docs/incidents.md cites the reports.
var reported = []struct {
	name, scenario, property, cause string
	build                           func(l *flawed.Lock, broken bool)
}{
	{"fraction", "waiter-crash", "stuck", `Redis answers EVAL of client . with "ERR[^\n]*not an integer`, func(l *flawed.Lock, broken bool) {
		l.Failed = func(error) error { return nil }
		l.Wait = func(context.Context) { time.Sleep(3 * time.Second) }
		ttl := "math.floor(ARGV[2]+0.45)"
		if broken {
			ttl = "ARGV[2]..'.45'"
		}
		l.Take = `return redis.call('set',KEYS[1],ARGV[1],'NX','PX',` + ttl + `) and 1 or 0`
	}},
	{"seconds", "crash-after-renewal", "stuck", `renews its lease \(its key lives for [^\n]*the lease is 30 s\).*polls Redis[^\n]*the dead client . has the key`, func(l *flawed.Lock, broken bool) {
		if broken {
			l.Extend = flawed.IfMine + `return redis.call('expire',KEYS[1],ARGV[2])`
		}
	}},
	{"getset", "crash", "stuck", `removes the expiry of the key of client`, func(l *flawed.Lock, broken bool) {
		l.Wait = func(context.Context) { time.Sleep(2 * time.Second) }
		taken := `redis.call('setnx',KEYS[1],1)==0`
		if broken {
			taken = `redis.call('getset',KEYS[1],1)`
		}
		l.Take = `if ` + taken + ` then return 0 end return redis.call('pexpire',KEYS[1],ARGV[2])`
		l.Extend, l.Free = "", `return redis.call('del',KEYS[1])`
	}},
	{"signal", "missed-wakeup", "stuck", `removes its key.*blocks in BLPOP[^\n]*nobody has the key`, func(l *flawed.Lock, broken bool) {
		signal, unlock := l.Key+":signal", l.Unlock
		l.Wait = func(ctx context.Context) { l.Redis.BLPop(ctx, l.Lease, signal) }
		l.Free = flawed.IfMine + `local s=KEYS[1]..':signal' redis.call('del',s) redis.call('lpush',s,1)
			redis.call('pexpire',s,ARGV[2]) return redis.call('del',KEYS[1])`
		if broken {
			l.Unlock = func(ctx context.Context, held *flawed.Lease) error {
				defer l.Redis.Del(ctx, signal)
				return unlock(ctx, held)
			}
		}
	}},
	{"unrenewed", "after-loss", "overlap", `this one was never renewed`, func(l *flawed.Lock, broken bool) {
		if broken { // the ended renewal stays registered, so no other starts
			l.OnLoss = func() { l.Extend = "" }
		}
	}},
	{"deadline", "gc-pause", "foreign-release", `the key of client . expires.*removes the key of client`, func(l *flawed.Lock, broken bool) {
		valid := l.Lease
		if broken {
			valid *= 1000
		}
		l.Unlock = func(ctx context.Context, held *flawed.Lease) error {
			if time.Since(held.Began) >= valid {
				return lock.ErrNotHeld
			}
			return l.Redis.Del(ctx, l.Key).Err()
		}
		l.Extend = ""
	}},
}

// The scenario fails each broken lock and names the cause. It passes the mended lock.
func TestReports(t *testing.T) {
	for _, r := range reported {
		t.Run(r.name, func(t *testing.T) {
			broken := flawed.New("broken", func(l *flawed.Lock) { r.build(l, true) })
			mended := flawed.New("mended", func(l *flawed.Lock) { r.build(l, false) })
			var probe flawed.Lock
			probe.Extend = "renews"
			if r.build(&probe, false); probe.Extend == "" {
				broken.Like, mended.Like = "token", "token"
			}
			wantCause(t, r.scenario, broken, r.property, r.cause)
			s := builtin(t, r.scenario)
			for seed := range uint64(testneeds.Size(1, 10)) {
				if found := unforgivenOf(t, s, seed+1, broken); found[r.property] == "" {
					t.Errorf("seed %d: the broken lock fails for %q, want %s", seed+1, found, r.property)
				}
				if found := unforgivenOf(t, s, seed+1, mended); len(found) > 0 {
					t.Errorf("seed %d: the mended lock fails for %q", seed+1, found)
				}
			}
		})
	}
}
