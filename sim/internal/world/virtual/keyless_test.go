package virtual_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// keyless are locks whose key does not say who holds them, each with a flaw and without it.
var keyless = []struct {
	name           string
	permits        int
	scenario       string // that breaks the lock with the flaw
	property       string // that the flaw breaches
	broken, mended func(strategy.Env) lock.Locker
}{
	{
		"the end of the lease in the value, whose holder does not count it", 1, "expiry", "stale-write",
		inScripts(stampTake, stampDrop, true), inScripts(stampTake, stampDrop, false),
	},
	{
		"a sorted set that is counted before it is joined", 1, "flash-sale", "overlap",
		func(e strategy.Env) lock.Locker { return &atLeisure{scriptLock{e: e, drop: setDrop}, 1} }, inScripts(setTake(1), setDrop, false),
	},
	{
		"a semaphore of two that is counted before it is joined", 2, "thundering-herd", "overlap",
		func(e strategy.Env) lock.Locker { return &atLeisure{scriptLock{e: e, drop: setDrop}, 2} }, inScripts(setTake(2), setDrop, false),
	},
	{
		"a token in a list that dies with its holder", 1, "crash", "stuck",
		inScripts(listTake(""), listDrop, false), inScripts(listTake(`redis.call('exists',KEYS[1]..':held')==0 or `), listDrop, false),
	},
	{
		"the only subscriber, who subscribes again and tells nobody", 1, "connection-reset", "overlap",
		func(e strategy.Env) lock.Locker { return present{e, false} }, func(e strategy.Env) lock.Locker { return present{e, true} },
	},
}

// hard are the scenarios in which a key tells most.
var hard = []string{
	"crash", "gc-pause", "standby", "partition", "reply-lost", "redis-restart", "eviction", "clock-jump",
	"crash-between-commands", "check-then-delete", "waiter-crash", "redlock-paused",
}

// Without the flaw there is no alarm and no doubt, also where a fault waits for the key to
// be taken or removes it.
func TestLocksWithoutAnOwnersKeyRaiseNoAlarm(t *testing.T) {
	for _, l := range testneeds.AllInCI(t, 5, keyless) {
		t.Run(l.name, func(t *testing.T) {
			for _, name := range append(testneeds.Sample(t, 3, hard), l.scenario) {
				if found := judged(t, builtin(t, name), l.permits, l.mended); len(found) > 0 {
					t.Errorf("%s: %q", name, found)
				}
			}
		})
	}
}

// judged is unforgiven for a lock that is judged by its sections.
func judged(t *testing.T, s *scenarios.Scenario, permits int, newLock func(strategy.Env) lock.Locker) map[string]string {
	t.Helper()
	return unforgivenOf(t, s, 1, strategy.Strategy{
		Name: "own", New: func(e strategy.Env) (lock.Locker, error) { return newLock(e), nil },
		Keeps:      func(key string) []string { return []string{key, key + ":made"} },
		BySections: true, Permits: permits,
	})
}

const (
	clock = `local t=redis.call('time') local now=t[1]*1000+math.floor(t[2]/1000) `
	// The key never expires. Its value says who has it, and until when. A copy of the
	// command, resent, may find its own work.
	stampTake = clock + `local held=redis.call('get',KEYS[1])
if held and string.match(held,' (.*)')==ARGV[1] then return 1 end
if held and tonumber(string.match(held,'^%d+'))>now then return 0 end
redis.call('set',KEYS[1],string.format('%d',now+ARGV[2])..' '..ARGV[1]) return 1`
	stampDrop = `local held=redis.call('get',KEYS[1])
if not held or string.match(held,' (.*)')~=ARGV[1] then return 0 end return redis.call('del',KEYS[1])`
	setDrop  = `return redis.call('zrem',KEYS[1],ARGV[1])`
	listDrop = `if redis.call('get',KEYS[1]..':held')~=ARGV[1] then return 0 end
redis.call('del',KEYS[1]..':held') redis.call('rpush',KEYS[1],'token') return 1`
)

// setTake keeps up to n holders in a sorted set, by when they came.
func setTake(n int) string {
	return clock + fmt.Sprintf(`redis.call('zremrangebyscore',KEYS[1],'-inf',now-ARGV[2])
if redis.call('zcard',KEYS[1])>=%d then return 0 end
redis.call('zadd',KEYS[1],now,ARGV[1]) redis.call('pexpire',KEYS[1],ARGV[2]) return 1`, n)
}

