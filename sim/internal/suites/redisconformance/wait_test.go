//go:build ci

package redisconformance

import (
	"net"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// primary is a server with one replica.
type primary interface {
	server
	// stall stops the replica until resume is called.
	stall(t *testing.T) (resume func())
}

type realPrimary struct {
	*realServer
	replicaPID string
}

// startPrimary starts two servers. Replication needs a port; it cannot use a Unix socket.
func startPrimary(t *testing.T, d *dialect.Dialect) primary {
	t.Helper()
	findRedis(t, d)
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	host, port, _ := net.SplitHostPort(free.Addr().String())
	_ = free.Close()
	s := startRedis(t, d, "--bind", host, "--port", port, "--repl-diskless-sync-delay", "0", "--repl-timeout", "3600")
	info, err := startRedis(t, d, "--replicaof", host, port, "--repl-timeout", "3600").admin.InfoMap(t.Context(), "server").Result()
	if err != nil {
		t.Fatal(err)
	}
	return realPrimary{s, info["Server"]["process_id"]}
}

func (s realPrimary) stall(t *testing.T) (resume func()) {
	signal := func(name string) {
		if out, err := exec.Command("sh", "-c", `kill -s "$0" "$1"`, name, s.replicaPID).CombinedOutput(); err != nil {
			t.Fatalf("send %s to the replica: %v: %s", name, err, out)
		}
	}
	signal("STOP")
	return func() { signal("CONT") }
}

func startFakePrimary(t *testing.T, d *dialect.Dialect) primary {
	t.Helper()
	s := newFake(t, d)
	t.Cleanup(s.close)
	s.Replicate(time.Hour)
	return s
}

func (s *fakeServer) stall(*testing.T) (resume func()) { return s.Stall() }

// onPrimaries runs f on each simulated server and on each real one.
func onPrimaries(t *testing.T, f func(*testing.T, *dialect.Dialect, primary)) {
	for _, d := range dialect.All {
		t.Run("simulated/"+d.Name, func(t *testing.T) { f(t, d, startFakePrimary(t, d)) })
		t.Run("real/"+d.Name, func(t *testing.T) { f(t, d, startPrimary(t, d)) })
	}
}

// inSync returns a player on an empty server whose replica is up to date.
func inSync(t *testing.T, s primary) *player {
	t.Helper()
	p := newPlayer(t, s)
	p.order("WAIT", "1", "0")
	return p
}

// last performs steps in the notation of the corpus, and returns the last reply.
func (p *player) last(steps ...string) (reply string) {
	p.t.Helper()
	var f family
	f.add(p.t, steps...)
	for _, s := range f.cases[0].steps {
		if s.kind != "keys" {
			reply = p.perform(s)
		}
	}
	return reply
}

const (
	waitInMulti  = "MULTI | SET k a | WAIT 1 0 | EXEC"
	waitInScript = `EVAL "redis.call('SET', 'k', 'a') return redis.call('WAIT', 1, 0)" 0`
)

func TestWait(t *testing.T) {
	onPrimaries(t, func(t *testing.T, d *dialect.Dialect, s primary) {
		ofCaller := "1"
		if d == dialect.Valkey {
			ofCaller = "0"
		}
		for _, c := range []struct{ steps, healthy, stalled string }{
			{"WAIT 1 $ms", "1", "1"},
			{"SET k a | WAIT 1 $ms", "1", "0"},
			{"MULTI | SET k a | EXEC | WAIT 1 $ms", "1", "0"},
			{scripted("SET k a") + " | WAIT 1 $ms", "1", "0"},
			{"PUBLISH c m | WAIT 1 $ms", "1", "0"},
			{"a! BLPOP l 0 | b> RPUSH l x | a< | WAIT 1 $ms", "1", "1"}, // a pop that had to wait is not covered

			{"b> SET k a | SET k a NX GET | WAIT 1 $ms", "1", "1"},
			{"b> SET k a | " + scripted("SET k a NX") + " | WAIT 1 $ms", "1", "1"},
			{"b> SET k a | SET k a | WAIT 1 $ms", "1", "0"},
			{"SET k a | SET k a NX GET | WAIT 1 $ms", "1", "0"},

			{waitInMulti, "[+OK, 1]", "[+OK, 1]"},
			{"MULTI | SET k a | WAIT 2 0 | EXEC", "[+OK, 1]", "[+OK, 1]"},
			{"SET m a | WAIT 1 $ms | " + waitInMulti, "[+OK, 1]", "[+OK, 0]"},

			{waitInScript, "1", "1"},
			{"MULTI | " + waitInScript + " | EXEC", "[1]", "[1]"},
			{"SET m a | WAIT 1 $ms | " + waitInScript, "1", ofCaller},
			{"SET m a | WAIT 1 $ms | MULTI | " + waitInScript + " | WAIT 1 0 | EXEC", "[1, 1]", "[" + ofCaller + ", 0]"},
		} {
			// A healthy replica gets all the time that it needs, and a stalled one never answers.
			p := inSync(t, s)
			if got := p.last(strings.ReplaceAll(c.steps, "$ms", "0")); got != c.healthy {
				t.Errorf("%s: %s with a healthy replica, want %s", c.steps, got, c.healthy)
			}
			p.close()
			p = inSync(t, s)
			resume := s.stall(t)
			if got := p.last(strings.ReplaceAll(c.steps, "$ms", "1")); got != c.stalled {
				t.Errorf("%s: %s with a stalled replica, want %s", c.steps, got, c.stalled)
			}
			resume()
			p.close()
		}
	})
}

// A WAIT that cannot block does not ask the replica, which reports by itself once a second.
func TestWaitInMultiLagsBehindAHealthyReplica(t *testing.T) {
	const ask = "MULTI | WAIT 1 0 | EXEC"
	onPrimaries(t, func(t *testing.T, _ *dialect.Dialect, s primary) {
		t.Parallel()
		p := inSync(t, s)
		defer p.close()
		until(t, "a write that is not acknowledged", func() bool {
			p.last("SET k a")
			time.Sleep(10 * time.Millisecond) // the replica has it by now
			return p.last(ask) == "[0]"
		})
		until(t, "the replica's own report", func() bool { return p.last(ask) == "[1]" })
	})
}

// WAIT fails at a stalled replica exactly after the commands that a real server replicates.
func TestWaitAfterEachCommand(t *testing.T) {
	for _, d := range dialect.All {
		t.Run(d.Name, func(t *testing.T) {
			real := startPrimary(t, d)
			inSync(t, real).close()
			defer real.stall(t)()
			answer := func(s primary, state, command string) string {
				p := newPlayer(t, s)
				defer p.close()
				return p.last(state, "b> "+command, "b> MULTI", "b> WAIT 1 0", "b> EXEC")
			}
			for _, command := range testneeds.Sample(t, 7, entries(t, "commands")) {
				for _, state := range states {
					if d == dialect.Redis7 && state == "DEL k" && command == "SET k b PXAT 1" {
						continue // as with WATCH, only this server counts a key that has expired at once
					}
					fake := newFake(t, d)
					fake.Replicate(time.Hour)
					fake.Stall()
					got, want := answer(fake, state, command), answer(real, state, command)
					if class, _ := fake.Harm(); got != want && class != check.Lacking {
						t.Errorf("%s | %s: WAIT answers %s, and on the real server %s", state, command, got, want)
					}
					fake.close()
				}
			}
		})
	}
}
