//go:build ci

package lock_test

import (
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
)

// narrowACL is the least that docs/library.md asks for, without channels.
const narrowACL = "~sale ~{sale}:fence ~{sale}:queue ~{sale}:released:* " +
	"+eval +evalsha +get +set +del +exists +incr +pttl +pexpire +hget +hset +hdel +hexists +zadd +zrange +zrem"

// newUser returns a client that has only the given rights.
func newUser(t *testing.T, admin *redis.Client, name, rules string) *redis.Client {
	t.Helper()
	must(t, admin.ACLSetUser(t.Context(), name, strings.Fields("reset resetchannels on nopass "+rules)...).Err())
	rdb := redis.NewClient(&redis.Options{Addr: admin.Options().Addr, Username: name, Password: "any"})
	t.Cleanup(func() { _ = rdb.Close() })
	return rdb
}

func TestNarrowACLIsEnough(t *testing.T) {
	t.Parallel()
	for name, channels := range map[string]string{"polling": "", "listening": " +publish +subscribe &{sale}:wake:*"} {
		for _, s := range []string{"fenced", "fair"} {
			t.Run(name+"/"+s, func(t *testing.T) {
				ctx, admin, w := t.Context(), startServer(t, testneeds.RedisServer(t)), &world{t: t}
				k := longLock(t, s, newUser(t, admin, name, narrowACL+channels), key)
				held := w.acquire(k)
				admin.ZAdd(ctx, "{sale}:queue", redis.Z{Member: "crashed#1@{sale}:wake:crashed"})
				admin.Expire(ctx, "{sale}:queue", 10*time.Hour)
				next := begin(ctx, k)
				eventually(t, "the waiter has tried to subscribe", func() bool {
					return strings.Contains(admin.Info(ctx, "commandstats").Val(), "cmdstat_subscribe")
				})
				_, err := lock.Held(ctx, held)
				must(t, err)
				w.release(held)
				w.wantEntry(next, time.Minute)
				_, err = k.(lock.Forcer).ForceRelease(ctx)
				must(t, err)
			})
		}
	}
}

// A service waits for several keys. It shares only one of them, and may not listen for another.
func TestEachKeyHasItsOwnChannel(t *testing.T) {
	for _, s := range []string{"fenced", "fair"} {
		ctx, admin, w := t.Context(), startServer(t, testneeds.RedisServer(t)), &world{t: t}
		shop := newUser(t, admin, "shop", "~* +@all &{shared}* &{shop}*")
		billing := newUser(t, admin, "billing", "~* +@all &{shared}*")
		for _, own := range []string{"forbidden", "shop"} {
			admin.HSet(ctx, own, "holder", 1)
			begin(ctx, longLock(t, s, shop, own))
		}
		eventually(t, "the shop listens for its own key", func() bool { return hasListener(ctx, admin, "shop") })
		held := w.acquire(longLock(t, s, billing, "shared"))
		next := begin(ctx, longLock(t, s, shop, "shared"))
		eventually(t, "the shop listens for the shared key", func() bool { return hasListener(ctx, admin, "shared") })
		w.release(held)
		w.wantEntry(next, time.Minute)
		for _, denial := range admin.ACLLog(ctx, 10).Val() {
			if denial.Username == "billing" {
				t.Errorf("%s: the release needed %s", s, denial.Object)
			}
		}
	}
}

// Redis does not undo a script that an ACL stops. A resent copy would take the key for its own,
// and read the token of the previous holder.
func TestNoKeyIsWrittenWithoutAToken(t *testing.T) {
	ctx, admin := t.Context(), startServer(t, testneeds.RedisServer(t))
	rdb := newUser(t, admin, "narrow", narrowACL+" -incr -hdel") // so nothing removes the evidence
	if _, err := longLock(t, "fenced", rdb, key).(lock.Trier).TryAcquire(ctx); err == nil {
		t.Error("the lock was acquired")
	}
	if admin.Exists(ctx, key).Val() != 0 {
		t.Error("the key was written")
	}
}