// listTake pops a token. It is made once, or where lost says that nobody has it.
func listTake(lost string) string {
	return `if redis.call('exists',KEYS[1])==0 and (` + lost + `redis.call('exists',KEYS[1]..':made')==0) then
redis.call('set',KEYS[1]..':made',1) redis.call('rpush',KEYS[1],'token') end
if not redis.call('lpop',KEYS[1]) then return 0 end
redis.call('set',KEYS[1]..':held',ARGV[1],'PX',ARGV[2]) return 1`
}

func inScripts(take, drop string, unaware bool) func(strategy.Env) lock.Locker {
	return func(e strategy.Env) lock.Locker { return &scriptLock{e: e, take: take, drop: drop, unaware: unaware} }
}

// scriptLock is taken and given up by a script each. It counts its lease on its own clock,
// from before it asked, unless it is unaware.
type scriptLock struct {
	e          strategy.Env
	take, drop string
	unaware    bool
	n          int
	try        func(ctx context.Context, token string) (bool, error)
}

func (l *scriptLock) run(ctx context.Context, script, token string) (bool, error) {
	n, err := redis.NewScript(script).Run(ctx, l.e.Redis, []string{l.e.Key}, token, l.e.Lease.Milliseconds()).Int()
	return n == 1, err
}

func (l *scriptLock) Acquire(ctx context.Context) (lock.Lease, error) {
	doubtful := ""
	for {
		if doubtful != "" {
			if _, err := l.run(context.WithoutCancel(ctx), l.drop, doubtful); err == nil {
				doubtful = ""
			}
		}
		if doubtful == "" {
			l.n++
			token, until := fmt.Sprint(l.e.Owner, ":", l.n), time.Now().Add(l.e.Lease*9/10)
			won, err := l.ask(ctx, token)
			if won && time.Now().Before(until) {
				return l.lease(token, until), nil
			}
			if won || err != nil {
				doubtful = token
			}
		}
		select {
		case <-time.After(200 * time.Millisecond):
		case <-ctx.Done():
			if doubtful != "" {
				_, _ = l.run(context.WithoutCancel(ctx), l.drop, doubtful)
			}
			return nil, fmt.Errorf("%w: %w", lock.ErrNotAcquired, ctx.Err())
		}
	}
}

func (l *scriptLock) ask(ctx context.Context, token string) (bool, error) {
	if l.try != nil {
		return l.try(ctx, token)
	}
	return l.run(ctx, l.take, token)
}

func (l *scriptLock) lease(token string, until time.Time) lock.Lease {
	held := pollingLease{lost: make(chan struct{})}
	timer := time.AfterFunc(time.Until(until), func() {
		if !l.unaware {
			close(held.lost)
		}
	})
	held.release = func(ctx context.Context) error {
		timer.Stop()
		removed, err := l.run(context.WithoutCancel(ctx), l.drop, token)
		if err == nil && !removed {
			return lock.ErrNotHeld
		}
		return err
	}
	return held
}

// atLeisure counts the holders with one command, and joins them with the next.
type atLeisure struct {
	scriptLock
	permits int64
}

func (l *atLeisure) Acquire(ctx context.Context) (lock.Lease, error) {
	l.try = func(ctx context.Context, token string) (bool, error) {
		if n, err := l.e.Redis.ZCard(ctx, l.e.Key).Result(); err != nil || n >= l.permits {
			return false, err
		}
		_, err := l.e.Redis.ZAdd(ctx, l.e.Key, redis.Z{Member: token}).Result()
		return err == nil, err
	}
	return l.scriptLock.Acquire(ctx)
}

// present holds by being the only subscriber of a channel.
type present struct {
	e     strategy.Env
	tells bool // that the subscription has ended
}

func (p present) Acquire(ctx context.Context) (lock.Lease, error) {
	channel := "holds:" + p.e.Key
	for {
		sub := p.e.Redis.Subscribe(ctx, channel)
		if _, err := sub.Receive(ctx); err == nil {
			if n, err := p.e.Redis.PubSubNumSub(ctx, channel).Result(); err == nil && n[channel] == 1 {
				return p.lease(sub), nil
			}
		}
		_ = sub.Close()
		select {
		case <-time.After(100*time.Millisecond + time.Duration(p.e.Jitter()*float64(300*time.Millisecond))):
		case <-ctx.Done():
			return nil, fmt.Errorf("%w: %w", lock.ErrNotAcquired, ctx.Err())
		}
	}
}

func (p present) lease(sub *redis.PubSub) lock.Lease {
	l := pollingLease{lost: make(chan struct{}), release: func(context.Context) error { return sub.Close() }}
	if !p.tells {
		sub.Channel() // reads, and subscribes again where the connection was cut
		return l
	}
	go func() {
		_, _ = sub.Receive(context.Background())
		close(l.lost)
	}()
	return l
}
