package virtual

import (
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
)

// closePatience is how long a holder waits for its own Close. A sound Close may wait for the holder.
const closePatience = time.Second

// Close closes the lock and then the process's Redis clients.
func (d *driver) Close() {
	d.closeLock(func() {}, d.CloseClients)
	within(d.alone(closePatience), d.closed, nil)
}

// ShutDown ends the job's context and closes the lock, while the holder goes on.
func (d *driver) ShutDown() {
	lease, delay := d.Lease(), d.alone(1)
	d.closeLock(func() {
		time.Sleep(delay) // so that the lock does not race with its holder
		lockers.EndJob(lease)
	}, func() {})
}

// FollowsJob reports whether the lock and the work share the job's context.
func (d *driver) FollowsJob() bool { return lockers.FollowsJob(d.Lock) }

// HasClose reports whether the lock has a Close.
func (d *driver) HasClose() bool { return lockers.Closer(d.Lock) != nil }

// closeLock calls before, the lock's Close and after in a new goroutine. A panic ends only the
// client's process, so the run still counts.
func (d *driver) closeLock(before, after func()) {
	closeLock, closed := lockers.Closer(d.Lock), make(chan struct{})
	d.closed = closed
	d.LockClosed.Store(true)
	go func() {
		returned := false
		defer close(closed)
		defer func() {
			if !returned && !panickedInSimrun() {
				d.actor.Emit(history.Event{Kind: history.Finding, Detail: "panic", Call: history.InClose, Text: panicked("Close", "its goroutine", recover())})
				d.p.crash()
			}
		}()
		before()
		defer d.Mark("Close")()
		if closeLock != nil {
			_ = closeLock()
		}
		after()
		returned = true
	}()
}

// awaitClose waits for a Close that the thread has begun. One that outlasts the run is a finding.
func (d *driver) awaitClose() {
	if d.closed == nil || !d.p.Alive() {
		return
	}
	select {
	case <-d.closed:
	case <-d.stop:
		if !within(d.alone(time.Minute), d.closed, nil) {
			text := d.world.Terms().Method("Close") + " of client " + d.actor.Name + " did not return, though its holder had released the lock"
			d.actor.Emit(history.Event{Kind: history.Finding, Detail: "blocked", Call: history.InClose, Text: text})
		}
	}
}
