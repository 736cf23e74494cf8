package forms

import (
	"context"
	"errors"
)

// Work runs under the lock.
type Work = func(context.Context) error

// Do holds the lock during the work.
func (l *Lock) Do(ctx context.Context, work Work) error { return l.do(ctx, work) }

// lockAround releases after each grant, however the work ends, and never without a grant.
func (l *Lock) lockAround(ctx context.Context, work Work) (err error) {
	if err := l.lock(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.unlock(ctx)) }()
	return work(ctx)
}
