//go:build ci

package lock_test

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
)

// startCluster starts a Redis Cluster of two real nodes and returns their addresses.
func startCluster(t *testing.T) []string {
	t.Helper()
	program := testneeds.RedisServer(t)
	g := &sentinelGroup{processes: map[string]*exec.Cmd{}}
	const config = "bind 127.0.0.1\nsave \"\"\ncluster-enabled yes\ncluster-node-timeout 5000\n"
	addrs := []string{g.start(t, program, config), g.start(t, program, config)}
	var nodes []*redis.Client
	for _, addr := range addrs {
		node := redis.NewClient(&redis.Options{Addr: addr})
		t.Cleanup(func() { _ = node.Close() })
		nodes = append(nodes, node)
	}
	ctx := t.Context()
	host, port, _ := net.SplitHostPort(addrs[1])
	for _, err := range []error{
		nodes[0].ClusterAddSlotsRange(ctx, 0, 8191).Err(),
		nodes[1].ClusterAddSlotsRange(ctx, 8192, 16383).Err(),
		nodes[1].Do(ctx, "CLUSTER", "SET-CONFIG-EPOCH", 2).Err(),
		nodes[0].ClusterMeet(ctx, host, port).Err(),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, node := range nodes {
		eventually(t, "the cluster is up", func() bool {
			info := node.ClusterInfo(ctx).Val()
			return strings.Contains(info, "cluster_state:ok") && strings.Contains(info, "cluster_known_nodes:2")
		})
	}
	return addrs
}

// Each client waits for locks on both nodes by its one subscription, which is at one of
// them.
func TestLocksInACluster(t *testing.T) {
	t.Parallel()
	addrs := startCluster(t)
	for _, s := range renewed {
		t.Run(s, func(t *testing.T) {
			var done sync.WaitGroup
			inside := map[string]*atomic.Int32{}
			for i := range 6 { // of these keys, some are on each node
				inside[fmt.Sprint(s, i)] = &atomic.Int32{}
			}
			for range 3 {
				rdb := redis.NewClusterClient(&redis.ClusterOptions{Addrs: addrs})
				defer func() { _ = rdb.Close() }()
				for key, n := range inside {
					l, err := newLock(s, rdb, key, lock.WithLease(2*time.Minute))
					if err != nil {
						t.Fatal(err)
					}
					for range 2 {
						done.Go(func() {
							ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
							defer cancel()
							for range 5 {
								err := lock.Do(ctx, l, func(context.Context) error {
									if n.Add(1) > 1 {
										t.Errorf("two hold %s", key)
									}
									time.Sleep(time.Millisecond)
									n.Add(-1)
									return nil
								})
								if err != nil {
									t.Errorf("%s: %v", key, err) // before its lease ended: nobody woke it
									return
								}
							}
						})
					}
				}
			}
			done.Wait()
		})
	}
}

// With routing by COMMAND INFO, go-redis refuses some pipelines.
func TestClusterWithDynamicRouting(t *testing.T) {
	t.Parallel()
	rdb := redis.NewClusterClient(&redis.ClusterOptions{Addrs: startCluster(t)})
	defer func() { _ = rdb.Close() }()
	rdb.SetCommandInfoResolver(rdb.NewDynamicResolver())
	for _, s := range all {
		must(t, lock.Do(t.Context(), longLock(t, s, rdb, key), nothing))
		if n, err := rdb.Exists(t.Context(), key).Result(); n != 0 || err != nil {
			t.Fatalf("%s: the key stays: %v", s, err)
		}
	}
}

// An empty server stands for a replica that lags.
func TestHeldAsksThePrimary(t *testing.T) {
	var nodes []redis.ClusterNode
	for range 2 {
		nodes = append(nodes, redis.ClusterNode{Addr: startServer(t, testneeds.RedisServer(t)).Options().Addr})
	}
	rdb := redis.NewClusterClient(&redis.ClusterOptions{
		ReadOnly: true,
		ClusterSlots: func(context.Context) ([]redis.ClusterSlot, error) {
			return []redis.ClusterSlot{{End: 16383, Nodes: nodes}}, nil
		},
	})
	defer func() { _ = rdb.Close() }()
	for _, s := range []string{"token", "fenced"} {
		must(t, lock.Do(t.Context(), longLock(t, s, rdb, key), func(ctx context.Context) error {
			if rdb.Exists(ctx, key).Val() != 0 {
				t.Error("plain reads do not go to the replica")
			}
			held, err := lock.Held(ctx, lock.FromContext(ctx))
			if !held {
				t.Errorf("%s: the holder is told that it does not hold the lock", s)
			}
			return err
		}))
	}
}
