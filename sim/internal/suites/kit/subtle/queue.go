package subtle

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// queuePairs are fair locks.
var queuePairs = []pair{
	{simtest.Strategy{Name: "drifting-turn", Summary: "gives each waiter the time of the one before it, and more"}, driftingTurn},
	{simtest.Strategy{Name: "expelled-waiter", Summary: "drops a live waiter from its queue after five minutes"}, expelledWaiter},
	{simtest.Strategy{Name: "left-in-queue", Summary: "leaves its ticket in the queue after an error"}, leftInQueue},
}

// queue describes a fair lock. Its waiters stand in a list, and each try keeps a mark alive for
// 3 s. A waiter without a mark loses its place.
type queue struct {
	mark   string        // a Lua expression that names the mark of the ticket t; the ticket by default
	life   string        // a Lua expression for the life of a newcomer's mark; 3 s by default
	expels time.Duration // if above 0, a waiter loses its place after this time, and does not join again
	stays  bool          // only a waiter whose context ends leaves the queue
}

const (
	queueNames = `local line = key .. ':line'
		local function mark(t) return key .. ':mark:' .. MARK end `
	queueTake = `local holder, waits = redis.call('get', key), ARGV[3] == '1'
		if holder == token then return 1 end
		local life = 3000
		if not waits then
			redis.call('lrem', line, 0, token)
		elseif not redis.call('lpos', line, token) then
			local last = redis.call('lindex', line, -1)
			life = LIFE
			redis.call('rpush', line, token)
		end
		redis.call('set', mark(token), 1, 'PX', math.max(life, redis.call('pttl', mark(token))))
		redis.call('pexpire', line, math.max(lease, 3000))
		if holder or not waits then return 0 end
		while redis.call('exists', mark(redis.call('lindex', line, 0))) == 0 do redis.call('lpop', line) end
		if redis.call('lindex', line, 0) ~= token then return 0 end
		redis.call('lpop', line)
		redis.call('set', key, token, 'PX', lease)
		return 1`
	queueLeave = `redis.call('lrem', key .. ':line', 0, token) `
)

func (q queue) on(l *base) lock.Locker {
	take := strings.NewReplacer("MARK", cmp.Or(q.mark, "t"), "LIFE", cmp.Or(q.life, "life")).Replace(queueNames + queueTake)
	l.take = l.script(take, true)
	leaving, expelled := *l, *l
	leaving.remove, expelled.take = l.script(queueLeave+ifMine+remove), l.script(take, false)
	if !q.stays {
		l.remove = leaving.remove
	}
	return acquireFunc(func(ctx context.Context) (lock.Lease, error) {
		ticket, joined := l.newToken(), time.Now()
		h, err := l.repeat(ctx, func() (*hold, error) {
			if q.expels > 0 && time.Since(joined) > q.expels {
				return expelled.try(ctx, ticket)
			}
			return l.try(ctx, ticket)
		})
		if err != nil && ctx.Err() != nil {
			_ = leaving.free(ticket)
		}
		return h, err
	})
}

// While the queue is never empty, the marks live ever longer. A dead waiter then blocks for that long.
func driftingTurn(l *base, broken bool) lock.Locker {
	if broken {
		return queue{life: `life + (last and math.max(0, redis.call('pttl', mark(last))) or 0)`}.on(l)
	}
	return queue{}.on(l)
}

// The lock takes a patient waiter for a dead one. That waiter never gets its turn.
func expelledWaiter(l *base, broken bool) lock.Locker {
	if broken {
		return queue{expels: 5 * time.Minute}.on(l)
	}
	return queue{}.on(l)
}

// A ticket counts for as long as its process asks, so all wait behind one that an error left there.
func leftInQueue(l *base, broken bool) lock.Locker {
	if broken {
		return queue{mark: `string.match(t, '^[^/]*')`, stays: true}.on(l)
	}
	return queue{}.on(l)
}
