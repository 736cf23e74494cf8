//go:build ci

// Package cluster runs the locks that simrun recommends on a real Redis in cluster mode.
package cluster

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/examples/forms"
	"github.com/lockchaos/simrun/examples/walk"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

const lease = 9 * time.Second

// keys are formats of a key without a hash tag, and of one with a tag.
var keys = []string{"stock:%s", "shop:{%s}:stock"}

func TestRecommendedLocks(t *testing.T) {
	addr := startNode(t)
	t.Run("tutorial", func(t *testing.T) {
		for _, key := range keys {
			l := &walk.Fixed{Redis: connect(t, addr), Key: fmt.Sprintf(key, "tutorial"), Lease: time.Minute}
			for range 2 { // the second try shows that the release has worked
				if won, err := l.TryLock(t.Context()); !won {
					t.Fatalf("%s is not acquired: %v", l.Key, err)
				}
				if err := l.Unlock(t.Context()); err != nil {
					t.Fatalf("release %s: %v", l.Key, err)
				}
			}
		}
	})
	t.Run("forms", func(t *testing.T) {
		var held []func() // all wait for their first renewal at once
		for name, c := range map[string]forms.Config{
			"plain":  {},
			"writer": {Fenced: true, Subscribe: true, Fair: true, Reentrant: true, Side: forms.Writer},
			"reader": {Side: forms.Reader},
		} {
			for _, key := range keys {
				c.Key, c.Lease = fmt.Sprintf(key, name), lease
				held = append(held, acquire(t, connect(t, addr), c))
			}
		}
		for _, finish := range held {
			finish()
		}
	})
}

// acquire takes a lock. The function that it returns waits for a renewal, and releases the lock.
func acquire(t *testing.T, rdb *redis.ClusterClient, c forms.Config) (finish func()) {
	t.Helper()
	var scripts scriptCounter
	rdb.AddHook(&scripts)
	c.Redis = rdb
	l := forms.New(c)
	if err := l.Lock(t.Context()); err != nil {
		t.Fatalf("acquire %s: %v", c.Key, err)
	}
	before := scripts.Load()
	return func() {
		await(t, "a renewal of "+c.Key, func() bool { return scripts.Load() > before })
		if held, err := l.Held(t.Context()); !held {
			t.Errorf("%s is not held after its renewal: %v", c.Key, err)
		}
		if err := l.Unlock(t.Context()); err != nil {
			t.Errorf("release %s: %v", c.Key, err)
		}
	}
}

// scriptCounter counts the scripts that have answered 1.
type scriptCounter struct{ atomic.Int32 }

func (*scriptCounter) DialHook(next redis.DialHook) redis.DialHook { return next }

func (*scriptCounter) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (s *scriptCounter) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		err := next(ctx, cmd)
		if script, ok := cmd.(*redis.Cmd); ok && err == nil && script.Val() == int64(1) {
			s.Add(1)
		}
		return err
	}
}

// startNode starts a cluster of one node, which refuses keys of several slots as a larger one does.
func startNode(t *testing.T) (addr string) {
	t.Helper()
	ports := freePorts(t, 2)
	server := exec.CommandContext(t.Context(), testneeds.RedisServer(t), "--bind", "127.0.0.1", "--port", ports[0], "--save", "", "--dir", t.TempDir(),
		"--cluster-enabled", "yes", "--cluster-port", ports[1], "--cluster-announce-ip", "127.0.0.1")
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Wait() })
	addr = "127.0.0.1:" + ports[0]
	node := redis.NewClient(&redis.Options{Addr: addr})
	defer func() { _ = node.Close() }()
	await(t, "the node's start", func() bool { return node.Ping(t.Context()).Err() == nil })
	if err := node.ClusterAddSlotsRange(t.Context(), 0, 16383).Err(); err != nil {
		t.Fatal(err)
	}
	await(t, "the cluster's start", func() bool { return strings.Contains(node.ClusterInfo(t.Context()).Val(), "cluster_state:ok") })
	return addr
}

func freePorts(t *testing.T, n int) (ports []string) {
	t.Helper()
	if n == 0 {
		return nil
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }() // only after the others are chosen, so that they differ
	_, port, _ := net.SplitHostPort(l.Addr().String())
	return append(freePorts(t, n-1), port)
}

func connect(t *testing.T, addr string) *redis.ClusterClient {
	rdb := redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{addr}})
	t.Cleanup(func() { _ = rdb.Close() })
	return rdb
}

func await(t *testing.T, what string, happened func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !happened(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("waited in vain for %s", what)
		}
	}
}
