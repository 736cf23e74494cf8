package miniserver

import (
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alicebob/miniredis/v2/proto"

	"github.com/lockchaos/simrun/internal/base/dialect"
)

// These tests need a restart, a replica or exact time. Package redisconformance compares
// everything else with real servers.

// served runs f in virtual time. expect sends a command and checks its reply.
func served(t *testing.T, f func(t *testing.T, s *Server, expect func(want string, args ...string))) {
	synctest.Test(t, func(t *testing.T) {
		s, err := New()
		if err != nil {
			t.Fatal(err)
		}
		defer s.Disconnect()
		c := connect(s)
		f(t, s, func(want string, args ...string) {
			t.Helper()
			if got, err := c.Do(args...); got != want || err != nil {
				t.Errorf("%q answers %q, %v, want %q", args, got, err, want)
			}
		})
	})
}

func connect(s *Server) *proto.Client {
	near, far := net.Pipe()
	s.Serve(far, Options{})
	return proto.NewClient(near)
}

func TestAPollSeesEveryChange(t *testing.T) {
	for name, change := range map[string]func(*Server){
		"expiry":      func(*Server) { time.Sleep(time.Second) },
		"fast clock":  func(s *Server) { s.SetRate(2); time.Sleep(time.Second / 2) },
		"clock jump":  func(s *Server) { s.Jump(time.Second) },
		"command":     func(s *Server) { _, _ = connect(s).Do("DEL", "k") },
		"script":      func(s *Server) { _, _ = connect(s).Do("EVAL", "redis.call('del', 'k')", "0") },
		"third party": func(s *Server) { s.Mini.Del("k"); s.Note() },
		"restart":     func(s *Server) { s.Restart(false) },
		"failover":    func(s *Server) { _, _, _ = s.Promote() },
	} {
		t.Run(name, func(t *testing.T) {
			served(t, func(t *testing.T, s *Server, expect func(string, ...string)) {
				s.Replicate(time.Hour)
				expect(proto.Nil, "SET", "k", "A", "NX", "GET", "PX", "1000")
				version := s.Version()
				expect(proto.String("A"), "SET", "k", "B", "NX", "GET")
				expect(proto.Nil, "SET", "k", "B", "NX")
				expect(proto.String("A"), "EVAL", "redis.call('set', 'k', 'B', 'nx') return redis.call('get', 'k')", "0")
				if s.Version() != version {
					t.Error("a poll counts as a change")
				}
				change(s)
				expect(proto.Nil, "GET", "k")
				expect(proto.Nil, "SET", "k", "B", "NX", "GET")
				expect(proto.String("B"), "SET", "k", "C", "NX", "GET")
				expect(proto.String("BD"), "EVAL", "redis.call('append', 'k', 'D') return redis.call('get', 'k')", "0")
				expect(proto.Nil, "SET", "k", "C", "NX")
				expect(string(okay), "SELECT", "1")
				expect(string(okay), "SET", "k", "C", "NX")
			})
		})
	}
}

func TestRandomNumbersRepeatAfterARestart(t *testing.T) {
	served(t, func(_ *testing.T, s *Server, expect func(string, ...string)) {
		for range 2 {
			for _, n := range []int{396465, 840486, 353337} {
				expect(proto.Int(n), "EVAL", "return math.random(1000000)", "0")
			}
			s.Restart(true)
		}
	})
}

func TestWhatWaitConfirmsSurvivesAFailover(t *testing.T) {
	served(t, func(t *testing.T, s *Server, expect func(string, ...string)) {
		s.Replicate(time.Minute)
		expect(proto.Int(1), "ZADD", "z", "1", "confirmed")
		expect(proto.Int(1), "WAIT", "1", "300")
		time.Sleep(time.Second)
		resume := s.Stall()
		time.AfterFunc(5*time.Second, resume)
		expect(proto.Int(1), "WAIT", "1", "300") // the replica has this client's writes
		time.Sleep(time.Second)
		expect(proto.Int(1), "ZADD", "z", "2", "late")
		expect(proto.Int(0), "WAIT", "1", "300")
		expect(proto.Int(1), "WAIT", "1", "0")
		time.Sleep(time.Second)
		expect(proto.Int(1), "ZADD", "z", "3", "lost")
		if _, _, err := s.Promote(); err != nil {
			t.Fatal(err)
		}
		expect(proto.Strings("confirmed", "late"), "ZRANGE", "z", "0", "-1")
	})
}

