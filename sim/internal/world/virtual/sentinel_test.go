package virtual_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// plannedFailover is what acrossFailover must see, in the simulation and with a real Sentinel.
var plannedFailover = []string{
	"old: GET before: replicated",
	"old: SET lock A NX: OK",
	"new: SET lock B NX: OK",
	"old: GET lock: A",
	"old: PEXPIRE lock: 1",
	"old: PEXPIRE lock: connection closed",
	"new: GET before: replicated",
	"new: GET lock: B",
	"new: PTTL lock: -1", // B set no expiry, so none of A's renewals has arrived
}

func TestPlannedFailoverInTheSimulation(t *testing.T) {
	var seen []string
	events := during(t, "failover: {lag: 10ms, old: primary, at: 5s}", func(ctx context.Context, e strategy.Env) {
		old := e.Redis.Conn()
		defer func() { _ = old.Close() }()
		seen, _ = acrossFailover(ctx, old, e.Redis, func() { time.Sleep(6 * time.Second) })
	})
	wantPlannedFailover(t, seen)
	if fired := events[history.Fired]; len(fired) != 2 {
		t.Errorf("fired %v, want the promotion and the closing of the connection", fired)
	}
}

func wantPlannedFailover(t *testing.T, seen []string) {
	t.Helper()
	if !slices.Equal(seen, plannedFailover) {
		t.Errorf("the clients saw\n\t%s\nwant\n\t%s", strings.Join(seen, "\n\t"), strings.Join(plannedFailover, "\n\t"))
	}
}

// acrossFailover takes one lock on both primaries, and renews it on the old one until that fails.
// failOver returns when fresh reaches the new primary. The result has each reply, without repetitions,
// and how long the renewals went on.
func acrossFailover(ctx context.Context, old *redis.Conn, fresh *redis.Client, failOver func()) (seen []string, lasted time.Duration) {
	note := func(step string, cmd *redis.Cmd) (ok bool) {
		seen = append(seen, step+": "+describeReply(cmd))
		return cmd.Err() == nil
	}
	old.Set(ctx, "before", "replicated", 0)
	failOver()
	begun := time.Now()
	note("old: GET before", old.Do(ctx, "GET", "before"))
	note("old: SET lock A NX", old.Do(ctx, "SET", "lock", "A", "NX", "PX", 30000))
	note("new: SET lock B NX", fresh.Do(ctx, "SET", "lock", "B", "NX"))
	note("old: GET lock", old.Do(ctx, "GET", "lock"))
	for time.Since(begun) < time.Minute && note("old: PEXPIRE lock", old.Do(ctx, "PEXPIRE", "lock", 30000)) {
		time.Sleep(100 * time.Millisecond)
	}
	lasted = time.Since(begun)
	note("new: GET before", fresh.Do(ctx, "GET", "before"))
	note("new: GET lock", fresh.Do(ctx, "GET", "lock"))
	note("new: PTTL lock", fresh.Do(ctx, "PTTL", "lock"))
	return slices.Compact(seen), lasted
}

// describeReply hides how a connection was closed, which depends on the timing and the system.
func describeReply(cmd *redis.Cmd) string {
	switch err := cmd.Err(); {
	case err == nil:
		return fmt.Sprint(cmd.Val())
	case errors.Is(err, io.EOF), errors.Is(err, syscall.ECONNRESET), errors.Is(err, syscall.EPIPE):
		return "connection closed"
	default:
		return err.Error()
	}
}
