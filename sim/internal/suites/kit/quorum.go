package kit

import (
	"context"
	"crypto/rand"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// quorumLease is redsync's default.
const quorumLease = 8 * time.Second

// quorumLocks has handlers around a lock on several servers: a sound one, and the mistakes of callers.
func quorumLocks() map[string]simtest.Strategy {
	return map[string]simtest.Strategy{
		"quorum/sound": quorumHandler(func(ctx context.Context, q majority, w work) error {
			defer q.unlock(context.WithoutCancel(ctx))
			return q.run(ctx, w)
		}),
		"quorum/returns-early": quorumHandler(func(ctx context.Context, q majority, w work) error {
			err := q.run(ctx, w)
			if err == nil {
				q.unlock(context.WithoutCancel(ctx))
			}
			return err
		}),
		"quorum/releases-under-request": quorumHandler(func(ctx context.Context, q majority, w work) error {
			defer q.unlock(ctx)
			return q.run(ctx, w)
		}),
		"quorum/plain-delete": quorumHandler(func(ctx context.Context, q majority, w work) error {
			return q.run(ctx, func(ctx context.Context) error {
				defer q.agrees(func(rdb *redis.Client) bool { return rdb.Del(context.WithoutCancel(ctx), q.Key).Val() > 0 })
				return w(ctx)
			})
		}),
	}
}

func quorumHandler(handle func(context.Context, majority, work) error) simtest.Strategy {
	s := simtest.Strategy{Quorum: true, Lease: quorumLease, MaxWork: quorumLease / 4}
	s.New = func(e simtest.Env) (lock.Locker, error) {
		if len(e.Servers) < 3 {
			return nil, errors.New("the lock needs three servers")
		}
		return &simtest.Methods{Do: func(ctx context.Context, w work) error { return handle(ctx, majority{e, rand.Text()}, w) }}, nil
	}
	return s
}

// majority is one try of the Redlock algorithm.
type majority struct {
	simtest.Env
	token string
}

// run does the work if it gets the lock, and leaves the release after it to the caller.
func (q majority) run(ctx context.Context, w work) error {
	try, cancel := context.WithTimeout(ctx, quorumLease/20)
	defer cancel()
	granted := q.agrees(func(rdb *redis.Client) bool { return rdb.SetNX(try, q.Key, q.token, quorumLease).Val() })
	if !granted || try.Err() != nil {
		q.unlock(context.WithoutCancel(ctx))
		return errors.New("no majority")
	}
	return w(ctx)
}

func (q majority) unlock(ctx context.Context) {
	script := when(`redis.call('get', KEYS[1]) == ARGV[1]`, luaDelete)
	q.agrees(func(rdb *redis.Client) bool { return rdb.Eval(ctx, script, []string{q.Key}, q.token).Err() == nil })
}

// agrees asks all servers at once, and reports whether most say yes.
func (q majority) agrees(ask func(*redis.Client) bool) bool {
	var yes atomic.Int64
	var all sync.WaitGroup
	for _, rdb := range q.Servers {
		all.Go(func() {
			if ask(rdb) {
				yes.Add(1)
			}
		})
	}
	all.Wait()
	return 2*int(yes.Load()) > len(q.Servers)
}
