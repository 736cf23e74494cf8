package proxy

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/dialect"
)

// faults holds the faults that wait for one client's messages.
type faults struct {
	mu       sync.Mutex
	awaits   map[bool][]*tampering // for the next commands (false) and the next replies (true)
	listens  []*tampering          // for the next published messages
	refusals []*refusal
	held     []chan struct{} // each is closed when its hold ends
}

// tampering is a fault that waits for one message.
type tampering struct {
	chaos.Message
	fired func(proof string)
}

// refusal is an error that answers commands: the proxy's, or the server's own.
type refusal struct {
	chaos.Refusal
	fired  func(proof string)
	server bool
}

// Tamper applies m to the client's next message on any connection, and then calls fired. During
// [Options.Command] it hits that command or its reply. During [Options.Published] it hits
// that message. It cannot leave a connection half open, or fail a call inside a script.
func (t *Proxy) Tamper(m chaos.Message, fired func(proof string)) {
	t.faults.mu.Lock()
	defer t.faults.mu.Unlock()
	if m.Published {
		t.faults.listens = append(t.faults.listens, &tampering{m, fired})
		return
	}
	t.faults.awaits[m.Reply] = append(t.faults.awaits[m.Reply], &tampering{m, fired})
}

// Refuse answers commands in the server's place until end is called. fired is called for
// each. Where the server itself refuses them, the proxy only looks for its error.
func (t *Proxy) Refuse(r chaos.Refusal, byServer bool, fired func(proof string)) (end func()) {
	f, own := &t.faults, &refusal{r, fired, byServer}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.refusals = append(f.refusals, own)
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.refusals = slices.DeleteFunc(f.refusals, func(o *refusal) bool { return o == own })
	}
}

// Hold lets no command pass until resume is called.
func (t *Proxy) Hold() (resume func()) {
	over := make(chan struct{})
	t.faults.mu.Lock()
	defer t.faults.mu.Unlock()
	t.faults.held = append(t.faults.held, over)
	return sync.OnceFunc(func() { close(over) })
}

// wait waits until all holds have ended, including those that begin meanwhile, or until ctx ends.
func (f *faults) wait(ctx context.Context) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := 0; i < len(f.held); i++ {
		over := f.held[i]
		f.mu.Unlock()
		select {
		case <-over:
		case <-ctx.Done():
		}
		f.mu.Lock()
	}
}

// awaited returns how many faults wait for a command, and how many for a reply.
func (f *faults) awaited() (commands, replies int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.awaits[false]), len(f.awaits[true])
}

// take removes and returns the waiting fault with the given index, or nil.
func (f *faults) take(reply bool, after int) *tampering {
	f.mu.Lock()
	defer f.mu.Unlock()
	all := f.awaits[reply]
	if len(all) <= after {
		return nil
	}
	t := all[after]
	f.awaits[reply] = slices.Delete(all, after, after+1)
	return t
}

// next takes the oldest waiting fault, unless the command only sets up the connection.
func (f *faults) next(name string, reply bool) *tampering {
	if chaos.Greets(name) {
		return nil
	}
	return f.take(reply, 0)
}

// refuse returns the refusal that hits a command at the proxy, or nil, and its error. own is the
// command's own fault, or nil.
func (f *faults) refuse(q dialect.Request, own *tampering) (*refusal, string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	all := f.refusals
	if own != nil && own.Do == chaos.Error {
		all = append(slices.Clip(all), &refusal{Refusal: chaos.Refusal{Error: own.Error}, fired: own.fired})
	}
	for _, r := range all {
		if text := dialect.Default.Refuse(dialect.Refusal(r.Refusal), q); text != "" && !r.server {
			return r, text
		}
	}
	return nil, ""
}

// request describes a command for refuse. An EXEC stands for the commands since MULTI.
func (c *conn) request(name string, args []string) dialect.Request {
	q := dialect.Default.Request(name, args)
	q.InMulti = c.tx.open && name != "multi"
	switch name {
	case "multi":
		c.queued = q
	case "exec":
		q.Include(c.queued)
	default:
		c.queued.Include(q)
	}
	return q
}

