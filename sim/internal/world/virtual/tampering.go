package virtual

import (
	"fmt"
	"syscall"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/redis/miniserver"
	"github.com/lockchaos/simrun/sim/internal/world/virtual/memnet"
)

// tampering is what a fault does to one message.
type tampering struct {
	chaos.Message
	fired func(proof string)
}

// flow is a client's commands, or the replies to them.
type flow struct {
	client string
	reply  bool
}

// tamper applies a fault to the client's next message on any connection. If a command's event
// triggered the fault, it hits that command or its reply.
func (s *redisServer) tamper(client string, m chaos.Message, fired func(proof string)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tampered.Store(true)
	t := &tampering{m, fired}
	if c := s.sender.Load(); c != nil && c.client == client {
		c.fates[m.Reply] = t
		return
	}
	to := flow{client, m.Reply}
	s.awaits[to] = append(s.awaits[to], t)
}

// fate takes the fault that awaits the connection's current message, or returns nil.
func (c *conn) fate(reply bool) *tampering {
	if !c.srv.tampered.Load() {
		return nil
	}
	c.srv.mu.Lock()
	defer c.srv.mu.Unlock()
	if t := c.fates[reply]; t != nil {
		delete(c.fates, reply)
		return t
	}
	of := flow{c.client, reply}
	all := c.srv.awaits[of]
	if c.greets || len(all) == 0 {
		return nil
	}
	c.srv.awaits[of] = all[1:]
	return all[0]
}

// arrives applies any fault to a command, and reports whether the server gets the command.
func (c *conn) arrives(to *miniserver.Client, name string, args []string) bool {
	t := c.fate(false)
	if t == nil {
		return true
	}
	what := fmt.Sprintf("%s on connection %s ", name, c.id)
	switch t.Do {
	case chaos.Delay:
		t.fired(fmt.Sprintf("%sdelayed by %v before it is applied", what, t.Length()))
		t.Wait(nil)
		memnet.Sleep(0, c.slot)
		if c.isCut() {
			return false
		}
		c.expire(name, args)
	case chaos.Duplicate:
		t.fired(what + "applied twice, the first reply dropped")
		was := c.mute
		c.mute = true
		to.Do(name, args)
		c.mute = was
		c.expire(name, args)
	case chaos.Drop:
		t.fired(what + "dropped before it is applied, with all that follows")
		c.hangUp()
		return false
	case chaos.Reset:
		t.fired(what + "dropped before it is applied, connection reset")
		c.reset()
		return false
	}
	return true
}

// leaves applies any fault to a reply, and returns the bytes to send.
func (c *conn) leaves(b []byte) ([]byte, error) {
	if c.mute {
		return nil, nil
	}
	t := c.fate(true)
	if t == nil {
		return b, nil
	}
	what := fmt.Sprintf("reply of %d bytes on connection %s ", len(b), c.id)
	switch t.Do {
	case chaos.Delay:
		t.fired(fmt.Sprintf("%sdelayed by %v", what, t.Length()))
		c.far.Delay(t.By)
		if t.Until != nil {
			go func() {
				if t.Wait(nil) {
					c.far.EndDelay()
				}
			}()
		}
	case chaos.Drop:
		t.fired(what + "dropped, with all that follow")
		c.mute = true
		return nil, nil
	case chaos.Reset:
		t.fired(what + "dropped, connection reset")
		c.reset()
		return nil, syscall.ECONNRESET
	}
	return b, nil
}
