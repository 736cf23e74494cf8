package forms

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// checkThenSet has the defect non-atomic-acquire. It replaces setIfFree.
func (l *broken) checkThenSet(ctx context.Context, token string) (bool, error) {
	if n, err := l.rdb.Exists(ctx, l.key).Result(); n > 0 || err != nil {
		return false, err
	}
	err := l.rdb.Set(ctx, l.key, token, l.lease).Err() // another client may have set it by now
	return err == nil, err
}

// setThenExpire has the defect no-expiry. It replaces setIfFree.
func (l *broken) setThenExpire(ctx context.Context, token string) (bool, error) {
	if won, err := l.rdb.SetNX(ctx, l.key, token, 0).Result(); !won {
		return false, err
	}
	return l.rdb.PExpire(ctx, l.key, l.lease).Result() // never sent if the process dies here
}

// setNX has the defect acquire-not-idempotent. It replaces setIfFree.
func (l *broken) setNX(ctx context.Context, token string) (bool, error) {
	return l.rdb.SetNX(ctx, l.key, token, l.lease).Result() // a resent SET finds the key taken
}

// expireAlways has the defect waiter-renews-key. It replaces setIfFree.
func (l *broken) expireAlways(ctx context.Context, token string) (bool, error) {
	const script = `
		redis.call('SETNX', KEYS[1], ARGV[1])
		redis.call('PEXPIRE', KEYS[1], ARGV[2]) -- also if the key is another client's
		return redis.call('GET', KEYS[1]) == ARGV[1] and 1 or 0`
	return l.eval(ctx, script, []string{l.key}, token, l.lease.Milliseconds()).Bool()
}

// setSecondsAsMillis has the defect short-lease. It replaces setIfFree.
func (l *broken) setSecondsAsMillis(ctx context.Context, token string) (bool, error) {
	ttl := int(l.lease.Seconds()) // PX takes milliseconds
	const script = `
		local owner = redis.call('GET', KEYS[1])
		if owner and owner ~= ARGV[1] then return 0 end
		redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
		return 1`
	return l.eval(ctx, script, []string{l.key}, token, ttl).Bool()
}

// setMillisAsSeconds has the defect long-lease. It replaces setIfFree.
func (l *broken) setMillisAsSeconds(ctx context.Context, token string) (bool, error) {
	ttl := l.lease.Milliseconds() // EX takes seconds
	const script = `
		local owner = redis.call('GET', KEYS[1])
		if owner and owner ~= ARGV[1] then return 0 end
		redis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2])
		return 1`
	return l.eval(ctx, script, []string{l.key}, token, ttl).Bool()
}

// setFraction has the defect fractional-lease. It replaces setIfFree.
func (l *broken) setFraction(ctx context.Context, token string) (bool, error) {
	ttl := l.lease.Seconds() // Redis refuses 4.9
	const script = `
		local owner = redis.call('GET', KEYS[1])
		if owner and owner ~= ARGV[1] then return 0 end
		redis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2])
		return 1`
	return l.eval(ctx, script, []string{l.key}, token, ttl).Bool()
}

// setWholeSeconds has the defect lease-rounded-down. It replaces setIfFree.
func (l *broken) setWholeSeconds(ctx context.Context, token string) (bool, error) {
	ttl := int(l.lease.Seconds()) // 4.9 s becomes 4 s
	const script = `
		local owner = redis.call('GET', KEYS[1])
		if owner and owner ~= ARGV[1] then return 0 end
		redis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2])
		return 1`
	return l.eval(ctx, script, []string{l.key}, token, ttl).Bool()
}

// setUntil has the defect absolute-expiry. It replaces setIfFree.
func (l *broken) setUntil(ctx context.Context, token string) (bool, error) {
	end := time.Now().Add(l.lease).UnixMilli() // Redis's clock may be past it
	const script = `
		local owner = redis.call('GET', KEYS[1])
		if owner and owner ~= ARGV[1] then return 0 end
		redis.call('SET', KEYS[1], ARGV[1], 'PXAT', ARGV[2])
		return 1`
	return l.eval(ctx, script, []string{l.key}, token, end).Bool()
}

// setByOwnClock has the defect trusts-client-clock. It replaces setIfFree.
func (l *broken) setByOwnClock(ctx context.Context, token string) (bool, error) {
	end := l.wallClock().Add(l.lease).UnixMilli() // this client's clock may be wrong
	const script = `
		local owner = redis.call('GET', KEYS[1])
		if owner and owner ~= ARGV[1] then return 0 end
		redis.call('SET', KEYS[1], ARGV[1], 'PXAT', ARGV[2])
		return 1`
	return l.eval(ctx, script, []string{l.key}, token, end).Bool()
}

// fixedToken has the defect shared-token. It replaces randomToken.
func (l *broken) fixedToken() string {
	return "locked"
}

// tokenOfObject has the defect reused-token. It replaces randomToken.
func (l *broken) tokenOfObject() string {
	return l.id // random, but drawn once for all acquires
}

// runAtFirstPrimary has the defect missed-failover. It replaces runScript.
func (l *broken) runAtFirstPrimary(ctx context.Context, script string, keys []string, args ...any) *redis.Cmd {
	if l.primary.Load() == nil { // only once, but a failover changes the answer
		slots, err := l.rdb.ClusterSlots(ctx).Result()
		if err != nil {
			return redis.NewCmdResult(nil, err)
		}
		options := *l.rdb.(*redis.Client).Options()
		options.Addr = slots[0].Nodes[0].Addr
		l.primary.Store(redis.NewClient(&options))
		context.AfterFunc(l.open, func() { _ = l.primary.Load().Close() })
	}
	return redis.NewScript(script).Run(ctx, l.primary.Load(), keys, args...)
}

// runByDigest has the defect script-not-reloaded. It replaces runScript.
func (l *broken) runByDigest(ctx context.Context, script string, keys []string, args ...any) *redis.Cmd {
	s := redis.NewScript(script)
	if _, loaded := l.scripts.LoadOrStore(script, true); !loaded {
		s.Load(ctx, l.rdb) // only once, but a restart or a failover empties the cache
	}
	return s.EvalSha(ctx, l.rdb, keys, args...)
}
