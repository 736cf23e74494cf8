//go:build ci && unix

package lock_test

import (
	"context"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
)

// load is three clients with two goroutines for each of three locks. A lock's key is the name of
// its strategy. The load fails the test at an overlap, or at a fencing token that does not grow.
type load struct {
	t *testing.T

	mu       sync.Mutex
	era      int                   // counts the moments at which Redis may have lost writes
	last     map[string]lock.Lease // of this era, by key
	sections map[lock.Locker]int
}

var loadKeys = []string{"guarded", "fenced", "fair"}

func startLoad(t *testing.T, lease time.Duration, connect func() redis.UniversalClient) *load {
	l := &load{t: t, last: map[string]lock.Lease{}, sections: map[lock.Locker]int{}}
	l.mu.Lock()
	defer l.mu.Unlock()
	var workers sync.WaitGroup
	for range 3 {
		rdb := connect()
		for _, key := range loadKeys {
			k, err := newLock(key, rdb, key, lock.WithLease(lease))
			must(t, err)
			l.sections[k] = 0
			for range 2 {
				workers.Go(func() { l.work(k, key) })
			}
		}
	}
	t.Cleanup(func() {
		workers.Wait()
		t.Logf("sections of each lock object: %v", slices.Sorted(maps.Values(l.sections)))
	})
	return l
}

func (l *load) work(k lock.Locker, key string) {
	for ; l.t.Context().Err() == nil; time.Sleep(10 * time.Millisecond) {
		l.mu.Lock()
		era := l.era
		l.mu.Unlock()
		_ = lock.Do(l.t.Context(), k, func(ctx context.Context) error { // awaitProgress notices lasting errors
			l.enter(k, key, era, lock.FromContext(ctx))
			time.Sleep(3 * time.Millisecond)
			return nil
		})
	}
}

func isValid(l lock.Lease) bool { return l.(lock.Timer).TimeLeft() > 0 }

// enter judges a lease that was asked for in the given era.
func (l *load) enter(k lock.Locker, key string, era int, held lock.Lease) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch last := l.last[key]; {
	case era != l.era || !isValid(held):
		return
	case last == nil:
	case isValid(last):
		l.t.Errorf("%s has two holders", key)
	case held.Fence() != 0 && held.Fence() <= last.Fence():
		l.t.Errorf("%s: token %d follows token %d", key, held.Fence(), last.Fence())
	}
	l.last[key] = held
	l.sections[k]++
}

// mayLoseWrites runs a fault, and compares no lease from before it with one from after it.
func (l *load) mayLoseWrites(fault func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	fault()
	l.era++
	clear(l.last)
}

// awaitProgress requires that every client gets each of its locks n more times within limit.
func (l *load) awaitProgress(n int, limit time.Duration) {
	l.t.Helper()
	l.mu.Lock()
	behind := maps.Clone(l.sections)
	l.mu.Unlock()
	soon(l.t, limit, fmt.Sprintf("every lock object has had %d more sections", n), func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		maps.DeleteFunc(behind, func(k lock.Locker, before int) bool { return l.sections[k] >= before+n })
		return len(behind) == 0
	})
}

// soon requires that a condition holds within limit. It counts short sleeps in place of reading
// the clock, so that a slow machine gets more time.
func soon(t *testing.T, limit time.Duration, what string, holds func() bool) {
	t.Helper()
	begun := time.Now()
	for slept := time.Duration(0); !holds(); slept += time.Millisecond {
		if slept > limit {
			t.Fatalf("%v have passed, and not yet: %s", limit, what)
		}
		time.Sleep(time.Millisecond)
	}
	t.Logf("after %v, %s", time.Since(begun).Round(time.Millisecond), what)
}

