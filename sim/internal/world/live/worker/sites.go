package worker

import (
	"bytes"
	"context"
	"net"
	"sync/atomic"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/redis/proxy"
)

// The worker of a test tells simrun from which line of the lock each command comes.

// announceSites makes a client's connections announce the site of each command to the proxy.
func announceSites(o *redis.Options) {
	dial := redis.NewDialer(o)
	o.Dialer = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if tcp, ok := conn.(*net.TCPConn); ok && address == o.Addr { // any other address has no proxy
			return &announcer{TCPConn: tcp}, nil
		}
		return conn, err
	}
}

// announcer embeds the TCP connection, because go-redis checks an idle one through its descriptor.
type announcer struct {
	*net.TCPConn
	midCommand bool // the last write may have ended inside a command
}

func (c *announcer) Write(b []byte) (int, error) {
	const smallestBuffer = 4096 // a client splits a command only when its buffer is full
	var note []byte
	if !c.midCommand {
		note = proxy.Announce(stack.Here(nil).Text())
	}
	c.midCommand = len(b) >= smallestBuffer || !bytes.HasSuffix(b, []byte("\r\n"))
	n, err := c.TCPConn.Write(append(note, b...))
	return max(n-len(note), 0), err
}

// releaseSite is a [redis.Limiter] that notes the first command of a release, which may never be sent.
type releaseSite struct {
	awaited atomic.Bool
	text    atomic.Pointer[string]
}

// during runs a release, and returns its site or "".
func (r *releaseSite) during(release func()) string {
	r.text.Store(new(string))
	r.awaited.Store(true)
	release()
	r.awaited.Store(false)
	return *r.text.Load()
}

func (r *releaseSite) Allow() error {
	if r.awaited.Swap(false) {
		r.text.Store(new(stack.Here(nil).Text()))
	}
	return nil
}

func (*releaseSite) ReportResult(error) {}
