//go:build ci

package redisconformance

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/redis/miniserver"
)

// bound fails a test whose server does not answer. No assertion depends on it.
const bound = 30 * time.Second

// recordedOf is the server whose replies are in the transcripts.
var recordedOf = dialect.Redis8

// serversEnv lists the programs of the real servers, separated as in $PATH.
const serversEnv = "SIMRUN_SERVERS"

// findRedis returns the path of a real server of the dialect's release. Other releases answer differently.
func findRedis(t *testing.T, d *dialect.Dialect) string {
	t.Helper()
	for _, path := range append(filepath.SplitList(os.Getenv(serversEnv)), "redis-server", "valkey-server") {
		version, err := exec.Command(path, "--version").Output()
		if err == nil && strings.HasPrefix(string(version), d.Product+" server v="+d.Release+".") {
			return path
		}
	}
	testneeds.Missing(t, "$"+serversEnv+" names no "+d.String()+"; .ci/servers installs it")
	return ""
}

// server is one of the two servers compared.
type server interface {
	dial() (net.Conn, error)
	// jump steps the server's clock; forwards, this equals time passing.
	jump(t *testing.T, d time.Duration)
	// lapse lets time pass until the key has expired.
	lapse(t *testing.T, key string)
	// refuse makes the server answer with an error until end is called.
	refuse(p *player, code string) (end func())
}

// realServer is a redis-server on a Unix socket, so that it occupies no port.
type realServer struct {
	socket string
	admin  *redis.Client
}

// guard runs a server until its own input ends, as it does however the test ends.
const guard = `"$@" >/dev/null 2>&1 & read -r _; kill -9 $!; wait $!; rm -rf "$0"`

func startRedis(t *testing.T, d *dialect.Dialect, options ...string) *realServer {
	t.Helper()
	return startConfigured(t, d, "", options...)
}

// startConfigured is like [startRedis] with the text of a configuration file, which a Sentinel needs.
func startConfigured(t *testing.T, d *dialect.Dialect, config string, options ...string) *realServer {
	t.Helper()
	path := findRedis(t, d)
	// The path of t.TempDir may be too long for a socket.
	dir, err := os.MkdirTemp("", "simrun-differ")
	if err != nil {
		t.Fatal(err)
	}
	s := &realServer{socket: filepath.Join(dir, "s")}
	file := filepath.Join(dir, "redis.conf")
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("sh", "-c", guard, dir, path, file, "--port", "0", "--unixsocket", s.socket,
		"--dir", dir, "--save", "", "--appendonly", "no", "--hz", "500")
	cmd.Args = append(cmd.Args, options...)
	input, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = input.Close()
		_ = cmd.Wait() // it reports the kill
	})
	s.admin = redis.NewClient(&redis.Options{Network: "unix", Addr: s.socket, MaxRetries: -1})
	t.Cleanup(func() { _ = s.admin.Close() })
	ctx, cancel := context.WithTimeout(context.Background(), bound)
	defer cancel()
	for s.admin.Ping(ctx).Err() != nil {
		if ctx.Err() != nil {
			t.Fatal("redis-server does not answer")
		}
		time.Sleep(5 * time.Millisecond)
	}
	return s
}

func (s *realServer) dial() (net.Conn, error) { return net.Dial("unix", s.socket) }

// jump moves the expiry of every key the other way: Redis stores it as an absolute
// time, so this has the effect of stepping its clock.
func (s *realServer) jump(t *testing.T, d time.Duration) {
	t.Helper()
	ctx := context.Background()
	keys, err := s.admin.Keys(ctx, "*").Result()
	if err != nil {
		t.Fatal(err)
	}
	for _, k := range keys {
		at, err := s.admin.Do(ctx, "PEXPIRETIME", k).Int64()
		if err != nil {
			t.Fatal(err)
		}
		if at < 0 {
			continue // no expiry, or gone since
		}
		if err := s.admin.Do(ctx, "PEXPIREAT", k, at-d.Milliseconds()).Err(); err != nil {
			t.Fatal(err)
		}
	}
}

// lapse really waits: redis-server has no other clock. It does not look afterwards,
// as the look itself would remove the key.
func (s *realServer) lapse(t *testing.T, key string) {
	t.Helper()
	left, err := s.admin.PTTL(context.Background(), key).Result()
	if err != nil || left > time.Second {
		t.Fatalf("lapse %s: %v is left, %v: too long to wait for", key, left, err)
	}
	time.Sleep(max(left, 0) + 2*time.Millisecond)
}

// fakeServer is the simulated server, with a clock that stands still between the steps.
type fakeServer struct{ *miniserver.Server }

func newFake(t *testing.T, d *dialect.Dialect) *fakeServer {
	t.Helper()
	s, err := miniserver.New()
	if err != nil {
		t.Fatal(err)
	}
	s.Simulate(d)
	s.SetRate(0)
	return &fakeServer{s}
}

func startMiniredis(t *testing.T) *fakeServer {
	t.Helper()
	s := newFake(t, recordedOf)
	t.Cleanup(s.close)
	return s
}

func (s *fakeServer) close() {
	s.Disconnect()
	s.Mini.Close()
}

func (s *fakeServer) dial() (net.Conn, error) { return s.dialWith(miniserver.Options{}), nil }

func (s *fakeServer) dialWith(o miniserver.Options) net.Conn {
	near, far := net.Pipe()
	c := buffered{far, make(chan []byte, 64)}
	s.Serve(c, o)
	go func() {
		for {
			select {
			case b := <-c.replies:
				_, _ = far.Write(b) // fails once the client has gone
			case <-s.Mini.Ctx.Done():
				return
			}
		}
	}()
	return near
}

// buffered is the server's end of a pipe. Like a socket, it takes replies that nobody reads yet.
type buffered struct {
	net.Conn
	replies chan []byte
}

func (c buffered) Write(b []byte) (int, error) {
	c.replies <- slices.Clone(b)
	return len(b), nil
}

// Close ends the server's reading, and lets the last reply arrive.
func (c buffered) Close() error { return c.SetReadDeadline(time.Now()) }

func (s *fakeServer) jump(_ *testing.T, d time.Duration) { s.Jump(d) }

func (s *fakeServer) lapse(_ *testing.T, key string) { s.Jump(s.Mini.TTL(key) + time.Millisecond) }
