// Package subject has the locks of the comparison: those of the kit, and a few that provoke what none of them does.
package subject

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
	"github.com/lockchaos/simrun/sim/simtest"
)

type step = func(context.Context) error

var tries = map[string]func(simtest.Env) step{
	"subject/refuses": refuses, "subject/takes-over": takesOver, "subject/is-killed": isKilled,
}

// Lock returns the lock with a name.
func Lock(name string) simtest.Strategy {
	try, isOwn := tries[name]
	if !isOwn {
		return kit.Public(name)
	}
	return simtest.Strategy{Name: name, New: func(e simtest.Env) (lock.Locker, error) {
		return &simtest.Methods{TryLock: try(e), Unlock: func(ctx context.Context) error { return e.Redis.Del(ctx, e.Key).Err() }}, nil
	}}
}

// refuses sends a command that Redis rejects, so nobody enters.
func refuses(e simtest.Env) step {
	return func(ctx context.Context) error { return e.Redis.Do(ctx, "set", e.Key, e.Owner, "nx", "px", 0).Err() }
}

// takesOver sets no expiry, and ends a lock-out after two minutes.
func takesOver(e simtest.Env) step {
	var since time.Time
	n := 0
	return simtest.Try(func(ctx context.Context) (bool, error) {
		n++
		won, err := e.Redis.SetNX(ctx, e.Key, fmt.Sprint(e.Owner, n), 0).Result()
		if won || since.IsZero() {
			since = time.Now()
		} else if time.Since(since) > 2*time.Minute {
			since = time.Now()
			e.Redis.Del(ctx, e.Key)
		}
		return won, err
	})
}

// isKilled ends its own process, as the kernel does when memory runs out.
func isKilled(simtest.Env) step {
	return func(context.Context) error {
		self, err := os.FindProcess(os.Getpid())
		if err != nil {
			return err
		}
		return self.Kill()
	}
}
