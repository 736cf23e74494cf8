package kit

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/redis/go-redis/v9"
)

// FailsBeforeLock reports whether a habit's failed command ends a request before it reaches its lock.
func FailsBeforeLock(habit string) bool { return !watchHabit(habit, errNoServer).reachedLock }

// SendsBeforeRelease reports whether a habit can send a command between the start of the work and the release.
func SendsBeforeRelease(habit string) bool { return watchHabit(habit, redis.Nil).sentDuringHold }

var errNoServer = errors.New("no server")

// habitWatch is a hook of go-redis that gives one answer to each command of a habit.
type habitWatch struct {
	answer                      error
	isWorking                   bool
	reachedLock, sentDuringHold bool
}

// watchHabit runs one request of a habit around a lock that sends nothing.
func watchHabit(habit string, answer error) habitWatch {
	w, m, ctx := &habitWatch{answer: answer}, new(mutex), context.Background()
	m.Redis = redis.NewClient(&redis.Options{Dialer: func(context.Context, string, string) (net.Conn, error) { return nil, errNoServer }})
	defer m.Redis.Close()
	m.Redis.AddHook(w)
	m.Now, m.onRepeat = time.Now, func() { w.sentDuringHold = true }
	m.Lock = func(context.Context) error {
		w.reachedLock = true
		return nil
	}
	m.Unlock = func(context.Context) error {
		w.isWorking = false
		return nil
	}
	habits[habit](m)
	if w.isWorking = m.Lock(ctx) == nil; w.isWorking {
		_ = m.Unlock(ctx) // only its commands matter
	}
	return *w
}

func (w *habitWatch) DialHook(next redis.DialHook) redis.DialHook { return next }

func (w *habitWatch) ProcessHook(redis.ProcessHook) redis.ProcessHook {
	return func(context.Context, redis.Cmder) error { return w.reply() }
}

func (w *habitWatch) ProcessPipelineHook(redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(context.Context, []redis.Cmder) error { return w.reply() }
}

func (w *habitWatch) reply() error {
	w.sentDuringHold = w.sentDuringHold || w.isWorking
	return w.answer
}
