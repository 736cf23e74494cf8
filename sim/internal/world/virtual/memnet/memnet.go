// Package memnet is an in-memory network for a synctest bubble: byte streams with a latency
// for each message.
//
// It behaves like TCP as a program sees it: deadlines work, and bytes in flight arrive before
// an end of file or a reset. No two messages arrive in the same nanosecond, because no seed
// decides the order of events within an instant.
package memnet

import (
	"net"
	"sync/atomic"
	"time"
)

// Latency draws the latency of a direction's next message. Nil means no latency.
type Latency func() time.Duration

// Slots is the number of slots. Slot n has every nanosecond that is n modulo Slots, and a
// direction's messages arrive only in its slot.
const Slots = 4096

// Moving, added to a slot, changes the modulus to a prime. Round times such as 40 s are
// multiples of Slots, so a timer that a message started could fire together with a later
// message. Either all slots of a network are moving, or none.
const Moving = 1 << 20

// inSlot returns the slot's first instant from t on.
func inSlot(t instant, slot int64) instant {
	every := instant(Slots)
	if slot >= Moving {
		every = 4099
	}
	return t + (instant(slot%Slots)-t%every+every)%every
}

// Stretch lengthens a wait so that it ends in the slot.
func Stretch(d time.Duration, slot int64) time.Duration {
	from := now()
	return inSlot(from+d, slot) - from
}

// Sleep sleeps for at least d, and wakes in the slot.
func Sleep(d time.Duration, slot int64) { time.Sleep(Stretch(d, slot)) }

// End configures one end of a connection. All fields are optional.
type End struct {
	Send Latency // of this end's messages
	Slot int64   // of this end's messages, if Send is set

	// Ready blocks reads and writes while the process is stopped.
	Ready func()
	// Stopped reports whether Ready would block.
	Stopped func() bool
	// Expired decides for a resumed reader that finds both bytes and a passed deadline.
	// True means os.ErrDeadlineExceeded.
	Expired func() bool
	// OnWrite replaces the bytes of each Write, or makes the Write fail.
	OnWrite func(b []byte) ([]byte, error)
	// OnRead gets the number of bytes of each Read that returns some.
	OnRead func(n int)
	// OnError gets the error of each Read or Write that fails, and net.ErrClosed for a Close.
	OnError func(error)
}

// Conn is one end of an in-memory connection.
type Conn struct {
	end     End
	in, out *pipe
	written atomic.Int64
}

// Pipe makes a connection and returns its two ends.
func Pipe(a, b End) (*Conn, *Conn) {
	ab, ba := newPipe(a), newPipe(b)
	return &Conn{end: a, in: ba, out: ab}, &Conn{end: b, in: ab, out: ba}
}

// Read waits for bytes, an end of file, a reset, or the read deadline.
func (c *Conn) Read(b []byte) (int, error) {
	n, err := c.in.read(b, &c.end)
	if n > 0 && c.end.OnRead != nil {
		c.end.OnRead(n)
	}
	c.report(err)
	return n, err
}

func (c *Conn) report(err error) {
	if err != nil && c.end.OnError != nil {
		c.end.OnError(err)
	}
}

// Write sends bytes. It never waits for the peer.
func (c *Conn) Write(b []byte) (n int, err error) {
	if c.end.Ready != nil {
		c.end.Ready()
	}
	sent := b
	if c.end.OnWrite != nil {
		sent, err = c.end.OnWrite(b)
	}
	if err == nil && len(sent) > 0 {
		err = c.Push(sent)
	}
	if err != nil {
		c.report(err)
		return 0, err
	}
	return len(b), nil
}

// Push sends bytes without calling OnWrite.
func (c *Conn) Push(b []byte) error {
	c.written.Add(int64(len(b)))
	return c.out.write(b)
}

// Written returns how many bytes this end has sent.
func (c *Conn) Written() int64 { return c.written.Load() }

// Delay holds back this end's next messages until d has passed. The end must have a latency.
func (c *Conn) Delay(d time.Duration) {
	c.out.mu.Lock()
	defer c.out.mu.Unlock()
	c.out.earliest = max(c.out.earliest, now()+min(d, never/2))
}

// EndDelay delivers the held messages now, in order.
func (c *Conn) EndDelay() {
	p := c.out
	p.change(func() {
		p.earliest = now() + 1
		for i := range p.queue {
			if held := &p.queue[i]; held.at > now() {
				held.at = inSlot(p.earliest, p.slot)
				p.earliest = held.at + 1
			}
		}
	})
}

// Close sends an end of file after the bytes in flight. In a stopped process it takes effect
// later but returns at once: the caller may hold a mutex, and waiting for one stops virtual time.
func (c *Conn) Close() error {
	c.report(net.ErrClosed)
	if c.end.Stopped == nil || c.out.isShut() || !c.end.Stopped() {
		c.Die()
		return nil
	}
	go func() {
		c.end.Ready()
		c.Die()
	}()
	return nil
}

// Die closes this end at once, as the kernel does for a dead process.
func (c *Conn) Die() { c.hangUp() }

// Abort closes this end at once. Its peer reads the bytes in flight, and then ECONNRESET instead of an end of file.
func (c *Conn) Abort() {
	c.out.mu.Lock()
	c.out.aborted = !c.out.shut || c.out.aborted
	c.out.mu.Unlock()
	c.hangUp()
}

// hangUp closes this end, and returns the time at which the peer learns of it. Until then the
// peer's writes succeed and are lost.
func (c *Conn) hangUp() instant {
	arrives := c.out.shutdown()
	c.in.change(func() { c.in.gone, c.in.queue, c.in.fails = true, nil, min(c.in.fails, arrives) })
	return arrives
}

// Reset closes this end and sends a reset to remote, which is its peer or an end behind
// a relay. Remote reads the bytes in flight, and then ECONNRESET. Bytes that a relay still
// holds by then are lost. Reset reports whether the connection was open.
func (c *Conn) Reset(remote *Conn) bool {
	open := c.Open() && remote.Open()
	arrives := c.hangUp()
	remote.in.change(func() {
		if remote.in.reset == never {
			remote.in.reset = arrives
		}
	})
	remote.out.mu.Lock()
	defer remote.out.mu.Unlock()
	remote.out.fails = min(remote.out.fails, arrives)
	return open
}

// Open reports whether neither end has been closed.
func (c *Conn) Open() bool { return !c.in.isShut() && !c.out.isShut() }

// LocalAddr is the same for every connection.
func (c *Conn) LocalAddr() net.Addr { return &net.UnixAddr{Name: "memory", Net: "memory"} }

// RemoteAddr is the same for every connection.
func (c *Conn) RemoteAddr() net.Addr { return c.LocalAddr() }

// SetDeadline sets the read deadline; a write never waits.
func (c *Conn) SetDeadline(t time.Time) error { return c.SetReadDeadline(t) }

// SetReadDeadline sets when a waiting Read gives up with os.ErrDeadlineExceeded.
func (c *Conn) SetReadDeadline(t time.Time) error {
	deadline := never
	if !t.IsZero() {
		deadline = t.Sub(time.Unix(0, 0)) // unlike UnixNano, Sub cannot overflow
	}
	c.in.change(func() { c.in.deadline, c.in.timedOut = deadline, false })
	return nil
}

// SetWriteDeadline does nothing: a write never waits.
func (c *Conn) SetWriteDeadline(time.Time) error { return nil }
