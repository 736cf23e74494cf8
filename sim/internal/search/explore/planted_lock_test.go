package explore

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/lock"
)

// planted is a lock that is renewed, fenced and counted on its own clock. It is made of parts, of
// which a flaw replaces one or two.
type planted struct {
	strategy.Env
	token   func() string                              // of the next hold
	take    func(context.Context, *hold) (bool, error) // tries once
	wait    func(context.Context, *hold) error         // until the next try
	since   func(asked time.Time) time.Time            // from when a lease counts
	renew   func(context.Context, *hold) (bool, error)
	halt    func(*hold) // ends the renewals of a hold
	free    func(context.Context, *hold) (bool, error)
	abandon func(context.Context, *hold) // what an acquire that failed may have taken
	shares  bool                         // whoever asks gets the hold that there is

	nth    atomic.Int64
	latest atomic.Pointer[hold]
	later  sync.WaitGroup // what goes on after a release
	mu     sync.Mutex     // never held while anything waits
	users  int            // of latest, if shares
}

var (
	plantedTake = redis.NewScript(`
local holder = redis.call('get', KEYS[1])
if holder == ARGV[1] then return {1, redis.call('get', KEYS[2])} end
if holder then return {0, 0} end
redis.call('set', KEYS[1], ARGV[1], 'px', ARGV[2])
return {1, redis.call('incr', KEYS[2])}`)
	plantedRenew = redis.NewScript(`
if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('pexpire', KEYS[1], ARGV[2])`)
	plantedFree = redis.NewScript(`
if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('del', KEYS[1])
redis.call('publish', KEYS[1], 'free')
return 1`)

	countedTake = redis.NewScript(`
if redis.call('exists', KEYS[1]) == 1 and redis.call('hexists', KEYS[1], ARGV[1]) == 0 then return {0, 0} end
redis.call('hincrby', KEYS[1], ARGV[1], 1)
redis.call('pexpire', KEYS[1], ARGV[2])
return {1, redis.call('incr', KEYS[2])}`)
	countedRenew = redis.NewScript(`
if redis.call('hexists', KEYS[1], ARGV[1]) == 0 then return 0 end
return redis.call('pexpire', KEYS[1], ARGV[2])`)
	countedFree = redis.NewScript(`
if redis.call('hexists', KEYS[1], ARGV[1]) == 0 then return 0 end
if redis.call('hincrby', KEYS[1], ARGV[1], -1) == 0 then redis.call('del', KEYS[1]) end
return 1`)
)

