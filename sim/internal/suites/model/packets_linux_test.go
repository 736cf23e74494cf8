//go:build ci

package model

import (
	"context"
	"fmt"
	"io"
	"net"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"golang.org/x/sys/unix"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/limit/margin"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// lossyLink leads to a server on loopback. In an outage, the kernel drops each packet that is sent to the link.
type lossyLink struct {
	listener *net.TCPListener

	mu      sync.Mutex
	sockets []syscall.Conn
}

func newLossyLink(t *testing.T, server string) *lossyLink {
	t.Helper()
	var config net.ListenConfig
	config.SetMultipathTCP(false) // its sockets take no filter
	listener, err := config.Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l := &lossyLink{listener: listener.(*net.TCPListener)}
	l.sockets = []syscall.Conn{l.listener}
	context.AfterFunc(t.Context(), func() { _ = listener.Close() })
	go func() {
		for client, err := l.listener.AcceptTCP(); err == nil; client, err = l.listener.AcceptTCP() {
			l.mu.Lock()
			l.sockets = append(l.sockets, client)
			l.mu.Unlock()
			if onward, err := net.Dial("tcp", server); err == nil {
				context.AfterFunc(t.Context(), func() { _, _ = client.Close(), onward.Close() })
				go func() { _, _ = io.Copy(onward, client) }()
				go func() { _, _ = io.Copy(client, onward) }()
			}
		}
	}()
	return l
}

func (l *lossyLink) setDropping(t *testing.T, drops bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	keepBytes := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: 1 << 30}
	if drops {
		keepBytes.K = 0
	}
	for _, socket := range l.sockets {
		raw, err := socket.SyscallConn()
		if err == nil {
			_ = raw.Control(func(fd uintptr) { // fails only for a closed socket
				err = unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: 1, Filter: &keepBytes})
			})
		}
		if err != nil {
			t.Error(err)
		}
	}
}

// keepsKey reports whether a watchdog keeps its key through an outage that begins just before its first renewal.
func keepsKey(t *testing.T, link *lossyLink, direct *redis.Client, options redis.Options, lease, outage time.Duration) bool {
	options.Addr = link.listener.Addr().String()
	rdb := redis.NewClient(&options)
	defer func() { _ = rdb.Close() }()
	holder, err := lock.NewWatchdog(rdb, options.Addr, lock.WithLease(lease))
	if err == nil {
		_, err = holder.Acquire(t.Context())
	}
	if err != nil {
		t.Error(err)
		return false
	}
	expiry := time.Now().Add(lease)
	time.Sleep(lease/3 - 30*time.Millisecond)
	link.setDropping(t, true)
	time.Sleep(outage)
	link.setDropping(t, false)
	time.Sleep(time.Until(expiry) + 100*time.Millisecond)
	return direct.Exists(t.Context(), options.Addr).Val() == 1
}

// printedOutage returns the limit of watchdog that the experiment prints for work that outlasts the lease.
func printedOutage(t *testing.T, lease time.Duration) time.Duration {
	t.Helper()
	o := runner.Options{Pool: pool.New(pool.Options{})}
	defer o.Pool.Close()
	changes := runner.Changes{Lease: lease, Work: chaos.Range{Min: 2 * lease, Max: 2 * lease}}
	r, err := verdicttest.Decide(margin.Experiment{Changes: changes, Strategies: []string{"watchdog"}, Runs: 1, Faults: []string{"partition"}}.Measure(t.Context(), o))
	if err != nil {
		t.Fatal(err)
	}
	return duration(r.Curves.Experiment.Faults[0].Locks[0].OneHolder.UpToMS / 1000)
}

func TestOutageLimitHoldsWhenTheKernelDropsPackets(t *testing.T) {
	testneeds.OnlyAtNight(t)
	testneeds.RedisServer(t)
	server, err := redisserver.Open(t.Context(), "redis-server", redisserver.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = server.Close() }()
	direct := redis.NewClient(server.Options())
	defer func() { _ = direct.Close() }()
	limits := map[time.Duration]time.Duration{}
	for _, seconds := range testneeds.Size([]float64{5}, []float64{5, 15, 30}) {
		limits[duration(seconds)] = printedOutage(t, duration(seconds))
	}
	var all sync.WaitGroup
	for lease, limit := range limits {
		expect := func(want bool, client string, options redis.Options, outage time.Duration) {
			link := newLossyLink(t, server.Addr())
			all.Go(func() {
				what := fmt.Sprintf("lease %v, limit %v, outage %v, %s", lease, limit, outage, client)
				if t.Log(what); keepsKey(t, link, direct, options, lease, outage) != want {
					t.Errorf("%s: want the key to stay: %t", what, want)
				}
			})
		}
		expect(true, "default client", redis.Options{}, limit)
		expect(true, "idle connections", redis.Options{MinIdleConns: 4}, limit)
		expect(true, "no read timeout", redis.Options{ReadTimeout: -1}, limit)
		if backsOffTooFar := lease == 30*time.Second; backsOffTooFar { // although held data would be in time
			expect(false, "no read timeout", redis.Options{ReadTimeout: -1}, limit*6/5)
		}
		expect(false, "default client", redis.Options{}, lease*7/10)
	}
	all.Wait()
}
