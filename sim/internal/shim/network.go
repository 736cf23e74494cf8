package shim

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"sync"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// firstPort is the port of the first server. Any host will do, so a lock that connects
// to localhost at Redis's default port reaches the simulated Redis too.
const firstPort = 6379

// portOf returns the port at which the process reaches the server of a client.
func (p *process) portOf(rdb *redis.Client) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.IndexFunc(p.servers, func(d dialer) bool { return d.key == rdb })
	if i < 0 {
		i, p.servers = len(p.servers), append(p.servers, dialer{rdb, rdb.Options().Dialer})
	}
	return firstPort + i
}

// conn is a connection of the process. It may be closed before it is established.
type conn struct {
	cancel context.CancelFunc

	mu     sync.Mutex
	conn   net.Conn // nil until it is established
	closed bool
}

// establish reports whether the connection is still wanted.
func (c *conn) establish(established net.Conn) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.conn = established
	return !c.closed
}

func (c *conn) established() net.Conn {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.conn
}

func (c *conn) close() {
	c.cancel()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed = true; c.conn != nil {
		_ = c.conn.Close()
	}
}

func (p *process) closeConn(id int) {
	if c := p.conns[id]; c != nil {
		delete(p.conns, id)
		c.close()
	}
}

func (p *process) dial(out wire.Output) {
	p.mu.Lock()
	servers := p.servers
	p.mu.Unlock()
	i, to := out.Port-firstPort, topology.At(out.Port, p.sentinel.Ports)
	if to.Kind != topology.Plain {
		i = 0
	}
	if i < 0 || i >= len(servers) {
		p.justRefused = nil
		p.refuse(out)
		p.queue(input{Input: wire.Input{Do: wire.InEnd, ID: out.ID, Error: "ECONNREFUSED"}, refusal: p.justRefused})
		return
	}
	ctx, cancel := context.WithCancel(topology.WithGroup(p.running, p.sentinel.Group))
	c, as := &conn{cancel: cancel}, p.as(out)
	p.conns[out.ID] = c
	go func() {
		var established net.Conn
		var err error
		as(func() {
			established, err = servers[i].dial(host.WithServerName(ctx, serverName(out.Host)), "tcp", to.String())
		})
		switch {
		case err != nil:
			p.post(wire.Input{Do: wire.InEnd, ID: out.ID, Error: "ECONNREFUSED"})
		case !c.establish(established):
			_ = established.Close()
		default:
			p.post(wire.Input{Do: wire.InOpen, ID: out.ID})
			p.receive(ctx, out.ID, established)
		}
	}()
}

// receive passes on what arrives, until the connection ends.
func (p *process) receive(ctx context.Context, id int, c net.Conn) {
	buffer := make([]byte, 4096)
	for {
		switch n, err := c.Read(buffer); {
		case ctx.Err() != nil:
			return
		case n > 0:
			p.post(wire.Input{Do: wire.InData, ID: id, Bytes: slices.Clone(buffer[:n])})
		case errors.Is(err, io.EOF):
			p.post(wire.Input{Do: wire.InEnd, ID: id})
			return
		case err != nil:
			p.post(wire.Input{Do: wire.InEnd, ID: id, Error: "ECONNRESET"})
			return
		}
	}
}

func (p *process) write(out wire.Output) {
	c := p.conns[out.ID]
	if c == nil || c.established() == nil {
		return
	}
	p.as(out)(func() {
		if _, err := c.established().Write(out.Bytes); err != nil {
			p.post(wire.Input{Do: wire.InEnd, ID: out.ID, Error: "ECONNRESET"})
		}
	})
}
