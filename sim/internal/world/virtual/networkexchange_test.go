package virtual

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"syscall"
	"time"

	"github.com/Shopify/toxiproxy/v2"
	"github.com/rs/zerolog"
	"github.com/rs/zerolog/log"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/virtual/memnet"
)

// The bandwidth toxic writes to the global logger.
func init() { log.Logger = zerolog.Nop() }

// exchange runs a script on one network, and notes what arrives.
type exchange struct {
	chaos.World // only AddToxic is called
	addToxic    func(chaos.Toxic) (remove func(), err error)
	dial        func() (client, server net.Conn, err error)
	fault       networkFault
	partition   chaos.Args // of the one beside it

	end, heal func()      // nil unless the fault, or the partition beside it, is active
	ends      []*endpoint // the client's and the server's of each connection
}

func (x *exchange) AddToxic(_ string, t chaos.Toxic) (func(), string, error) {
	remove, err := x.addToxic(t)
	return remove, "added", err
}

// do takes one step. ">text" and "<text" send text on the latest connection, from the client and from the server.
func (x *exchange) do(step string) (err error) {
	last := len(x.ends) - 2
	switch step {
	case "dial":
		var client, server net.Conn
		if client, server, err = x.dial(); err == nil {
			x.ends = append(x.ends, newEndpoint("client", client), newEndpoint("server", server))
		}
	case "begin":
		x.end, err = x.inject(x.fault)
	case "end":
		x.end()
		x.end = nil
	case "cut":
		x.heal, err = x.inject(networkFault{"partition", x.partition})
	case "heal":
		x.heal()
		x.heal = nil
	case "client-closes":
		x.ends[last].close()
	case "server-closes":
		x.ends[last+1].close()
	default:
		x.ends[last+map[byte]int{'>': 0, '<': 1}[step[0]]].send(step[1:])
	}
	return err
}

func (x *exchange) inject(f networkFault) (end func(), err error) {
	spec, _ := chaos.Lookup(f.name)
	fault, err := spec.New(f.args)
	if err != nil {
		return nil, err
	}
	return fault.Inject(x, "A", func(string) {})
}

// stateAfter describes all that has arrived so far.
func (x *exchange) stateAfter(step string) string { return fmt.Sprint(step, ": ", x.ends) }

func (x *exchange) closeAll() {
	for _, e := range x.ends {
		e.close()
	}
}

// endpoint is one end of a connection. It reads all the time.
type endpoint struct {
	name string
	conn net.Conn

	mu     sync.Mutex
	got    []byte
	ending string // empty while it is open
}

func newEndpoint(name string, conn net.Conn) *endpoint {
	e := &endpoint{name: name, conn: conn}
	go func() {
		buf := make([]byte, 64)
		for err := error(nil); err == nil; {
			var n int
			n, err = conn.Read(buf)
			e.mu.Lock()
			e.got, e.ending = append(e.got, buf[:n]...), endingOf(err)
			e.mu.Unlock()
		}
	}()
	return e
}

func endingOf(err error) string {
	const windowsReset = syscall.Errno(10054)
	switch {
	case err == nil:
		return ""
	case errors.Is(err, io.EOF):
		return "end of file"
	case errors.Is(err, syscall.ECONNRESET), errors.Is(err, windowsReset):
		return "reset"
	case errors.Is(err, net.ErrClosed):
		return "closed"
	}
	return err.Error()
}

// send ignores a failure, because the comparison shows what does not arrive.
func (e *endpoint) send(text string) { _, _ = io.WriteString(e.conn, text) }

func (e *endpoint) close() { _ = e.conn.Close() }

func (e *endpoint) String() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return fmt.Sprintf("%s(%s|%s)", e.name, e.got, e.ending)
}

// inVirtualNetwork returns the state after each step. It fails if a toxic still works once all faults have ended.
func inVirtualNetwork(host bubble.Host, x *exchange, steps []string) (states []string, err error) {
	links := &toxicLinks{seed: 1}
	x.addToxic = func(t chaos.Toxic) (func(), error) {
		remove, _, err := links.add(t, 1, nil)
		return remove, err
	}
	x.dial = func() (net.Conn, net.Conn, error) {
		c := &conn{srv: &redisServer{}, id: fmt.Sprint(len(x.ends))}
		latency := func() time.Duration { return time.Millisecond }
		err := links.join(c, memnet.End{Send: latency, Slot: 1}, memnet.End{Send: latency, Slot: 2})
		return c.near, c.far, err
	}
	leak := host.Run(func() {
		for _, step := range steps {
			if err = x.do(step); err != nil {
				break
			}
			time.Sleep(time.Second)
			states = append(states, x.stateAfter(step))
		}
		for _, end := range []func(){x.end, x.heal} {
			if end != nil {
				end()
			}
		}
		x.closeAll()
		time.Sleep(time.Second)
	})
	return states, errors.Join(err, leak)
}

// behindToxiproxy returns the state after each step, up to the first that is not the expected one.
// After a step it waits for that state, and then pauses to see whether more arrives.
func behindToxiproxy(fault networkFault, steps, expected []string, pause time.Duration) (states []string, err error) {
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	defer server.Close()
	api := toxiproxy.NewServer(toxiproxy.NewMetricsContainer(nil), zerolog.Nop())
	proxy := toxiproxy.NewProxy(api, "A", "127.0.0.1:0", server.Addr().String())
	if err := proxy.Start(); err != nil {
		return nil, err
	}
	defer proxy.Stop()
	x := &exchange{fault: fault, addToxic: toxicsOf(proxy)}
	x.dial = func() (client, accepted net.Conn, err error) {
		if client, err = net.Dial("tcp", proxy.Listen); err == nil {
			accepted, err = server.Accept()
		}
		return client, accepted, err
	}
	defer x.closeAll()
	for i, step := range steps {
		if err := x.do(step); err != nil {
			return nil, err
		}
		for end := time.Now().Add(10 * pause); x.stateAfter(step) != expected[i] && time.Now().Before(end); {
			time.Sleep(pause / 5)
		}
		time.Sleep(pause)
		if states = append(states, x.stateAfter(step)); states[i] != expected[i] {
			break
		}
	}
	return states, nil
}

// toxicsOf returns a function that adds a toxic as live mode does, with an idle one after it.
func toxicsOf(proxy *toxiproxy.Proxy) func(chaos.Toxic) (func(), error) {
	serial := 0
	add := func(t chaos.Toxic) (name string, _ error) {
		serial++
		name = fmt.Sprint(t.Type, serial)
		body, err := json.Marshal(map[string]any{"name": name, "type": t.Type, "stream": t.Stream, "toxicity": t.Toxicity, "attributes": t.Attributes})
		if err == nil {
			_, err = proxy.Toxics.AddToxicJson(bytes.NewReader(body))
		}
		return name, err
	}
	return func(t chaos.Toxic) (func(), error) {
		name, err := add(t)
		idle, errOfIdle := add(chaos.Toxic{Type: "latency", Stream: t.Stream})
		return func() {
			_ = proxy.Toxics.RemoveToxic(context.Background(), name)
			_ = proxy.Toxics.RemoveToxic(context.Background(), idle)
		}, errors.Join(err, errOfIdle)
	}
}
