package memnet

import (
	"io"
	"math"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// instant is a time in nanoseconds since 1970. In a bubble a time.Time has no monotonic
// reading, which makes its arithmetic slow.
type instant = time.Duration

const never instant = math.MaxInt64

func now() instant { return instant(time.Now().UnixNano()) }

// pipe is one direction of a connection. It has one reader and one writer.
type pipe struct {
	latency Latency
	slot    int64         // see End.Slot
	wake    chan struct{} // holds a token when the reader should look again

	mu       sync.Mutex // never held over a wait
	queue    []chunk
	spare    []byte      // the memory of a chunk that has been read
	earliest instant     // arrival of the next chunk
	deadline instant     // of the reader
	timedOut bool        // it has come before the bytes; go-redis reads again after a peek has failed
	fails    instant     // when the writer learns that nobody reads
	reset    instant     // when a reset reaches the reader
	shut     bool        // the writer has closed its end
	aborted  bool        // its end of file is a reset
	gone     bool        // the reader has closed its end
	reader   *End        // set while a read waits
	timer    *time.Timer // wakes the reader
	due      instant     // of timer
}

type chunk struct {
	at    instant
	bytes []byte // nil at the end of file
}

func newPipe(from End) *pipe {
	p := &pipe{latency: from.Send, slot: from.Slot, wake: make(chan struct{}, 1), timer: time.NewTimer(time.Hour)}
	p.deadline, p.fails, p.reset = never, never, never
	p.setTimer(never, 0)
	return p
}

// nudge makes the reader look again.
func (p *pipe) nudge() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// change calls f with the mutex held, and makes a waiting reader look again.
func (p *pipe) change(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if f(); p.reader != nil {
		p.nudge()
	}
}

func (p *pipe) setTimer(due, now instant) {
	if due != never {
		p.timer.Reset(due - now)
	} else if p.due != never {
		p.timer.Stop()
	}
	p.due = due
}

func (p *pipe) write(b []byte) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch now := now(); {
	case p.shut:
		return net.ErrClosed
	case now >= p.fails:
		return syscall.ECONNRESET
	case !p.gone:
		p.push(append(p.spare[:0], b...), now)
		p.spare = nil
	}
	return nil
}

// push queues bytes to arrive after a latency, and after all earlier bytes.
func (p *pipe) push(b []byte, now instant) {
	at := now
	if p.latency != nil {
		at = inSlot(max(now+p.latency(), p.earliest), p.slot)
		p.earliest = at + 1
	}
	p.queue = append(p.queue, chunk{at, b})
	switch r := p.reader; {
	case r == nil:
	case at <= now, r.Ready != nil && (r.Stopped == nil || r.Stopped()):
		p.nudge() // a stopped reader takes its place in Ready's queue now
	case at < p.due:
		p.setTimer(at, now) // cheaper than waking the reader only to set its timer
	}
}

// read waits for bytes. A stopped process reads nothing.
func (p *pipe) read(b []byte, end *End) (int, error) {
	for fired := false; ; {
		if end.Ready != nil && (end.Stopped == nil || end.Stopped()) {
			end.Ready()
			if end.Expired != nil && p.overslept() && end.Expired() {
				p.change(func() { p.timedOut = true })
			}
		}
		if n, err := p.take(b, end, fired); n > 0 || err != nil {
			return n, err
		}
		select {
		case <-p.wake:
			fired = false
		case <-p.timer.C:
			fired = true
		}
	}
}

// overslept reports whether bytes have arrived and the deadline has passed too.
func (p *pipe) overslept() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.queue) > 0 && max(p.deadline, p.queue[0].at) <= now()
}

// take returns the bytes that have arrived, even after the deadline. If the reader must wait,
// take sets the timer.
func (p *pipe) take(b []byte, end *End, fired bool) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now, head := now(), chunk{at: never}
	if len(p.queue) > 0 {
		head = p.queue[0]
	}
	if p.reader = nil; fired {
		p.due = never // saves a call of Stop
	}
	switch arrived := head.at <= now; {
	case p.gone:
		return 0, net.ErrClosed
	case p.timedOut:
		return 0, os.ErrDeadlineExceeded
	case arrived && head.bytes != nil && head.at < p.reset:
		n := copy(b, head.bytes)
		if n < len(head.bytes) {
			p.queue[0].bytes = head.bytes[n:]
		} else if p.spare = head.bytes; len(p.queue) == 1 {
			p.queue = p.queue[:0] // keeps the capacity
		} else {
			p.queue = p.queue[1:]
		}
		return n, nil
	case p.reset <= now, arrived && (p.reset != never || p.aborted):
		return 0, syscall.ECONNRESET
	case arrived:
		return 0, io.EOF
	case p.deadline <= now:
		return 0, os.ErrDeadlineExceeded
	}
	p.reader = end
	p.setTimer(min(head.at, p.reset, p.deadline), now)
	return 0, nil
}

func (p *pipe) isShut() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.shut
}

// shutdown sends an end of file after the bytes in flight, and returns its arrival time.
func (p *pipe) shutdown() instant {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.shut && !p.gone {
		p.push(nil, now())
	}
	p.shut = true
	if n := len(p.queue); n > 0 {
		return max(p.queue[n-1].at, now())
	}
	return now()
}
