package forms

import (
	"context"
	"crypto/rand"
)

// waitInLine tries only while its ticket is the first in line.
func (l *Lock) waitInLine(ctx context.Context) error {
	ticket := rand.Text()
	defer func() { go l.leaveLine(context.WithoutCancel(ctx), ticket) }()
	return l.wait(ctx, func(ctx context.Context) (bool, error) {
		if first, err := l.isFirst(ctx, ticket); !first {
			return false, err
		}
		return l.try(ctx)
	})
}

// firstInLine joins the line if necessary. A ticket is valid for 3 s after its waiter last asked.
func (l *Lock) firstInLine(ctx context.Context, ticket string) (bool, error) {
	const script = `
		redis.call('SET', KEYS[1] .. ARGV[1], 1, 'PX', 3000)
		if not redis.call('LPOS', KEYS[1], ARGV[1]) then redis.call('RPUSH', KEYS[1], ARGV[1]) end
		redis.call('PEXPIRE', KEYS[1], 3000)
		while redis.call('EXISTS', KEYS[1] .. redis.call('LINDEX', KEYS[1], 0)) == 0 do
			redis.call('LPOP', KEYS[1])
		end
		return redis.call('LINDEX', KEYS[1], 0) == ARGV[1] and 1 or 0`
	return l.eval(ctx, script, []string{l.line()}, ticket).Bool()
}

// leaveLine needs no retry, because the ticket expires soon.
func (l *Lock) leaveLine(ctx context.Context, ticket string) {
	ctx, cancel := context.WithTimeout(ctx, l.lease)
	defer cancel()
	l.rdb.LRem(ctx, l.line(), 0, ticket)
}

// line names the list of the waiters' tickets.
func (l *Lock) line() string { return beside(l.key, "line") }