// refused returns the refusal that explains an error of the server, or nil.
func (f *faults) refused(reply []byte) *refusal {
	if reply[0] != '-' {
		return nil
	}
	word, _, _ := strings.Cut(strings.TrimPrefix(string(reply[1:]), dialect.Aborted), " ")
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, r := range f.refusals {
		if r.server && r.Error == word {
			return r
		}
	}
	return nil
}

// tamperCommand applies a fault to a command that has begun, and reports whether to send it.
func (c *conn) tamperCommand(t *tampering, f *inflight) bool {
	// Send the earlier commands first. The next command reports any error.
	_ = c.toServer.Flush()
	what := fmt.Sprintf("%s on connection %s ", f.name, c.name)
	switch t.Do {
	case chaos.Delay:
		c.cancel(f)
		t.fired(fmt.Sprintf("%sdelayed by %v", what, t.Length()))
		t.Wait(c.path.ctx.Done())
		return c.begin(f)
	case chaos.Duplicate:
		first := &inflight{name: f.name, alone: f.alone, done: f.done, dropped: true}
		t.fired(what + "sent twice, the first reply dropped")
		return c.apply(first, c.fromClient.Raw()) && c.begin(f)
	case chaos.Drop:
		c.cancel(f)
		t.fired(what + "dropped, with all that follows")
		_, _ = io.Copy(io.Discard, c.fromClient.Rest()) // until the client gives up
		return false
	case chaos.Reset:
		c.cancel(f)
		t.fired(what + "dropped, connection reset")
		c.reset()
		return false
	}
	return true
}

// tamperReply applies the faults to a reply, and returns the bytes for the client.
func (c *conn) tamperReply(f *inflight, reply []byte) []byte {
	if f.dropped || c.mute {
		return nil
	}
	if f.refused != "" {
		reply = []byte("-" + f.refused + "\r\n")
	}
	if r := c.path.faults.refused(reply); r != nil {
		r.fired(fmt.Sprintf("%s on connection %s answered %.80q", f.name, c.name, reply))
	}
	t := f.fate
	if t == nil {
		t = c.path.faults.next(f.name, true)
	}
	if t == nil {
		return reply
	}
	what := fmt.Sprintf("reply of %d bytes to %s on connection %s ", len(reply), f.name, c.name)
	if t.Do != chaos.Error {
		return c.spoil(t, what, reply)
	}
	if failure := t.Replace(f.name, reply); failure != nil {
		t.fired(what + "replaced by a proxy's error")
		return failure
	}
	return reply
}

// tamperPublished reports a published message, applies any fault to it, and returns the bytes for
// the client.
func (c *conn) tamperPublished(message []byte) []byte {
	if report := c.path.o.Published; report != nil {
		report(c.path.client)
	}
	f := &c.path.faults
	f.mu.Lock()
	if len(f.listens) == 0 {
		f.mu.Unlock()
		return message
	}
	t := f.listens[0]
	f.listens = f.listens[1:]
	f.mu.Unlock()
	return c.spoil(t, "published message on connection "+c.name+" ", message)
}

// spoil delays or loses a message for the client, and returns the bytes to send.
func (c *conn) spoil(t *tampering, what string, reply []byte) []byte {
	c.flush() // deliver the earlier replies first
	switch t.Do {
	case chaos.Delay:
		t.fired(fmt.Sprintf("%sdelayed by %v", what, t.Length()))
		t.Wait(c.path.ctx.Done())
		return reply
	case chaos.Drop:
		if t.Published { // the connection stays in step without it
			t.fired(what + "dropped")
			break
		}
		t.fired(what + "dropped, with all that follow")
		c.mute = true
	case chaos.Reset:
		t.fired(what + "dropped, connection reset")
		c.reset()
	}
	return nil
}
