//go:build ci

package virtual_test

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

func TestPlannedFailoverOfARealSentinel(t *testing.T) {
	program, ctx := testneeds.RedisServer(t), t.Context()
	const server = "save \"\"\nrepl-diskless-sync-delay 0\n"
	primary, primaryPort := startRedis(t, program, server)
	replica, replicaPort := startRedis(t, program, server+"replicaof 127.0.0.1 "+primaryPort+"\n")
	waitUntil(t, "the replica follows", func() bool {
		return strings.Contains(primary.Info(ctx, "replication").Val(), "state=online")
	})
	sentinel, _ := startRedis(t, program, "sentinel monitor locks 127.0.0.1 "+primaryPort+" 1\n", "--sentinel")

	old := primary.Conn()
	defer func() { _ = old.Close() }()
	seen, lasted := acrossFailover(ctx, old, replica, func() {
		waitUntil(t, "the replica has the key", func() bool { return replica.Exists(ctx, "before").Val() == 1 })
		waitUntil(t, "Sentinel begins the failover", func() bool { return sentinel.Do(ctx, "SENTINEL", "FAILOVER", "locks").Err() == nil })
		waitUntil(t, "Sentinel names the new primary", func() bool {
			addr, _ := sentinel.Do(ctx, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "locks").StringSlice()
			return slices.Contains(addr, replicaPort)
		})
	})
	t.Logf("the old primary confirmed renewals for %v", lasted.Round(100*time.Millisecond))
	wantPlannedFailover(t, seen)
}

// startRedis starts a server on a free port. It takes a configuration file because a sentinel needs one.
// The client never retries, which would hide an error such as READONLY.
func startRedis(t *testing.T, program, config string, args ...string) (rdb *redis.Client, port string) {
	t.Helper()
	probe, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	addr := probe.Addr().String()
	_ = probe.Close()
	_, port, _ = net.SplitHostPort(addr)
	dir := t.TempDir()
	file := filepath.Join(dir, "redis.conf")
	if err := os.WriteFile(file, []byte("bind 127.0.0.1\nport "+port+"\n"+config), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(program, append([]string{file}, args...)...)
	cmd.Dir = dir
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
	rdb = redis.NewClient(&redis.Options{Addr: addr, MaxRetries: -1, ReadTimeout: time.Minute})
	t.Cleanup(func() { _ = rdb.Close() })
	waitUntil(t, "the server answers", func() bool { // another process may have taken the port
		return strings.Contains(rdb.Info(t.Context(), "server").Val(), fmt.Sprintf("process_id:%d\r", cmd.Process.Pid))
	})
	return rdb, port
}

func waitUntil(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !ok(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}
