package virtual

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/redis/miniserver"
)

// tracking is a connection's state of client-side caching, which miniredis lacks. After a
// connection has read a key, it gets one message when the key changes. Only the lock's keys
// are tracked, and every script counts as reading them.
type tracking struct {
	noLoop bool            // ignore the client's own changes
	read   map[string]bool // the server's mutex guards it
}

// track answers CLIENT TRACKING ON. It returns false for other CLIENT commands.
func (c *conn) track(to *miniserver.Client, args []string) bool {
	options := strings.Fields(strings.ToUpper(strings.Join(args, " ")))
	if len(options) < 2 || options[0] != "TRACKING" || options[1] != "ON" {
		return false
	}
	for _, o := range options[2:] {
		if o != "OPTOUT" && o != "NOLOOP" {
			c.srv.mini.Lack(fmt.Sprintf("option %.40q of CLIENT TRACKING", o))
			to.Reply("-ERR simrun tracks with OPTOUT and NOLOOP only, not " + o + "\r\n")
			return true
		}
	}
	if !to.Resp3() {
		c.srv.mini.Lack("CLIENT TRACKING in RESP2")
		to.Reply("-ERR simrun tracks for connections that speak RESP3 only: send HELLO 3 first\r\n")
		return true
	}
	c.tracking.Store(&tracking{noLoop: slices.Contains(options, "NOLOOP"), read: map[string]bool{}})
	to.Reply("+OK\r\n")
	return true
}

// reads notes that a command of the connection may have read the keys.
func (c *conn) reads(keys []string) {
	if t := c.tracking.Load(); t != nil {
		c.srv.mu.Lock()
		defer c.srv.mu.Unlock()
		for _, key := range keys {
			t.read[key] = true
		}
	}
}

// invalidate notifies the readers of a key that actor has changed. Expiry has no actor.
func (s *redisServer) invalidate(key, actor string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.open {
		if t := c.tracking.Load(); t != nil && t.read[key] && (actor != c.client || !t.noLoop) {
			t.read[key] = false
			_ = c.far.Push(fmt.Appendf(nil, ">2\r\n$10\r\ninvalidate\r\n*1\r\n$%d\r\n%s\r\n", len(key), key)) // fails only after a close
		}
	}
}
