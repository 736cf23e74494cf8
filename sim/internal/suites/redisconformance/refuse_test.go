//go:build ci

package redisconformance

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/base/dialect"
)

func (s *fakeServer) refuse(_ *player, code string) (end func()) {
	return s.Refuse(dialect.Refusal{Error: code}, nil)
}

// refuse brings the server into the real state behind an error.
func (s *realServer) refuse(p *player, code string) (end func()) {
	configure := func(name, during, after string) func() {
		p.order("CONFIG", "SET", name, during)
		return func() { p.order("CONFIG", "SET", name, after) }
	}
	switch code {
	case "OOM":
		return configure("maxmemory", "1", "0")
	case "NOAUTH": // for connections that open from now on
		return configure("requirepass", "secret", "")
	case "MISCONF":
		if os.Mkdir(filepath.Join(filepath.Dir(s.socket), "dump.rdb"), 0o700) == nil { // no file can replace it
			p.order("BGSAVE")
		}
		p.await("rdb_last_bgsave_status:err", "INFO", "persistence")
		return configure("save", "3600 1000000", "")
	case "READONLY":
		silent, err := net.Listen("tcp", "127.0.0.1:0") // a primary that never answers
		if err != nil {
			p.t.Fatal(err)
		}
		host, port, _ := net.SplitHostPort(silent.Addr().String())
		p.order("REPLICAOF", host, port)
		return func() {
			p.order("REPLICAOF", "NO", "ONE")
			_ = silent.Close()
		}
	case "BUSY":
		restore := configure("busy-reply-threshold", "1", "5000")
		p.conn("busy").send(p.t, "EVAL", "while true do end", "0")
		p.await("-BUSY", "PING")
		return func() {
			p.order("SCRIPT", "KILL")
			p.conn("busy").next(p.t)
			restore()
		}
	}
	p.t.Fatalf("no way to cause %s", code)
	return nil
}

// order sends a command that must succeed.
func (p *player) order(args ...string) {
	p.t.Helper()
	if got := p.admin.ask(p.t, args...); got[0] == '-' {
		p.t.Fatalf("%q answered %s", args, got)
	}
}

// await repeats a command until its reply contains a text.
func (p *player) await(text string, args ...string) {
	p.t.Helper()
	until(p.t, text, func() bool { return strings.Contains(p.admin.ask(p.t, args...), text) })
}

func until(t *testing.T, what string, done func() bool) {
	t.Helper()
	for end := time.Now().Add(bound); !done(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("gave up waiting for %s", what)
		}
	}
}
