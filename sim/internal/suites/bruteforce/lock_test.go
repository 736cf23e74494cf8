//go:build ci

package bruteforce

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/simtest"
)

// withRival ends the name of a lock whose client B asks often, however slowly the others poll.
const withRival = "-with-rival"

func (d design) name() string { return cmp.Or(d.reference, fmt.Sprint("drawn-", d.seed)) }

// register makes a drawn lock known by its name.
func register(name string) {
	var seed uint64
	_, err := fmt.Sscanf(name, "drawn-%d", &seed)
	reference, isReference := strategy.Lookup(strings.TrimSuffix(name, withRival))
	switch _, isKnown := strategy.Lookup(name); {
	case isKnown:
	case err == nil:
		strategy.Register(draw(seed).strategy(name))
	case strings.HasPrefix(name, specPrefix):
		strategy.Register(drawnSpec(name))
	case name == printedLock:
		strategy.Register(asPrinted())
	case isReference:
		strategy.Register(withEagerRival(reference))
	}
}

// withEagerRival returns a reference lock whose client B polls after each hundredth of the lease.
func withEagerRival(s strategy.Strategy) strategy.Strategy {
	plain := strategy.ConstructorOf(s)
	s.Name, s.OnRequest = s.Name+withRival, true
	s.New = func(e simtest.Env) (lock.Locker, error) {
		if e.Owner == "B" {
			e.Scale = 100 / e.Lease.Seconds()
		}
		return plain(e)
	}
	return s
}

// strategy accepts each defect, because only a lock that passes gets a guarantee.
func (d design) strategy(name string) strategy.Strategy {
	return strategy.Strategy{
		Name: name, OnRequest: true, Lease: d.lease, MaxWork: d.work, Accept: cause.Names(cause.Defect),
		Keeps: func(key string) []string { return []string{fenceKey(key)} },
		New: func(e simtest.Env) (lock.Locker, error) {
			c := &client{design: d, env: e, isRival: strings.HasSuffix(name, withRival) && e.Owner == "B"}
			m := &simtest.Methods{Lock: c.lock, Unlock: c.unlock}
			if d.stop != never {
				m.Lost = func() <-chan struct{} { return c.hold.lost.Done() }
			}
			if d.fences {
				m.Fence = func() int64 { return c.hold.fence }
			}
			return m, nil
		},
	}
}

func fenceKey(key string) string { return key + ":fence" }

const (
	takeFenced = `if redis.call('set', KEYS[1], ARGV[1], 'nx', 'px', ARGV[2]) then return redis.call('incr', KEYS[2]) end return 0`
	extend     = `if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) end return 0`
	free       = `if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0`
)

// client is one client's instance of a design.
type client struct {
	design
	env     simtest.Env
	isRival bool

	tries      int // makes tokens differ
	holds      int // that have ended
	tickerFrom time.Time
	hold       *hold // the latest
}

type hold struct {
	token string
	fence int64
	lost  context.Context
	lose  context.CancelFunc
	end   context.CancelFunc // of the renewals
	guard *time.Timer        // nil unless the lock stops its holder on a timer
}

func (c *client) lock(ctx context.Context) error {
	deadline := time.Now().Add(c.lease)
	for {
		if !c.keepsToken {
			c.tries++
		}
		sent, h := time.Now(), &hold{token: fmt.Sprint(c.env.Owner, "-", c.tries)}
		ttl := max(time.Until(deadline), c.leastTTL).Round(time.Millisecond)
		if c.hold != nil {
			ttl = min(ttl, c.laterTTL)
		}
		if ttl = c.changed(ttl, c.change.ttl, 0, c.holds); c.take(ctx, h, ttl) && (c.stop != onTimer || c.trusted(sent, ttl) > 0) {
			c.enter(h, sent, ttl)
			return nil
		}
		if !sleep(ctx, c.nap(ctx)) {
			return ctx.Err()
		}
	}
}

// changed returns a time with a factor of the lock's change, if that applies.
func (c *client) changed(d time.Duration, factor float64, age time.Duration, holds int) time.Duration {
	if !c.change.applies(age, holds) {
		return d
	}
	return time.Duration(float64(d) * factor).Round(time.Millisecond)
}

func (c *client) take(ctx context.Context, h *hold, ttl time.Duration) bool {
	if !c.fences {
		return c.env.Redis.SetNX(ctx, c.env.Key, h.token, ttl).Val()
	}
	h.fence, _ = c.env.Redis.Eval(ctx, takeFenced, []string{c.env.Key, fenceKey(c.env.Key)}, h.token, ttl.Milliseconds()).Int64()
	return h.fence > 0
}

// nap returns the time until the next try. A rival also asks just when the key is due, and so finds the shortest overlaps.
func (c *client) nap(ctx context.Context) time.Duration {
	if !c.isRival {
		return c.poll
	}
	left, err := c.env.Redis.PTTL(ctx, c.env.Key).Result()
	if err != nil {
		return c.lease / 100
	}
	return min(max(left, 0)+time.Millisecond, c.lease/4)
}

// trusted returns for how much longer the holder relies on a TTL.
func (c *client) trusted(sent time.Time, ttl time.Duration) time.Duration {
	return time.Until(sent.Add(ttl - c.lease/20))
}

func (c *client) enter(h *hold, sent time.Time, ttl time.Duration) {
	if c.hold == nil || c.schedule == ownTicker {
		c.tickerFrom = time.Now()
	}
	var renewing context.Context
	h.lost, h.lose = context.WithCancel(context.Background())
	renewing, h.end = context.WithCancel(h.lost)
	if c.stop == onTimer {
		h.guard = time.AfterFunc(c.trusted(sent, ttl), h.lose)
	}
	if c.hold = h; c.interval > 0 {
		go c.renew(renewing, h, c.tickerFrom, c.holds)
	}
}

func (c *client) renew(ctx context.Context, h *hold, tickerFrom time.Time, holds int) {
	entered := time.Now()
	interval := func() time.Duration { return c.changed(c.interval, c.change.period, time.Since(entered), holds) }
	untilTick := func() time.Duration { return interval() - time.Since(tickerFrom)%interval() }
	pause := untilTick()
	if c.schedule == skipsYoung && pause < interval() {
		pause += interval()
	}
	for renewed := 0; sleep(ctx, pause); {
		if c.renewals > 0 && renewed == c.renewals {
			h.lose()
			return
		}
		sent, ttl := time.Now(), c.changed(c.renewalTTL, c.change.ttl, time.Since(entered), holds)
		kept, err := c.env.Redis.Eval(ctx, extend, []string{c.env.Key}, h.token, ttl.Milliseconds()).Bool()
		switch pause = untilTick(); {
		case ctx.Err() != nil, err != nil && c.onError == givesUp:
			return
		case err != nil && c.onError == retries:
			pause = c.lease / 15
		case err != nil:
		case !kept:
			h.lose()
		default:
			if renewed++; h.guard != nil {
				h.guard.Reset(c.trusted(sent, ttl))
			}
		}
	}
}

func (c *client) unlock(ctx context.Context) error {
	c.holds++
	if c.hold.end(); c.hold.guard != nil {
		c.hold.guard.Stop()
	}
	owned, err := c.env.Redis.Eval(context.WithoutCancel(ctx), free, []string{c.env.Key}, c.hold.token).Bool()
	if err == nil && !owned {
		return lock.ErrNotHeld
	}
	return err
}

// sleep reports whether the context is still alive.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
