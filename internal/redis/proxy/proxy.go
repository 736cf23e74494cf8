// Package proxy is a proxy between one client and its Redis server that sees every command and reply.
// Commands that can touch a watched key pass one at a time, so the caller can read the key before
// and after each. Faults can lose, delay, repeat or refuse a message.
//
// A proxy adds less than 0.3 ms. It does not support TLS, and inline commands pass unseen.
package proxy

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Proxy is one client's path to the server.
type Proxy struct {
	path
	upstream func() string
	l        net.Listener
	stop     context.CancelFunc
	all      sync.WaitGroup
	accepted atomic.Int64

	mu     sync.Mutex
	conns  map[*conn]bool
	serial int
}

// New opens a proxy on a free port of the loopback interface. It asks upstream for
// the server's address, host:port, before each connection: a failover may have
// moved it.
func New(client string, upstream func() string, o Options) (*Proxy, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("proxy of client %s: %w", client, err)
	}
	t := newProxy(client, upstream, o)
	t.l = l
	t.all.Go(t.accept)
	return t, nil
}

func newProxy(client string, upstream func() string, o Options) *Proxy {
	t := &Proxy{path: path{client: client, o: o}, upstream: upstream, conns: map[*conn]bool{}}
	t.faults.awaits = map[bool][]*tampering{}
	t.ctx, t.stop = context.WithCancel(context.Background())
	return t
}

// Addr is where the client connects to, host:port.
func (t *Proxy) Addr() string { return t.l.Addr().String() }

// Close ends the proxy, its connections, and everything it runs. A command in flight
// gets its After first.
func (t *Proxy) Close() error {
	t.stop()
	err := t.l.Close()
	t.all.Wait()
	if err != nil && !errors.Is(err, net.ErrClosed) {
		return fmt.Errorf("close proxy of client %s: %w", t.client, err)
	}
	return nil
}

// Reset cuts all connections of the client with a TCP reset and returns how many.
// What the client had sent still reaches the server.
func (t *Proxy) Reset() int {
	n := 0
	for _, c := range t.open() {
		if c.reset() {
			n++
		}
	}
	return n
}

// Addrs are the addresses from which the client's connections reach the server.
func (t *Proxy) Addrs() (all []string) {
	for _, c := range t.open() {
		all = append(all, c.server.LocalAddr().String())
	}
	return all
}

// HangUp closes the client's connections at the server's end, and returns how many.
func (t *Proxy) HangUp() int {
	all := t.open()
	for _, c := range all {
		_ = c.server.Close() // fails only if it is closed already
	}
	return len(all)
}

// HangUps counts the connections that have ended at the client's side. It leaves out the proxy's own resets.
func (t *Proxy) HangUps() int { return int(t.hangUps.Load()) }

// Accepted counts the connections that have reached the proxy.
func (t *Proxy) Accepted() int { return int(t.accepted.Load()) }

// open returns the open connections.
func (t *Proxy) open() []*conn {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Collect(maps.Keys(t.conns))
}

// accept accepts connections until the proxy is closed.
func (t *Proxy) accept() {
	for {
		client, err := t.l.Accept()
		switch {
		case err == nil:
			t.accepted.Add(1)
			t.all.Go(func() { t.connect(client) })
		case errors.Is(err, net.ErrClosed):
			return
		default: // out of file descriptors: some may be closed soon
			t.strange(fmt.Errorf("accept: %w", err))
			within(10*time.Millisecond, t.ctx.Done())
		}
	}
}

// connect connects the client to the server until one of them ends it.
func (t *Proxy) connect(client net.Conn) {
	d := net.Dialer{Timeout: replyTimeout}
	server, err := d.DialContext(t.ctx, "tcp", t.upstream())
	if err != nil {
		if t.ctx.Err() == nil {
			t.strange(fmt.Errorf("%w: %w", ErrUpstream, err))
		}
		abort(client)
		return
	}
	t.serve(client, server)
}

// serve runs a connection until it ends.
func (t *Proxy) serve(client, server net.Conn) {
	t.mu.Lock()
	t.serial++
	c := newConn(&t.path, fmt.Sprint(t.client, "#", t.serial), client, server)
	t.conns[c] = true
	t.mu.Unlock()
	defer context.AfterFunc(t.ctx, c.close)()
	c.run()
	t.mu.Lock()
	delete(t.conns, c)
	t.mu.Unlock()
}
