package forms

import "context"

// Fence returns the fencing token of the latest Lock, or 0 without [Config].Fenced.
func (l *Lock) Fence() int64 { return l.fence }

// FenceKey names the counter of fencing tokens. It stays for ever.
func FenceKey(key string) string { return beside(key, "fence") }

// drawFence is the second step of an acquire. If Redis refuses it, the try has failed.
func (l *Lock) drawFence(ctx context.Context, token string) (won bool, err error) {
	l.fence, err = l.draw(ctx, token)
	return l.fence > 0, err
}

// countIfOwner draws a fencing token in the script that checks the key. The counter never expires.
func (l *Lock) countIfOwner(ctx context.Context, token string) (int64, error) {
	const script = `
		if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
		return redis.call('INCR', KEYS[2])`
	return l.eval(ctx, script, []string{l.key, FenceKey(l.key)}, token).Int64()
}
