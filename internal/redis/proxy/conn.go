package proxy

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/alicebob/miniredis/v2/proto"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/redis/resp"
)

// conn joins a client's connection to the server. Each direction has one goroutine.
type conn struct {
	path *path
	name string

	client, server net.Conn
	fromClient     *resp.Reader
	fromServer     *resp.Reader
	toClient       *bufio.Writer
	toServer       *bufio.Writer

	pairs      pairing
	ended      chan struct{} // closed once no more replies will arrive
	clientGone atomic.Bool   // the client receives no more

	// Only the goroutine that forwards commands uses these.
	tx      transaction
	site    string          // see [Announce]
	queued  dialect.Request // the commands since MULTI, taken together
	overdue *inflight       // has given up the serializer without a reply; or nil

	mute bool // drop all replies; only the goroutine that forwards replies uses it
}

func newConn(p *path, name string, client, server net.Conn) *conn {
	return &conn{
		path: p, name: name, client: client, server: server,
		fromClient: newReader(client), toClient: bufio.NewWriterSize(client, readSize),
		fromServer: newReader(server), toServer: bufio.NewWriterSize(server, readSize),
		ended: make(chan struct{}),
	}
}

// run moves bytes until both sides have ended.
func (c *conn) run() {
	var up sync.WaitGroup
	up.Go(func() {
		c.commands()
		closeWrite(c.server)
	})
	c.replies()
	for _, f := range c.pairs.end() {
		c.settle(f, false)
	}
	close(c.ended)
	c.close()
	up.Wait()
}

func (c *conn) close() {
	// An error means that the other side has closed already.
	_ = c.client.Close()
	_ = c.server.Close()
}

// reset cuts the client off. Commands in flight still reach the server.
func (c *conn) reset() bool {
	if c.clientGone.Swap(true) {
		return false
	}
	abort(c.client)
	return true
}

// commands forwards the client's commands until the connection ends.
func (c *conn) commands() {
	for {
		args, err := c.fromClient.Command()
		if err != nil {
			if !c.clientGone.Load() {
				c.path.hangUps.Add(1)
			}
			isUnreadable := errors.Is(err, resp.ErrMalformed) || errors.Is(err, resp.ErrLarge)
			if isUnreadable { // before the server can reply
				c.giveUp(fmt.Errorf("command: %w", err))
			}
			c.send(c.fromClient.Raw())
			_ = c.toServer.Flush() // the other direction sees the end
			if isUnreadable {
				c.passUnseen()
			}
			return
		}
		if !c.pass(args) || !c.fromClient.HasBuffered() && c.toServer.Flush() != nil {
			return
		}
	}
}

// passUnseen forwards the rest of the client's bytes without parsing them.
func (c *conn) passUnseen() {
	if c.toServer.Flush() == nil {
		_, _ = io.Copy(c.server, c.fromClient.Rest()) // the other direction sees an error too
	}
}

// giveUp reports why commands and replies can no longer be paired.
func (c *conn) giveUp(why error) {
	c.path.strange(fmt.Errorf("%s: %w: %w", c.name, why, ErrUnseen))
	c.pairs.giveUp()
}

// send buffers bytes for the server. An error shows at the next flush.
func (c *conn) send(b []byte) { _, _ = c.toServer.Write(b) }

// pass sends one command on. It returns false at the end of the connection.
func (c *conn) pass(args []string) bool {
	if len(args) == 0 {
		c.send(c.fromClient.Raw())
		return true
	}
	if len(args) == 2 && args[0] == siteCommand {
		c.site = args[1]
		return true
	}
	c.path.faults.wait(c.path.ctx)
	name := strings.ToLower(args[0])
	keys := c.path.o.Keys
	f := &inflight{name: name, alone: len(keys) > 0 && c.tx.applies(name, args, keys) && !c.pairs.inMessages()}
	if !c.begin(f) {
		return false
	}
	commands, replies := c.path.faults.awaited()
	c.path.o.Command(c.path.client, name, args[1:], c.site)
	f.fate = c.path.faults.take(true, replies)
	t := c.path.faults.take(false, commands)
	if t == nil {
		t = c.path.faults.next(name, false)
	}
	if t != nil && !c.tamperCommand(t, f) {
		return false
	}
	raw := c.fromClient.Raw()
	if r, text := c.path.faults.refuse(c.request(name, args[1:]), t); r != nil {
		f.refused, raw = text, []byte(proto.Strings(r.Instead(name)))
		r.fired(fmt.Sprintf("%s on connection %s answered with %s", name, c.name, r.Error))
	}
	if !c.apply(f, raw) {
		return false
	}
	if endsPairing(name, args) {
		c.giveUp(fmt.Errorf("after %s", name))
		c.passUnseen()
		return false
	}
	return true
}

