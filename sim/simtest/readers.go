package simtest

import (
	"context"
	"errors"
	"sync"

	"github.com/lockchaos/simrun/lock"
)

var errHalfReader = errors.New("its New returned Methods with half a read lock; set RUnlock and one of RLock and TryRLock, or none of them")

// HasReaders tells simrun whether to play the scenarios of read-write locks.
func (m *Methods) HasReaders() bool { return m.RLock != nil || m.TryRLock != nil }

// AcquireRead takes the lock for reading.
func (m *Methods) AcquireRead(ctx context.Context) (lock.Lease, error) {
	if !m.HasReaders() {
		return nil, errors.ErrUnsupported
	}
	return m.reader().Acquire(ctx)
}

// TryAcquireRead is AcquireRead without waiting.
func (m *Methods) TryAcquireRead(ctx context.Context) (lock.Lease, error) {
	return m.reader().TryAcquire(ctx)
}

// reader returns the reading side as a lock of its own.
func (m *Methods) reader() *Methods {
	return &Methods{Lock: m.RLock, TryLock: m.TryRLock, Unlock: m.RUnlock, Lost: once(m.RLost), KeepContext: m.KeepContext}
}

// once keeps simrun from calling RLost twice. The probe sees only writers, so nothing shows whether that is safe.
func once(lost func() <-chan struct{}) func() <-chan struct{} {
	if lost == nil {
		return nil
	}
	return sync.OnceValue(lost)
}
