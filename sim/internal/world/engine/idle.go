package engine

import (
	"time"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// idleWatch notices a lock that stays free for too long, so that a report can say where its waiters
// were blocked. The recorder's mutex guards it.
type idleWatch struct {
	timer  *time.Timer // nil unless WhenIdle was called
	after  time.Duration
	inside int
	taken  bool // the key exists
}

// WhenIdle makes the recorder call f, without its mutex, when the lock has been free for so long that a
// waiter should have it. Call it before the first event.
func (r *Recorder) WhenIdle(f func()) {
	const apart = 777 * time.Nanosecond // from the lock's own timers, so that no goroutine is running
	r.idle.after = time.Duration(check.Bound(r.header, "stuck")) - apart
	r.idle.timer = time.AfterFunc(r.idle.after, f)
	r.idle.timer.Stop()
}

func (w *idleWatch) event(e *history.Event) {
	if w.timer == nil {
		return
	}
	switch e.Kind {
	case history.Locked, history.Unlocked, history.Expired:
		w.taken = e.Kind == history.Locked
	case history.Entered:
		w.inside++
	case history.Left, history.Crashed:
		w.inside = max(w.inside-1, 0)
	case history.Waiting, history.Over, history.End:
	default:
		return
	}
	if w.timer.Stop(); !w.taken && w.inside == 0 && e.Kind != history.End {
		w.timer.Reset(w.after)
	}
}

// Blocked notes where the present acquire of a thread stands.
func (r *Recorder) Blocked(thread string, at *stack.Site) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if t := r.attempts[thread]; t != nil && !r.closed {
		t.asked.Site = at
	}
}
