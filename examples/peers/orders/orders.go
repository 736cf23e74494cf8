// Package orders has an order handler that takes its lock with redsync, and still charges twice.
// docs/own-lock.md shows how simrun finds that.
package orders

import (
	"context"
	"errors"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
)

// Handler pays orders. Each instance of the service may get the same order.
type Handler struct {
	Redis  *redis.Client
	Key    string // of the lock
	Lease  time.Duration
	Charge func(ctx context.Context, order string) error // calls the payment provider
}

// Pay charges an order unless it is paid. It has a bug: a client that waits for the lock does not look again.
func (h Handler) Pay(ctx context.Context, order string) error {
	if paid, err := h.isPaid(ctx, order); paid || err != nil {
		return err
	}
	return h.withLock(ctx, func() error {
		if err := h.Charge(ctx, order); err != nil {
			return err
		}
		return h.markPaid(ctx, order)
	})
}

// PayFixed is Pay with the check inside the lock.
func (h Handler) PayFixed(ctx context.Context, order string) error {
	return h.withLock(ctx, func() error {
		if paid, err := h.isPaid(ctx, order); paid || err != nil {
			return err
		}
		if err := h.Charge(ctx, order); err != nil {
			return err
		}
		return h.markPaid(ctx, order)
	})
}

func (h Handler) withLock(ctx context.Context, f func() error) error {
	mutex := redsync.New(goredis.NewPool(h.Redis)).NewMutex(h.Key, redsync.WithExpiry(h.Lease))
	if err := mutex.LockContext(ctx); err != nil {
		return err
	}
	err := f()
	_, unlockErr := mutex.UnlockContext(context.WithoutCancel(ctx))
	return errors.Join(err, unlockErr)
}

func (h Handler) isPaid(ctx context.Context, order string) (bool, error) {
	n, err := h.Redis.Exists(ctx, "paid:"+order).Result()
	return n > 0, err
}

func (h Handler) markPaid(ctx context.Context, order string) error {
	return h.Redis.Set(context.WithoutCancel(ctx), "paid:"+order, 1, 24*time.Hour).Err()
}
