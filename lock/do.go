package lock

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"
)

// Do waits for the lock, runs f, and releases the lock, also if f panics or ctx has ended. The
// context of f ends when the lease is lost; see [Context].
//
// Do returns the error of Acquire if f did not run, and otherwise the error of f. If the lease ended
// before f returned, [ErrLeaseLost] or [ErrRenewalCapped] is joined to that, even if f returned nil:
// another holder may have run at the same time. That includes a loss that only the release finds.
// If the release fails, its error is joined too, and wraps [ErrNotReleased]. All three mean that f
// ran, so check for them before a retry.
func Do(ctx context.Context, l Locker, f func(ctx context.Context) error) error {
	if err := checkWork(l, f); err != nil {
		return err
	}
	lease, err := l.Acquire(ctx)
	if err != nil {
		return err
	}
	_, err = runUnder(ctx, lease, f)
	return err
}

// TryDo is [Do] without waiting, and reports whether f ran. If another owner holds the lock, it
// returns false and no error.
func TryDo(ctx context.Context, l Trier, f func(ctx context.Context) error) (ran bool, err error) {
	if err := checkWork(l, f); err != nil {
		return false, err
	}
	lease, err := l.TryAcquire(ctx)
	switch {
	case errors.Is(err, ErrNotAcquired):
		return false, nil
	case err != nil:
		return false, err
	}
	return runUnder(ctx, lease, f)
}

func checkWork(l any, f func(context.Context) error) error {
	switch {
	case isNil(l):
		return errNilLock
	case f == nil:
		return errNilWork
	}
	return nil
}

func runUnder(ctx context.Context, lease Lease, f func(context.Context) error) (ran bool, err error) {
	if isNil(lease) {
		return false, errNilLease
	}
	defer func() {
		if loss := Cause(lease); loss != nil && !errors.Is(err, loss) {
			err = errors.Join(err, loss)
		}
		failure := lease.Release(ctx)
		if failure == nil {
			return
		}
		err = errors.Join(err, fmt.Errorf("%w: %w", ErrNotReleased, failure))
		foundLoss := errors.Is(failure, ErrNotHeld) && !errors.Is(failure, errReleased)
		if foundLoss && !errors.Is(err, ErrLeaseLost) && !errors.Is(err, ErrRenewalCapped) {
			err = errors.Join(err, errKeyGone)
		}
	}()
	work, cancel := Context(ctx, lease)
	defer cancel()
	return true, f(work)
}

// Extend makes the lease last for at least d from now; see [Extender].
//
// Extend, [Held], [TimeLeft] and [Cause] look through a lease that wraps another one and has
// the method Unwrap() Lease. The first three fail with [errors.ErrUnsupported] if no lease in
// the chain has the method they need. All four return [ErrNil] for a nil lease.
func Extend(ctx context.Context, lease Lease, d time.Duration) error {
	e, err := find[Extender](lease)
	if err != nil {
		return err
	}
	return e.Extend(ctx, d)
}

// Held asks Redis whether the lease still holds the lock; see [Checker] and [Extend].
func Held(ctx context.Context, lease Lease) (bool, error) {
	c, err := find[Checker](lease)
	if err != nil {
		return false, err
	}
	return c.Held(ctx)
}

// TimeLeft returns how long the holder may rely on the lease; see [Timer] and [Extend].
func TimeLeft(lease Lease) (time.Duration, error) {
	t, err := find[Timer](lease)
	if err != nil {
		return 0, err
	}
	return t.TimeLeft(), nil
}

// Cause returns why the lease was lost, or nil if its holder knows of no loss. A lost lease that
// gives no cause yields [ErrLeaseLost]. See [Causer] and [Extend].
func Cause(lease Lease) error {
	if e, ours := lease.(*entry); ours && e != nil { // Lost would make a channel that most sections never need
		return e.Cause()
	}
	c, err := find[Causer](lease)
	if errors.Is(err, ErrNil) {
		return err
	}
	lost := isClosed(lease.Lost()) // first, as the cause is set before
	if err == nil && c.Cause() != nil {
		return c.Cause()
	}
	if lost {
		return ErrLeaseLost
	}
	return nil
}

// find returns the outermost lease in the chain that is a T.
func find[T any](lease Lease) (none T, err error) {
	for !isNil(lease) {
		if found, ok := lease.(T); ok {
			return found, nil
		}
		wrapper, ok := lease.(interface{ Unwrap() Lease })
		if !ok {
			return none, fmt.Errorf("%w: %T is not a %v", errors.ErrUnsupported, lease, reflect.TypeFor[T]())
		}
		lease = wrapper.Unwrap()
	}
	return none, errNilLease
}

var (
	errNilLock  = fmt.Errorf("%w: the lock is nil; check the error of its constructor", ErrNil)
	errNilLease = fmt.Errorf("%w: the lease is nil", ErrNil)
	errNilWork  = fmt.Errorf("%w: the function is nil", ErrNil)
)

// isNil also recognizes a nil pointer in an interface, which a failed constructor leaves.
func isNil(v any) bool {
	r := reflect.ValueOf(v)
	return v == nil || r.Kind() == reflect.Pointer && r.IsNil()
}