// replies forwards the server's replies until the connection ends.
func (c *conn) replies() {
	err := c.fromServer.Reply()
	for ; err == nil; err = c.fromServer.Reply() {
		b := c.fromServer.Raw()
		if f, err := c.pairs.reply(b); err != nil {
			c.path.strange(fmt.Errorf("%s: %w: %.40q", c.name, err, b))
		} else if f != nil {
			c.settle(f, true)
			b = c.tamperReply(f, b)
			if report := c.path.o.Reply; report != nil {
				report(c.path.client, f.name, b)
			}
		} else if !c.mute && publication.Match(b) {
			b = c.tamperPublished(b)
		}
		if !c.mute {
			c.deliver(b)
		}
		if !c.fromServer.HasBuffered() {
			c.flush()
		}
	}
	unparsed := errors.Is(err, resp.ErrMalformed) || errors.Is(err, resp.ErrLarge)
	if unparsed {
		c.giveUp(fmt.Errorf("reply: %w", err))
	}
	c.deliver(c.fromServer.Raw())
	c.flush()
	if unparsed {
		_, _ = io.Copy(c.client, c.fromServer.Rest()) // an error is the end of the connection
	} else if errors.Is(err, syscall.ECONNRESET) {
		c.reset()
	}
}

// deliver buffers bytes for the client. If the client is gone, the connection stays open so that
// the server still applies the client's last commands.
func (c *conn) deliver(b []byte) {
	if c.clientGone.Load() {
		return
	}
	if _, err := c.toClient.Write(b); err != nil {
		c.clientGone.Store(true)
	}
}

func (c *conn) flush() {
	if !c.clientGone.Load() && c.toClient.Flush() != nil {
		c.clientGone.Store(true)
	}
}

// abort closes a connection with a TCP reset.
func abort(c net.Conn) {
	if tcp, ok := c.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0) // fails only if it is closed already
	}
	_ = c.Close()
}

// closeWrite tells the other side that no more will come.
func closeWrite(c net.Conn) {
	if half, ok := c.(interface{ CloseWrite() error }); ok {
		_ = half.CloseWrite() // fails only if it is closed already
		return
	}
	_ = c.Close()
}

// begin takes the serializer if the command needs it. It returns false if the connection ends.
func (c *conn) begin(f *inflight) bool {
	if !f.alone {
		return true
	}
	if c.toServer.Flush() != nil {
		return false
	}
	if c.overdue != nil { // the server would not answer another command first
		within(replyTimeout, c.overdue.done)
		c.overdue = nil
	}
	if !c.path.o.Serial.lockUnless(c.ended) {
		return false
	}
	f.done = make(chan struct{})
	c.path.o.Before(c.path.client, f.name)
	return true
}

// cancel ends a command that has begun and was not sent.
func (c *conn) cancel(f *inflight) {
	if f.alone {
		c.after(f)
	}
}

// apply sends a command that has begun, and waits for the reply if the command holds the serializer.
func (c *conn) apply(f *inflight, raw []byte) bool {
	if !c.pairs.sent(f) {
		c.settle(f, false)
		return false
	}
	c.send(raw)
	if f.alone {
		// If this fails, the other direction ends too, and settles the command.
		_ = c.toServer.Flush()
		c.await(f)
	}
	return true
}

// await waits until a command is settled, or settles it as overdue.
func (c *conn) await(f *inflight) {
	wait, blocks := replyTimeout, history.Blocks(f.name)
	if blocks {
		wait = blockingTimeout
	}
	if within(wait, f.done) {
		return
	}
	if f.claimed.Swap(true) {
		<-f.done
		return
	}
	if !blocks {
		c.path.strange(fmt.Errorf("%s: %s: %w (%v)", c.name, f.name, ErrNoReply, wait))
	}
	c.after(f)
	c.overdue = f
}

// within reports whether done is closed within d.
func within(d time.Duration, done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	case <-time.After(d):
		return false
	}
}

// settle ends a command: its reply has arrived, or never will.
func (c *conn) settle(f *inflight, answered bool) {
	if f.done == nil {
		return
	}
	defer close(f.done)
	if !f.claimed.Swap(true) || answered && c.path.o.Serial.lockUnless(c.path.ctx.Done()) {
		c.after(f)
	}
}

// after reports what a command may have done, and lets the next one pass.
func (c *conn) after(f *inflight) {
	c.path.o.After(c.path.client, f.name)
	c.path.o.Serial.Unlock()
}
