package kit

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
)

// chore is a step of a service that has nothing to do with its lock.
type chore func(context.Context) error

// The places at which a habit can run a chore. Unless a comment says otherwise, the service only logs its error.

// requires fails the request if the chore fails.
func (m *mutex) requires(c chore) {
	acquire := m.Lock
	m.Lock = func(ctx context.Context) error {
		if err := c(ctx); err != nil {
			return err
		}
		return acquire(ctx)
	}
}

func (m *mutex) beforeAcquire(c chore) {
	m.requires(func(ctx context.Context) error {
		_ = c(ctx)
		return nil
	})
}

// afterRefusal runs the chore once in each acquire that finds the lock taken.
func (m *mutex) afterRefusal(c chore) {
	wait := m.wait
	m.wait = func(ctx context.Context, try attempt) error {
		isFirst := true
		return wait(ctx, func() (bool, error) {
			won, err := try()
			if isFirst && !won && err == nil {
				isFirst = false
				_ = c(ctx)
			}
			return won, err
		})
	}
}

func (m *mutex) beforeWork(c chore) {
	acquire := m.Lock
	m.Lock = func(ctx context.Context) error {
		err := acquire(ctx)
		if err == nil {
			_ = c(ctx)
		}
		return err
	}
}

func (m *mutex) afterWork(c chore) {
	release := m.Unlock
	m.Unlock = func(ctx context.Context) error {
		_ = c(ctx)
		return release(ctx)
	}
}

func (m *mutex) afterRelease(c chore) {
	release := m.Unlock
	m.Unlock = func(ctx context.Context) error {
		err := release(ctx)
		_ = c(ctx)
		return err
	}
}

// duringWork repeats the chore from each entry until its release.
func (m *mutex) duringWork(every time.Duration, c chore) {
	var stops []context.CancelFunc
	m.beforeWork(func(context.Context) error {
		working, stop := context.WithCancel(context.Background())
		stops = append(stops, stop)
		m.repeat(working, every, c)
		return nil
	})
	m.afterWork(func(context.Context) error {
		if last := len(stops) - 1; last >= 0 {
			stops[last]()
			stops = stops[:last]
		}
		return nil
	})
}

// inBackground repeats the chore for as long as the process lives.
func (m *mutex) inBackground(every time.Duration, c chore) { m.repeat(context.Background(), every, c) }

func (m *mutex) repeat(ctx context.Context, every time.Duration, c chore) {
	if m.onRepeat != nil {
		m.onRepeat()
		return
	}
	go repeatChore(ctx, every, c)
}

func repeatChore(ctx context.Context, every time.Duration, c chore) {
	for sleep(ctx, every) == nil {
		if errors.Is(c(ctx), redis.ErrClosed) {
			return
		}
	}
}

// sends returns the chore of one command. A missing key is no error.
func (m *mutex) sends(command ...any) chore {
	return func(ctx context.Context) error { return unlessNil(m.Redis.Do(ctx, command...).Err()) }
}

// asHandler offers the lock as a function that takes the work. It must be the last change.
func asHandler(m *mutex) {
	acquire, release, reportsLoss := m.Lock, m.Unlock, m.Lost != nil
	m.Lock, m.Unlock, m.Lost = nil, nil, nil
	m.Do = func(ctx context.Context, w work) (err error) {
		if err := acquire(ctx); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, release(ctx)) }()
		if reportsLoss {
			return w(m.hold.lease)
		}
		return w(ctx)
	}
}

// keepsItSimple does what most services do: one try, one release, and no timer for a fixed lease.
func keepsItSimple(m *mutex) {
	m.wait = func(_ context.Context, try attempt) error {
		return repeat(try, func() error { return lock.ErrNotAcquired })
	}
	m.release = func(ctx context.Context, token string) (bool, error) {
		return m.free(context.WithoutCancel(ctx), token)
	}
	m.undo, m.Held = func(string) {}, nil
	if m.every == 0 {
		m.Lost = nil
	}
}
