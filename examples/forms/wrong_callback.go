package forms

import (
	"cmp"
	"context"
	"errors"
)

// unlockAfterSuccess has the defect error-skips-release. It replaces lockAround.
func (l *broken) unlockAfterSuccess(ctx context.Context, work Work) error {
	if err := l.lock(ctx); err != nil {
		return err
	}
	if err := work(ctx); err != nil {
		return err // the lock stays taken
	}
	return l.unlock(ctx)
}

// retryAfterLoss has the defect repeated-work. It replaces lockAround.
func (l *broken) retryAfterLoss(ctx context.Context, work Work) error {
	err := l.lockAround(ctx, work)
	if errors.Is(err, ErrLost) { // the release says so also after the work has completed
		return errors.Join(err, l.lockAround(ctx, work))
	}
	return err
}

// unlockAlways has the defect release-without-grant. It replaces lockAround.
func (l *broken) unlockAlways(ctx context.Context, work Work) (err error) {
	defer func() { err = cmp.Or(l.unlock(ctx), err) }() // also after a refusal
	if err := l.lock(ctx); err != nil {
		return err
	}
	return work(ctx)
}

// lockTwice has the defect nested-acquire. It replaces lockAround.
func (l *broken) lockTwice(ctx context.Context, work Work) error {
	return l.lockAround(ctx, func(ctx context.Context) error {
		inner := New(Config{Redis: l.rdb, Key: l.key, Lease: l.lease, Jitter: l.jitter})
		return inner.Do(ctx, work) // as in a helper that takes the lock itself
	})
}
