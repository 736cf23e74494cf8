// Package rightuse runs work under redsync and redislock. Both leave the renewals to their caller.
package rightuse

import (
	"context"
	"errors"
	"sync/atomic"
	"time"
)

// Work must check its context's Err before each write.
type Work = func(context.Context) error

// ErrLost means that the lock may belong to somebody else.
var ErrLost = errors.New("the lock was lost")

// hold is the context of the work.
type hold struct {
	context.Context
	stop context.CancelFunc
	end  atomic.Pointer[time.Time]
}

func (h *hold) setEnd(end time.Time) { h.end.Store(&end) }

// Err compares the clock, because the work may run before the timer after a pause.
func (h *hold) Err() error {
	if time.Now().After(*h.end.Load()) {
		h.stop()
	}
	return h.Context.Err()
}

// keep renews a lease during the work, and stops the work if extend returns [ErrLost] or 90 % of the lease is over.
func keep(ctx context.Context, began time.Time, lease time.Duration, extend, work Work) error {
	h := new(hold)
	h.Context, h.stop = context.WithCancel(ctx)
	defer h.stop()
	if h.setEnd(began.Add(lease * 9 / 10)); h.Err() != nil {
		return ErrLost
	}
	timer := time.AfterFunc(time.Until(*h.end.Load()), h.stop)
	defer timer.Stop()
	go func() {
		for due := began.Add(lease / 3); ; {
			select {
			case <-h.Done():
				return
			case <-time.After(max(time.Until(due), 100*time.Millisecond)):
			}
			sent := time.Now()
			if err := extend(h.Context); errors.Is(err, ErrLost) {
				h.stop()
			} else if err == nil {
				due = sent.Add(lease / 3)
				h.setEnd(sent.Add(lease * 9 / 10))
				timer.Reset(time.Until(*h.end.Load()))
			}
		}
	}()
	return work(h)
}
