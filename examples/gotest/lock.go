package gotest

import (
	"context"
	"crypto/rand"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
)

// ErrGone means that the lock was lost before its release.
var ErrGone = errors.New("the lock was lost")

// poll is the pause between two tries.
const poll = 100 * time.Millisecond

var (
	extend = redis.NewScript(`return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('pexpire', KEYS[1], ARGV[2])`)
	remove = redis.NewScript(`return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])`)
)

// Lock is a correct lock. It stores a token in the key, renews the key until the release, and tells
// its holder when the lease may be over.
type Lock struct {
	Redis redis.UniversalClient
	Key   string
	Lease time.Duration

	token string
	lost  chan struct{}
	lose  func()       // closes lost
	end   atomic.Value // the time at which the holder must stop
	stop  context.CancelFunc
	done  chan struct{}
}

// Lock waits until it has the lock.
func (l *Lock) Lock(ctx context.Context) error {
	for {
		l.token = rand.Text() // new for each try, so its key cannot date from an earlier try
		asked := time.Now()
		holder, err := l.Redis.SetArgs(ctx, l.Key, l.token, redis.SetArgs{Mode: "NX", Get: true, TTL: l.Lease}).Result()
		// go-redis resends a command after a lost reply, and then finds our own token.
		switch won := errors.Is(err, redis.Nil) || holder == l.token; {
		case won && time.Now().Before(l.until(asked)):
			l.keep(asked)
			return nil
		case won:
			_ = l.remove() // the answer came so late that the lease may be over
		case err != nil:
			time.Sleep(poll) // Redis may still get the command, and grant the lock
			_ = l.remove()
			return err
		}
		select {
		case <-time.After(poll):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// keep renews the lock until it is released or lost.
func (l *Lock) keep(asked time.Time) {
	ctx, stop := context.WithCancel(context.Background())
	l.lost, l.stop, l.done = make(chan struct{}), stop, make(chan struct{})
	lost := l.lost
	l.lose = sync.OnceFunc(func() { close(lost) })
	l.end.Store(l.until(asked))
	// The timer runs separately, because a renewal may block for longer than the lease.
	over := time.AfterFunc(time.Until(l.until(asked)), l.lose)
	go func() {
		defer close(l.done)
		for {
			select {
			case <-time.After(time.Until(asked.Add(l.Lease / 3))):
			case <-l.lost:
				return
			case <-ctx.Done():
				over.Stop()
				return
			}
			asked = time.Now()
			kept, err := extend.Run(ctx, l.Redis, []string{l.Key}, l.token, l.Lease.Milliseconds()).Bool()
			switch {
			case !kept && err != nil && !errors.Is(err, redis.Nil): // Redis may be back before the lease is over
			case !over.Stop():
				return // too late
			case kept:
				l.end.Store(l.until(asked))
				over.Reset(time.Until(l.until(asked)))
			default:
				l.lose()
				return
			}
		}
	}()
}

// until returns when the holder must stop working. The lease counts from the request. A tenth of it is
// reserved for clock drift and for the rollback.
func (l *Lock) until(asked time.Time) time.Time { return asked.Add(l.Lease * 9 / 10) }

// Lost is closed once the lock may belong to somebody else. Call it before each write: it compares the clock,
// because the work may run before the timer after a pause.
func (l *Lock) Lost() <-chan struct{} {
	if end, held := l.end.Load().(time.Time); held && !time.Now().Before(end) {
		l.lose()
	}
	return l.lost
}

// Unlock releases the lock.
func (l *Lock) Unlock(context.Context) error {
	l.stop()
	<-l.done
	return l.remove()
}

// remove deletes the key if it is ours, even if the work's context has ended. It tries again
// until Redis answers or the key must have expired.
func (l *Lock) remove() error {
	for end := time.Now().Add(l.Lease); ; time.Sleep(poll) {
		err := remove.Run(context.Background(), l.Redis, []string{l.Key}, l.token).Err()
		if errors.Is(err, redis.Nil) {
			return ErrGone
		}
		if err == nil || errors.Is(err, redis.ErrClosed) || time.Now().After(end) {
			return err
		}
	}
}
