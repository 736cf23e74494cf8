package redisserver

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/rpc"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/redis/miniserver"
)

// HostVerb is the hidden argument that makes this program serve a miniredis.
const HostVerb = "__simrun-redis"

// IsHost reports whether the program's arguments ask for [RunHost].
func IsHost(args []string) bool { return len(args) == 1 && args[0] == HostVerb }

// RunHost serves a miniredis until the standard input ends, and exits.
func RunHost() {
	signal.Ignore(syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP) // the parent decides when to stop
	in, out := proc.TakeStreams()
	h, err := newHost()
	if err == nil {
		err = rpc.RegisterName(service, h)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	go h.watch()
	fmt.Fprint(out, "\n", greeting)
	rpc.ServeConn(duplex{in, out})
	os.Exit(0)
}

// greeting marks where the protocol begins, because a package of the program may print when it is initialized.
const greeting = "simrun-redis ready\n"

// afterGreeting reads what a host prints after its greeting.
type afterGreeting struct {
	io.Closer
	lines   *bufio.Reader
	greeted bool
}

func (r *afterGreeting) Read(b []byte) (int, error) {
	for !r.greeted {
		line, err := r.lines.ReadSlice('\n')
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return 0, err
		}
		r.greeted = string(line) == greeting
	}
	return r.lines.Read(b)
}

// duplex is a connection of two pipes.
type duplex struct {
	io.ReadCloser
	io.WriteCloser
}

func (d duplex) Close() error { return errors.Join(d.WriteCloser.Close(), d.ReadCloser.Close()) }

// service is the name under which package rpc knows a host.
const service = "Redis"

// host is a miniredis behind a listener that faults can close. It exports the methods of [Server]
// through package rpc. A bool stands in for an absent argument or result.
type host struct {
	mini     *miniserver.Server
	addr     string
	listener net.Listener
	accepts  sync.WaitGroup

	mu   sync.Mutex
	ends []func() // by the ID of an effect
}

func newHost() (*host, error) {
	mini, err := miniserver.New()
	if err != nil {
		return nil, err
	}
	h := &host{mini: mini, addr: "127.0.0.1:0"}
	if err := h.listen(); err != nil {
		return nil, fmt.Errorf("start miniredis: %w", err)
	}
	h.addr = h.listener.Addr().String()
	return h, nil
}

func (h *host) listen() error {
	l, err := net.Listen("tcp", h.addr)
	if errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("%w: %s", ErrServerPort, h.addr)
	} else if err != nil {
		return err
	}
	h.listener = l
	h.accepts.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			h.mini.Serve(conn, miniserver.Options{})
		}
	})
	return nil
}

// shut closes the listener and every connection.
func (h *host) shut() error {
	err := h.listener.Close()
	h.accepts.Wait()
	h.mini.Disconnect()
	return err
}

// effect is a lasting fault, which [host.End] ends. Package rpc rejects unexported named types.
type effect = struct {
	Proof string
	ID    int
}

// harm is what clients have done to the server; see [Server.Harm].
type harm = struct{ Class, What string }

// opening has the [Options] that a host needs.
type opening = struct {
	Dialect  string
	Database int
}

// Open chooses the simulated server, and returns the address.
func (h *host) Open(o opening, addr *string) error {
	h.mini.Simulate(dialect.Named(o.Dialect))
	h.mini.Watch(o.Database)
	*addr = h.addr
	return nil
}

func (h *host) JumpClock(d time.Duration, proof *string) error {
	expired, keys := h.mini.Jump(d)
	*proof = fmt.Sprintf("miniredis's clock stepped by %v: %d of %d keys expired", d.Round(time.Millisecond), expired, keys)
	return nil
}

func (h *host) SetRate(rate float64, e *effect) error {
	if rate <= 0 {
		return fmt.Errorf("clock rate %g: not above 0", rate)
	}
	*e = h.newEffect(h.mini.SetRate(rate), fmt.Sprintf("miniredis's clock runs at %g of real speed", rate))
	return nil
}

func (h *host) Refuse(r chaos.Refusal, e *effect) error {
	*e = h.newEffect(h.mini.Refuse(dialect.Refusal(r), nil), "miniredis refuses writes with "+r.Error)
	return nil
}

func (h *host) newEffect(end func(), proof string) effect {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.ends = append(h.ends, sync.OnceFunc(end))
	return effect{Proof: proof, ID: len(h.ends) - 1}
}

// End ends an effect, once.
func (h *host) End(id int, _ *bool) error {
	h.mu.Lock()
	end := h.ends[id]
	h.mu.Unlock()
	end()
	return nil
}

func (h *host) Stop(keepData bool, proof *string) error {
	if err := h.shut(); err != nil {
		return err
	}
	*proof = fmt.Sprintf("miniredis has left %s, its %s", h.addr, h.mini.Restart(keepData))
	return nil
}

func (h *host) Start(_ bool, proof *string) error {
	*proof = "miniredis is back at " + h.addr
	return h.listen()
}

// Replicate starts to keep the data that a replica would hold. There is no second server.
func (h *host) Replicate(lag time.Duration, _ *bool) error {
	if _, has := h.mini.Lag(); has {
		return errReplicated
	}
	h.mini.Replicate(lag)
	return nil
}

// ServeReplica starts a second server, which ends with the process.
func (h *host) ServeReplica(_ bool, addr *string) error {
	if _, has := h.mini.Lag(); !has {
		return ErrNoReplica
	}
	replica, err := newHost()
	if err != nil {
		return err
	}
	replica.mini.Follow(h.mini)
	go replica.watch()
	*addr = replica.addr
	return nil
}

// Promote stops the server and starts it again with the replica's data.
func (h *host) Promote(_ bool, proof *string) error {
	if _, has := h.mini.Lag(); !has {
		return ErrNoReplica
	}
	if err := h.shut(); err != nil {
		return err
	}
	lag, loss, err := h.mini.Promote()
	if err != nil {
		return err
	}
	*proof = fmt.Sprintf("miniredis has left %s, and its replica, %v behind, has taken its place: %s", h.addr, lag, loss)
	return h.listen()
}

// Harm reports the harm that clients have done. With wait, it blocks until there is some.
func (h *host) Harm(wait bool, said *harm) error {
	if wait {
		<-h.mini.Harmed()
	}
	said.Class, said.What = h.mini.Harm()
	return nil
}

// watch notices a script that runs without end: nothing else is answered meanwhile. It
// measures CPU time, so that a busy machine does not make a script look endless.
func (h *host) watch() {
	const ticks = 10
	free := make(chan bool)
	go func() {
		for {
			h.mini.Tick()
			free <- true
		}
	}()
	lastFree := proc.CPUTime()
	for range time.Tick(limits.Script / ticks) {
		select {
		case <-free:
			lastFree = proc.CPUTime()
		default:
		}
		if proc.CPUTime()-lastFree > limits.Script {
			h.mini.SetHarm(miniserver.Spin, fmt.Sprintf("a script of the lock ran for more than %v", limits.Script))
			return
		}
	}
}
