package clients

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	redis8 "github.com/go-redis/redis/v8"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// go-redis v8 sends a command from a goroutine of its own if the context can end.
func TestFindingsHaveALineWithGoRedis8(t *testing.T) {
	const childVariable = "LINES_TEST_CHILD"
	if os.Getenv(childVariable) == "" {
		t.Setenv(childVariable, "1")
		dir := t.TempDir()
		out, _ := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-simrun.seeds=1", "-simrun.out="+dir).CombinedOutput() // it must fail
		if !strings.Contains(string(out), "lines_test.go:50: no-renewal") {
			t.Errorf("no-renewal is not at the line of its SET:\n%s", out)
		}
		files, _ := filepath.Glob(filepath.Join(dir, "*", "*", "results.json")) // the pattern is valid
		if stored, err := os.ReadFile(strings.Join(files, "")); !strings.Contains(string(stored), `"costly_sites"`) {
			t.Errorf("the probe has not seen that these lines are costly (%v)", err)
		}
		return
	}
	simtest.Test(t, simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
		rdb := GoRedis8(e)
		return &simtest.Methods{
			TryLock: simtest.Try(func(ctx context.Context) (won bool, err error) {
				err = rdb.Watch(ctx, func(tx *redis8.Tx) error {
					won, err = setIfFree(ctx, tx, e)
					return err
				}, e.Key)
				return won, err
			}),
			Unlock: func(ctx context.Context) error { return rdb.Del(ctx, e.Key).Err() },
		}, nil
	}}, "expiry")
}

// setIfFree has the line that the finding must name.
func setIfFree(ctx context.Context, tx *redis8.Tx, e simtest.Env) (bool, error) {
	return tx.SetNX(ctx, e.Key, e.Owner, e.Lease).Result()
}

// It sends nothing under a context that has ended.
func TestACancelledHandlerHasTheLineOfItsRelease(t *testing.T) {
	const childVariable = "LINES_TEST_CHILD"
	if os.Getenv(childVariable) == "" {
		t.Setenv(childVariable, "1")
		out, _ := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-simrun.seeds=1").CombinedOutput() // it must fail
		if !strings.Contains(string(out), "lines_test.go:70: release-under-ended-context") {
			t.Errorf("the defect is not at the line of its DEL:\n%s", out)
		}
		return
	}
	simtest.Test(t, simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
		rdb := GoRedis8(e)
		return &simtest.Methods{Do: func(ctx context.Context, work func(context.Context) error) error {
			if won, err := rdb.SetNX(ctx, e.Key, e.Owner, e.Lease).Result(); !won {
				return err
			}
			defer func() { rdb.Del(ctx, e.Key) }()
			return work(ctx)
		}}, nil
	}}, "cancelled-release")
}