// The primary hangs with its connections open, or dies.
func TestSentinelFailoverUnderLoad(t *testing.T) {
	t.Parallel()
	const lease, readTimeout, replacement = 10 * time.Second, 5 * time.Second, 6 * time.Second
	for name, signal := range map[string]os.Signal{"hangs": syscall.SIGSTOP, "dies": syscall.SIGKILL} {
		t.Run(name, func(t *testing.T) {
			ctx, group, w := t.Context(), startSentinels(t), &world{t: t}
			connect := func() redis.UniversalClient {
				rdb := redis.NewFailoverClient(&redis.FailoverOptions{
					MasterName: sentinelMaster, SentinelAddrs: group.sentinels,
					Password: sentinelPassword, DB: sentinelDatabase, ReadTimeout: readTimeout,
				})
				t.Cleanup(func() { _ = rdb.Close() })
				return rdb
			}
			primary, replica := group.client(t, group.primary), group.client(t, group.replica)
			held := w.acquire(longLock(t, "fenced", connect(), key))
			next := begin(ctx, longLock(t, "fenced", connect(), key))
			eventually(t, "the replica has the key, and the waiter listens", func() bool {
				return replica.Exists(ctx, key).Val() == 1 && hasListener(ctx, primary, key)
			})
			busy := startLoad(t, lease, connect)
			busy.awaitProgress(50, time.Minute)

			busy.mayLoseWrites(func() { must(t, group.processes[group.primary].Process.Signal(signal)) })
			eventually(t, "the replica is promoted", func() bool { return role(t, replica)[0] == "master" })
			soon(t, replacement+readTimeout, "the waiter listens at the new primary", func() bool {
				return hasListener(ctx, replica, key)
			})
			busy.awaitProgress(1, lease+readTimeout) // a lost release leaves its key for a lease
			if len(next) > 0 {
				t.Fatal("the wait has ended, although the new primary kept the holder's key")
			}
			w.release(held)
			soon(t, turn+readTimeout, "the waiter has entered", func() bool { return len(next) > 0 })
			w.wantEntry(next, time.Minute)
			busy.awaitProgress(50, time.Minute)
		})
	}
}

func TestClusterReshardingUnderLoad(t *testing.T) {
	t.Parallel()
	addrs := startCluster(t)
	connect := func() redis.UniversalClient {
		rdb := redis.NewClusterClient(&redis.ClusterOptions{Addrs: addrs})
		t.Cleanup(func() { _ = rdb.Close() })
		return rdb
	}
	from, to := redis.NewClient(&redis.Options{Addr: addrs[0]}), redis.NewClient(&redis.Options{Addr: addrs[1]})
	defer func() { _, _ = from.Close(), to.Close() }()
	busy := startLoad(t, time.Hour, connect)
	for range testneeds.Size(1, 3) {
		for _, key := range loadKeys {
			busy.awaitProgress(10, time.Minute)
			if redis.HasErrorPrefix(from.Exists(t.Context(), key).Err(), "MOVED") {
				from, to = to, from
			}
			moveSlot(t, key, from, to)
			busy.awaitProgress(1, turn+time.Second) // a release is tried again each second
		}
	}
}

// moveSlot moves the slot of a key as redis-cli does, but slowly, and one key at a time.
func moveSlot(t *testing.T, key string, from, to *redis.Client) {
	ctx := t.Context()
	slot, target := int(from.ClusterKeySlot(ctx, key).Val()), to.ClusterMyID(ctx).Val()
	must(t, to.Do(ctx, "cluster", "setslot", slot, "importing", from.ClusterMyID(ctx).Val()).Err())
	must(t, from.Do(ctx, "cluster", "setslot", slot, "migrating", target).Err())
	host, port, _ := net.SplitHostPort(to.Options().Addr)
	for {
		time.Sleep(100 * time.Millisecond)
		keys, err := from.ClusterGetKeysInSlot(ctx, slot, 1).Result()
		must(t, err)
		if len(keys) == 0 {
			break
		}
		must(t, from.Migrate(ctx, host, port, keys[0], 0, time.Minute).Err())
	}
	for _, node := range []*redis.Client{to, from} {
		must(t, node.Do(ctx, "cluster", "setslot", slot, "node", target).Err())
	}
}