func TestTheReplicaStandsForAllThatWaitAsksFor(t *testing.T) {
	served(t, func(t *testing.T, s *Server, expect func(string, ...string)) {
		s.AssumesReplica = true
		expect(proto.Int(2), "WAIT", "2", "0")
		s.Replicate(time.Minute)
		expect(string(okay), "SET", "k", "A")
		expect(proto.Int(3), "WAIT", "3", "0")
		time.AfterFunc(5*time.Second, s.Stall())
		time.Sleep(time.Second)
		expect(string(okay), "SET", "k", "B")
		expect(proto.Int(0), "WAIT", "2", "100")
		expect(proto.Int(2), "WAIT", "2", "0")
		if _, lack := s.Harm(); lack != "" {
			t.Error(lack)
		}
	})
}

func TestWaitAsksAHealthyReplica(t *testing.T) {
	served(t, func(_ *testing.T, s *Server, expect func(string, ...string)) {
		s.Replicate(time.Minute)
		for _, pause := range []time.Duration{0, time.Millisecond, ackPeriod / 2, 2 * ackPeriod} {
			expect(string(okay), "SET", "k", "A")
			time.Sleep(pause)
			expect(proto.Int(1), "WAIT", "1", "100")
		}
	})
}

func TestAFalseConfirmationSavesNoWrite(t *testing.T) {
	const script = "redis.call('set', 'k', 'A') return redis.call('wait', 1, 100)"
	type expecter = func(string, ...string)
	for name, write := range map[string]func(*Server, expecter){
		"in a transaction": func(_ *Server, expect expecter) {
			expect(string(okay), "MULTI")
			expect(proto.Inline("QUEUED"), "SET", "k", "A")
			expect(proto.Inline("QUEUED"), "WAIT", "1", "100")
			expect(proto.Array(string(okay), proto.Int(1)), "EXEC")
		},
		"in a script": func(_ *Server, expect expecter) { expect(proto.Int(1), "EVAL", script, "0") },
		"resent on another connection": func(s *Server, expect expecter) {
			_, _ = connect(s).Do("SET", "k", "A", "NX", "GET")
			time.Sleep(time.Second)
			expect(proto.String("A"), "SET", "k", "A", "NX", "GET")
			expect(proto.Int(1), "WAIT", "1", "100")
		},
	} {
		for _, d := range dialect.All {
			t.Run(name+"/"+d.Name, func(t *testing.T) {
				served(t, func(t *testing.T, s *Server, expect expecter) {
					s.Simulate(d)
					s.Replicate(time.Minute)
					expect(string(okay), "SET", "confirmed", "A")
					expect(proto.Int(1), "WAIT", "1", "100")
					write(s, expect)
					time.Sleep(time.Second)
					if _, _, err := s.Promote(); err != nil {
						t.Fatal(err)
					}
					expect(proto.Strings("confirmed"), "KEYS", "*")
				})
			})
		}
	}
}

func TestTheSeedOfTheClusterSaysSoInINFO(t *testing.T) {
	served(t, func(t *testing.T, s *Server, _ func(string, ...string)) {
		for _, isSeed := range []bool{true, false} {
			near, far := net.Pipe()
			s.Serve(far, Options{Discovers: true, SeedsCluster: isSeed})
			c := proto.NewClient(near)
			for _, command := range []string{"INFO", "INFO cluster"} {
				if got, _ := c.Do(strings.Fields(command)...); strings.Contains(got, "cluster_enabled:1") != isSeed {
					t.Errorf("%s answers %q; is a seed: %t", command, got, isSeed)
				}
			}
		}
	})
}

func TestPatterns(t *testing.T) {
	for pattern, names := range map[string][2]string{ // one that matches, and one that does not
		"lock:*": {"lock:", "lock"}, "*:a*b": {"x:a:ab", "x:a:abc"}, "h?t": {"hat", "ht"},
		"[a-c]x": {"bx", "dx"}, "[^ab]": {"c", "a"}, `a\*`: {"a*", "ab"}, `[\]]`: {"]", "["},
	} {
		if !matches(pattern, names[0]) || matches(pattern, names[1]) {
			t.Errorf("%q must match %q, and not %q", pattern, names[0], names[1])
		}
	}
}

func TestAWaiterThatHasGoneTakesNothing(t *testing.T) {
	served(t, func(t *testing.T, s *Server, expect func(string, ...string)) {
		gone := connect(s)
		go func() { _, _ = gone.Do("BLPOP", "l", "0") }()
		expect(proto.NilList, "BLPOP", "l", "1.5")
		_ = gone.Close()
		synctest.Wait()
		expect(proto.Int(1), "RPUSH", "l", "x")
		expect(proto.Int(1), "LLEN", "l")
	})
}