func newPlanted(e strategy.Env) *planted {
	p := &planted{Env: e}
	p.token = func() string { return fmt.Sprintf("%s-%d", p.Owner, p.nth.Add(1)) }
	p.take = func(ctx context.Context, h *hold) (bool, error) {
		return h.granted(plantedTake.Run(ctx, p.Redis, p.keys(), h.token, p.Lease.Milliseconds()))
	}
	p.wait = func(ctx context.Context, _ *hold) error {
		select {
		case <-time.After(50*time.Millisecond + time.Duration(p.Jitter()*float64(50*time.Millisecond))):
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	p.since = func(asked time.Time) time.Time { return asked }
	p.renew = func(ctx context.Context, h *hold) (bool, error) {
		return plantedRenew.Run(ctx, p.Redis, p.keys(), h.token, p.Lease.Milliseconds()).Bool()
	}
	p.halt = func(h *hold) {
		h.stop()
		<-h.done
	}
	p.free = func(ctx context.Context, h *hold) (bool, error) {
		return plantedFree.Run(ctx, p.Redis, p.keys(), h.token).Bool()
	}
	p.abandon = func(ctx context.Context, h *hold) { _ = h.release(context.WithoutCancel(ctx)) }
	return p
}

func (p *planted) keys() []string { return []string{p.Key, fenceOf(p.Key)} }

func fenceOf(key string) string { return "{" + key + "}:fence" }

// Acquire waits for the lock.
func (p *planted) Acquire(ctx context.Context) (lock.Lease, error) {
	if p.shares && p.join() {
		return p.latest.Load(), nil
	}
	h := &hold{planted: p, token: p.token(), lost: make(chan struct{})}
	for {
		asked := time.Now()
		won, err := p.take(ctx, h)
		if err != nil {
			p.abandon(ctx, h)
			return nil, err
		}
		since := p.since(asked)
		if won && time.Since(since) > p.Lease*8/10 { // it came too late to be of use
			p.abandon(ctx, h)
			continue
		}
		if won {
			h.keep(since)
			p.latest.Store(h)
			p.count(1)
			return h, nil
		}
		if err := p.wait(ctx, h); err != nil {
			return nil, err
		}
	}
}

// join counts one more user of the latest hold, if it has any.
func (p *planted) join() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.users > 0 {
		p.users++
		return true
	}
	return false
}

func (p *planted) count(by int) (users int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.users += by
	return p.users
}

// Close waits for what goes on after a release.
func (p *planted) Close() error {
	p.later.Wait()
	return nil
}

// hold is one lease of a planted lock.
type hold struct {
	*planted
	token string
	fence int64
	told  bool // of a release
	lost  chan struct{}
	stop  context.CancelFunc
	done  chan struct{}
}

// granted reads the answer of a script that takes the lock.
func (h *hold) granted(answer *redis.Cmd) (bool, error) {
	got, err := answer.Int64Slice()
	if err != nil || got[0] == 0 {
		return false, err
	}
	h.fence = got[1]
	return true, nil
}

// keep renews the lease until it is released or lost.
func (h *hold) keep(since time.Time) {
	ctx, stop := context.WithCancel(context.Background())
	h.stop, h.done = stop, make(chan struct{})
	go func() {
		defer close(h.done)
		for until := since.Add(h.Lease * 8 / 10); ; {
			select {
			case <-time.After(min(h.Lease/3, time.Until(until))):
			case <-ctx.Done():
				return
			}
			asked := time.Now()
			try, cancel := context.WithDeadline(ctx, until)
			kept, err := h.renew(try, h)
			cancel()
			switch {
			case ctx.Err() != nil:
				return
			case kept && err == nil:
				until = h.since(asked).Add(h.Lease * 8 / 10)
			case err == nil, !time.Now().Before(until):
				close(h.lost)
				return
			}
		}
	}()
}

// release removes the key, and tries until Redis has answered or the lease is over.
func (h *hold) release(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, h.Lease)
	defer cancel()
	for {
		removed, err := h.free(ctx, h)
		switch {
		case err == nil && !removed:
			return lock.ErrNotHeld
		case err == nil, ctx.Err() != nil:
			return err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// Release implements [lock.Lease].
func (h *hold) Release(ctx context.Context) error {
	if left := h.count(-1); h.shares && left > 0 {
		return nil
	}
	h.halt(h)
	return h.release(context.WithoutCancel(ctx))
}

func (h *hold) Lost() <-chan struct{} { return h.lost }

func (h *hold) Fence() int64 { return h.fence }

// buries makes a lock of the recipe with SETNX and a deadline in the value, without its GETSET:
// who finds the deadline over deletes the key and tries again.
func buries(p *planted) {
	value := func(h *hold) string { return fmt.Sprintf("%s@%d", h.token, time.Now().Add(p.Lease).UnixMilli()) }
	holds := func(ctx context.Context, h *hold) (bool, error) {
		got, err := p.Redis.Get(ctx, p.Key).Result()
		if err == redis.Nil {
			return false, nil
		}
		return strings.HasPrefix(got, h.token+"@"), err
	}
	p.take = func(ctx context.Context, h *hold) (bool, error) {
		won, err := p.Redis.SetNX(ctx, p.Key, value(h), 0).Result()
		if won || err != nil {
			h.fence = p.Redis.Incr(ctx, fenceOf(p.Key)).Val()
			return won, err
		}
		_, end, _ := strings.Cut(p.Redis.Get(ctx, p.Key).Val(), "@")
		if at, err := strconv.ParseInt(end, 10, 64); err == nil && at < time.Now().UnixMilli() {
			p.Redis.Del(ctx, p.Key)
			return p.take(ctx, h)
		}
		return false, nil
	}
	p.renew = func(ctx context.Context, h *hold) (bool, error) {
		mine, err := holds(ctx, h)
		if mine {
			err = p.Redis.Set(ctx, p.Key, value(h), 0).Err()
		}
		return mine, err
	}
	p.free = func(ctx context.Context, h *hold) (bool, error) {
		mine, err := holds(ctx, h)
		if mine {
			err = p.Redis.Del(ctx, p.Key).Err()
		}
		return mine, err
	}
}
