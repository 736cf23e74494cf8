package lock_test

import (
	"archive/zip"
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
)

// A client that runs the scripts of commit 24929e4 takes turns with today's lock.
func TestRollingUpgrade(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		ctx := w.t.Context()
		rdb, link := w.client()
		link.setLatency(time.Microsecond)
		old := func(script string, keys []string, args ...any) *redis.Cmd {
			source, err := os.ReadFile("testdata/24929e4/" + script)
			w.wantErr(err, nil)
			return rdb.Eval(ctx, string(source), keys, args...)
		}
		const id, place, queue, woken = "old:#1", "old:#1@{sale}:wake:#1", "{sale}:queue", "{sale}:turn"
		ask := func() {
			w.wantErr(old("acquire.lua", []string{key, "{sale}:released", queue, woken}, id, 60000, 3000, place, 1).Err(), nil)
		}
		sub := rdb.Subscribe(ctx, "{sale}:wake:#1")
		defer func() { _ = sub.Close() }()
		_, _ = sub.Receive(ctx)

		k, _ := w.lock(s, "new")
		held := w.acquire(k)
		for _, section := range []time.Duration{0, 10 * time.Second} {
			// The upgrade has ended their processes. There are two, because the second in line always gets a message.
			rdb.ZAdd(ctx, queue, redis.Z{Member: "gone:#1@{sale}:wake:gone#1"}, redis.Z{Member: "gone:#2@{sale}:wake:gone#2"})
			ask()
			w.wantOwner("new")
			time.Sleep(section)
			w.release(held)
			got, err := sub.ReceiveTimeout(ctx, time.Millisecond)
			if m, ok := got.(*redis.Message); !ok || m.Payload != "0 "+place {
				w.t.Fatalf("after a section of %v the old waiter got %v, %v", section, got, err)
			}
			if s == "fair" { // no newcomer passes the old waiter
				_, err := k.(lock.Trier).TryAcquire(ctx)
				w.wantErr(err, lock.ErrNotAcquired)
			}
			ask()
			next := begin(w.within(turn), k)
			time.Sleep(7 * time.Millisecond)
			w.wantOwner("old")
			old("release.lua", []string{key, queue, woken}, id, 3000, "")
			if held = <-next; held == nil {
				w.t.Fatal("the new waiter missed the old release")
			}
		}
		w.release(held)
	})
}

// The released versions come from the repository's history.
func TestAllVersionsShareAKey(t *testing.T) {
	t.Parallel()
	server, dir := startServer(t, testneeds.RedisServer(t)), t.TempDir()
	for _, commit := range []string{"24929e4", "59c4a14", "7fe02201", "39674926", "2e7ee16b"} {
		archive, err := exec.Command("git", "-C", "..", "archive", "--format=zip", commit+":lock").Output()
		if err != nil {
			testneeds.Missing(t, "the git history with commit "+commit+" is missing; try git fetch --unshallow")
		}
		files, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
		must(t, err)
		must(t, os.CopyFS(filepath.Join(dir, commit), files))
	}
	must(t, os.CopyFS(filepath.Join(dir, "lock"), os.DirFS(".")))
	for _, name := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(filepath.Join("..", name))
		must(t, err)
		must(t, os.WriteFile(filepath.Join(dir, name), text, 0o600))
	}
	program := filepath.Join(dir, "versions.exe")
	if out, err := exec.Command("go", "build", "-C", dir, "-o", program, "./lock/testdata/versions").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute)
	defer cancel()
	out, err := exec.CommandContext(ctx, program, server.Options().Addr, testneeds.Size("300", "10000")).CombinedOutput()
	t.Logf("%s", out)
	must(t, err)
}

// Without a message, a waiter of an older version sleeps for a lease.
func TestOldWaiterBehindAFrozenOneIsTold(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		const frozen, live = "{sale}:wake:frozen#1", "{sale}:wake:live#1"
		ctx := w.t.Context()
		k, _ := w.lock(s, "a")
		l := w.acquire(k)
		old, _ := w.client()
		sub := old.Subscribe(ctx, frozen, live)
		defer func() { _ = sub.Close() }()
		old.ZAdd(ctx, "{sale}:queue", redis.Z{Score: 1, Member: "frozen#2@" + frozen}, redis.Z{Score: 2, Member: "live#2@" + live})
		w.release(l)
		for {
			got, err := sub.ReceiveTimeout(ctx, time.Second)
			if err != nil {
				w.t.Fatalf("the second waiter got no message: %v", err)
			}
			if m, ok := got.(*redis.Message); ok && m.Payload == "0 live#2@"+live {
				return
			}
		}
	})
}
