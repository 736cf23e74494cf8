package forms

import "context"

// Side says whether a lock is one side of a read-write lock. Without [Config].Fair, a stream of
// readers can keep a writer waiting.
type Side int

// The sides. A writer holds the key, as a mutex does. Each reader has an entry in a sorted set, whose
// score is the end of its lease.
const (
	Mutex Side = iota
	Writer
	Reader
)

// luaNow sets the variable now to Redis's time in milliseconds.
const luaNow = `local time = redis.call('TIME')
	local now = time[1] * 1000 + math.floor(time[2] / 1000)`

// readers names the sorted set of the readers.
func (l *Lock) readers() string { return beside(l.key, "readers") }

// setIfNoReader drops the readers whose lease is over, and takes the key if none is left.
func (l *Lock) setIfNoReader(ctx context.Context, token string) (bool, error) {
	const script = luaNow + `
		redis.call('ZREMRANGEBYSCORE', KEYS[2], '-inf', now)
		if redis.call('EXISTS', KEYS[2]) == 1 then return 0 end
		local owner = redis.call('GET', KEYS[1])
		if owner and owner ~= ARGV[1] then return 0 end
		redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
		return 1`
	return l.eval(ctx, script, []string{l.key, l.readers()}, token, l.lease.Milliseconds()).Bool()
}

// addReader refuses a reader only for a writer, and gives it an entry with its own expiry.
func (l *Lock) addReader(ctx context.Context, token string) (bool, error) {
	const script = luaNow + `
		if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end
		redis.call('ZADD', KEYS[2], now + ARGV[2], ARGV[1])
		return redis.call('PEXPIRE', KEYS[2], ARGV[2])`
	return l.eval(ctx, script, []string{l.key, l.readers()}, token, l.lease.Milliseconds()).Bool()
}

// extendReader renews only this reader's entry, and reports whether that was still valid.
func (l *Lock) extendReader(ctx context.Context, token string) (bool, error) {
	const script = luaNow + `
		if tonumber(redis.call('ZSCORE', KEYS[1], ARGV[1]) or 0) <= now then return 0 end
		redis.call('ZADD', KEYS[1], now + ARGV[2], ARGV[1])
		return redis.call('PEXPIRE', KEYS[1], ARGV[2])`
	return l.eval(ctx, script, []string{l.readers()}, token, l.lease.Milliseconds()).Bool()
}

// removeReader removes only this reader's entry. It leaves a receipt if that was still valid.
func (l *Lock) removeReader(ctx context.Context, token string) (bool, error) {
	const script = luaNow + `
		local valid = tonumber(redis.call('ZSCORE', KEYS[1], ARGV[1]) or 0) > now
		redis.call('ZREM', KEYS[1], ARGV[1])
		if valid then redis.call('SET', KEYS[2], 1, 'PX', ARGV[2]) end
		return redis.call('EXISTS', KEYS[2])`
	return l.eval(ctx, script, []string{l.readers(), l.receipt(token)}, token, l.lease.Milliseconds()).Bool()
}

func (l *Lock) isReader(ctx context.Context, token string) (bool, error) {
	const script = luaNow + `
		return tonumber(redis.call('ZSCORE', KEYS[1], ARGV[1]) or 0) > now and 1 or 0`
	return l.eval(ctx, script, []string{l.readers()}, token).Bool()
}
