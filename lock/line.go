package lock

import (
	"container/list"
	"context"
	"math"
	"sync"
	"time"
)

// linger is how long a line waits for the next grant before it sends its goroutines to Redis.
func linger(lease time.Duration) time.Duration { return min(100*time.Millisecond, lease/100) }

// headStart is how long a busy process leaves a free lock to other processes, once in each linger.
// Otherwise the process that is closest to Redis would win every time.
func headStart(lease time.Duration) time.Duration { return linger(lease) / headStartShare }

const headStartShare = 20

// line queues the goroutines of one lock object in the process while the lock passes quickly
// between them. Redis would only refuse them, and their commands would fill the connection pool
// that the holder needs for its release. The line never grants the lock: only Redis does.
//
// The zero value is an empty line.
type line struct {
	// oneAsks keeps the line closed while any goroutine asks. Contenders for a Redlock take servers
	// from each other, so each one more makes the lock slower.
	oneAsks bool
	// freed tells the goroutine that asks of a release in its own process. It is nil if Redis does that.
	freed chan struct{}

	mu      sync.Mutex
	asking  int         // goroutines that have passed the line and have no result yet
	holder  *hold       // the latest grant, until it is released
	until   time.Time   // when it stops waiting for the next grant
	waiting list.List   // of channels; closing one lets its goroutine pass
	timer   *time.Timer // calls advance; nil while nobody waits
	yields  time.Time   // the end of the latest head start
	last    error       // if oneAsks: ErrNotAcquired, a failure, or nil before Redis has answered
}

// pass returns when Redis is worth asking or ctx has ended, and reports whether it had to wait.
// The caller must call finish afterwards.
func (l *line) pass(ctx context.Context) (waited bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.waiting.Len() == 0 {
		if l.idleLocked() {
			l.last = nil // it may be from long ago
		}
		delay := l.delayLocked()
		if delay <= 0 || l.asking == 0 { // one always asks: the holder may have lost its key
			l.asking++
			return false
		}
		l.timer = time.AfterFunc(delay, l.advance)
	}
	turn := make(chan struct{})
	place := l.waiting.PushBack(turn)
	l.mu.Unlock()
	select {
	case <-turn:
	case <-ctx.Done():
	}
	l.mu.Lock()
	if !isClosed(turn) {
		l.admitLocked(place)
	}
	return true
}

func (l *line) admitLocked(place *list.Element) {
	close(l.waiting.Remove(place).(chan struct{}))
	l.asking++
	if l.waiting.Len() == 0 {
		l.timer.Stop()
		l.timer = nil
	}
}

// advance sends the goroutines to Redis once the lock has stopped passing quickly.
func (l *line) advance() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.advanceLocked()
}

func (l *line) advanceLocked() {
	for l.waiting.Len() > 0 {
		if delay := l.delayLocked(); delay > 0 {
			l.timer.Reset(delay)
			return
		}
		l.admitLocked(l.waiting.Front())
	}
}

func (l *line) idleLocked() bool { return l.asking == 0 && l.holder == nil }

// delayLocked returns how much longer the line holds its goroutines back.
func (l *line) delayLocked() time.Duration {
	if l.idleLocked() {
		return 0
	}
	if l.oneAsks && l.asking > 0 {
		return math.MaxInt64 // until finish resets the timer
	}
	return time.Until(l.until)
}

// report notes the result of a request: ErrNotAcquired, or the failure. It ignores nil.
func (l *line) report(result error) {
	if !l.oneAsks || result == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.last = result
}

// reason returns why goroutines are held back: ErrNotAcquired, the failure of the one that asks,
// or nil if that is not known yet.
func (l *line) reason() error {
	if !l.oneAsks {
		return ErrNotAcquired // only a recent grant closes the line
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.last
}

// finish records the result of a goroutine that has passed; e is nil if it failed.
func (l *line) finish(e *entry) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.asking--
	if e != nil {
		l.holder, l.until = e.hold, e.hold.start.Add(linger(e.hold.cfg.lease))
		l.last = ErrNotAcquired
	}
	if l.oneAsks {
		l.advanceLocked()
		return
	}
	l.admitIfIdleLocked()
}

// releasing begins a head start if one is due and the process wants the lock again.
func (l *line) releasing(hd *hold) {
	l.mu.Lock()
	defer l.mu.Unlock()
	wanted := l.asking > 0 || l.waiting.Len() > 0
	if wanted && time.Since(l.yields) >= linger(hd.cfg.lease) {
		pause := headStart(hd.cfg.lease)
		if l.oneAsks { // other processes poll, so they need the same share of the time after long work
			pause = max(pause, min(time.Since(hd.start)/headStartShare, hd.cfg.pollMax))
		}
		l.yields = time.Now().Add(pause)
	}
}

// headStartLeft is positive during a head start.
func (l *line) headStartLeft() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Until(l.yields)
}

// released records the release of a hold.
func (l *line) released(hd *hold) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.holder == hd {
		l.holder = nil
		if l.asking > 0 {
			select {
			case l.freed <- struct{}{}:
			default:
			}
		}
		l.admitIfIdleLocked()
	}
}

func (l *line) admitIfIdleLocked() {
	if l.waiting.Len() > 0 && l.idleLocked() {
		l.admitLocked(l.waiting.Front())
	}
}
