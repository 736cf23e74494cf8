package virtual

import (
	"fmt"
	"slices"
	"syscall"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/redis/miniserver"
	"github.com/lockchaos/simrun/internal/redis/resp"
	"github.com/lockchaos/simrun/sim/internal/world/virtual/memnet"
)

// tampering is what a fault does to one message.
type tampering struct {
	chaos.Message
	firing int
	fired  func(proof string)
}

// part is a kind of message.
type part int

const (
	requests part = iota
	replies
	published
)

func partOf(m chaos.Message) part {
	switch {
	case m.Published:
		return published
	case m.Reply:
		return replies
	}
	return requests
}

// flow is a client's messages of one kind.
type flow struct {
	client string
	part   part
}

// tamper applies a fault to the lock's next message on any connection. If the event of a command
// or of a published message triggered the fault, it hits that message, or the command's reply.
func (s *redisServer) tamper(client string, t *tampering) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tampered.Store(true)
	c := s.sender.Load()
	if t.Published {
		c = s.receiver.Load()
	}
	if c != nil && c.client == client {
		c.fates[partOf(t.Message)] = t
		return
	}
	to := flow{client, partOf(t.Message)}
	s.awaits[to] = append(s.awaits[to], t)
}

// fate takes the fault that awaits the connection's current message, or returns nil.
func (c *conn) fate(p part) *tampering {
	if !c.srv.tampered.Load() {
		return nil
	}
	c.srv.mu.Lock()
	defer c.srv.mu.Unlock()
	if t := c.fates[p]; t != nil {
		c.fates[p] = nil
		return t
	}
	of := flow{c.client, p}
	all := c.srv.awaits[of]
	if p != published && (c.greets || c.traffic.atServer().IsOfService()) || len(all) == 0 {
		return nil
	}
	c.srv.awaits[of] = all[1:]
	return all[0]
}

// arrives applies any fault to a command, and reports whether the server gets the command.
func (c *conn) arrives(to *miniserver.Client, name string, args []string) bool {
	t := c.fate(requests)
	if t == nil {
		return true
	}
	report := t.fired
	t.fired = func(proof string) {
		defer c.applying()()
		c.srv.recorder.HitRequest(c.current, t.firing)
		report(proof)
	}
	what := fmt.Sprintf("%s on connection %s ", name, c.id)
	switch t.Do {
	case chaos.Delay:
		t.fired(fmt.Sprintf("%sdelayed by %v before it is applied", what, t.Length()))
		remove := c.obstacles.add(t.firing, toServer, c) // later commands wait behind it
		c.srv.noteDelay(t.Message)
		t.Wait(nil)
		memnet.Sleep(0, c.slot)
		remove()
		if c.isCut() {
			return false
		}
		c.srv.serving.Store(c.current)
		c.expire(name, args)
	case chaos.Duplicate:
		t.fired(what + "applied twice, the first reply dropped")
		was := c.mute.Swap(true)
		to.Do(name, args)
		c.mute.Store(was)
		c.expire(name, args)
	case chaos.Drop:
		t.fired(what + "dropped before it is applied, with all that follows")
		c.obstacles.add(t.firing, toServer, c)
		c.hangUp()
		return false
	case chaos.Reset:
		t.fired(what + "dropped before it is applied, connection reset")
		breakConns(t.firing, c)
		c.reset()
		return false
	case chaos.HalfOpen:
		t.fired(what + "dropped before it is applied, connection " + t.Remains())
		breakConns(t.firing, c)
		c.leaveHalfOpen(t.Message)
		return false
	case chaos.Error:
		to.Fail(name, args, t.Error, t.Call, t.fired)
		return false
	}
	return true
}

// leaves applies any fault to a reply, and returns the bytes to send.
func (c *conn) leaves(b []byte) ([]byte, error) {
	if c.mute.Load() {
		return nil, nil
	}
	if t := c.fate(replies); t != nil {
		c.srv.recorder.HitReply(c.current, t.firing)
		return c.spoil(t, fmt.Sprintf("reply of %d bytes on connection %s ", len(b), c.id), b)
	}
	return b, nil
}

// publish records a published message, applies any fault to it, and sends it. Without a fault of its
// own, it counts as the next reply.
func (c *conn) publish(b []byte) {
	if c.mute.Load() {
		return
	}
	// A message has its kind, its pattern or channel, or both, and its text.
	if words := resp.Strings(b); len(words) > 2 && !slices.ContainsFunc(words[1:len(words)-1], c.srv.classifier().IsLockName) {
		_ = c.far.Push(b) // fails only after a close
		return
	}
	c.srv.receiver.Store(c)
	c.srv.emit(history.Event{Kind: history.Published, Client: c.client})
	c.srv.receiver.Store(nil)
	if t := c.fate(published); t != nil {
		b, _ = c.spoil(t, "published message on connection "+c.id+" ", b)
	} else {
		b, _ = c.leaves(b)
	}
	if len(b) > 0 {
		_ = c.far.Push(b) // fails only after a close
	}
}

// spoil applies a fault to a message for the client, and returns the bytes to send.
func (c *conn) spoil(t *tampering, what string, b []byte) ([]byte, error) {
	switch t.Do {
	case chaos.Delay:
		t.fired(fmt.Sprintf("%sdelayed by %v", what, t.Length()))
		c.srv.noteDelay(t.Message)
		c.far.Delay(t.By)
		if t.Until != nil {
			go func() {
				if t.Wait(nil) {
					c.far.EndDelay()
				}
			}()
		}
	case chaos.Drop:
		if t.Published { // the connection stays in step without it
			t.fired(what + "dropped")
			return nil, nil
		}
		t.fired(what + "dropped, with all that follow")
		c.obstacles.add(t.firing, toClient)
		c.mute.Store(true)
		return nil, nil
	case chaos.HalfOpen:
		t.fired(what + "dropped, connection " + t.Remains())
		breakConns(t.firing, c)
		c.leaveHalfOpen(t.Message)
		return nil, nil
	case chaos.Error:
		if name := c.command.Load(); name != nil && t.Replace(*name, b) != nil {
			t.fired(what + "replaced by a proxy's error")
			return t.Replace(*name, b), nil
		}
	case chaos.Reset:
		t.fired(what + "dropped, connection reset")
		breakConns(t.firing, c)
		c.reset()
		return nil, syscall.ECONNRESET
	}
	return b, nil
}
