package gotest

import (
	"context"
	"sync"
	"testing"

	"github.com/lockchaos/simrun/internal/base/egress"
	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/sim/internal/shim/golang"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// guarded returns a call whose runs reach no real server or file, on a system whose kernel cannot hold them back. It
// tries hooks, and then processes, which it notes in s. If both fail, each child refuses to run the lock.
func (c call) guarded(ctx context.Context, t *testing.T, s *strategy.Strategy) call {
	t.Helper()
	if s.Unguarded || s.Info().Spec || egress.Check() == nil {
		return c
	}
	var err error
	if c.program, err = withHooks(ctx, t); err == nil || ctx.Err() != nil {
		return c
	}
	announce(t, "simrun: warning: the test cannot be built with a guard for real servers and files: "+err.Error())
	if !mayFallBack(*s) {
		return c
	}
	if c, err = c.withProcesses(ctx, t, *s); err != nil {
		announce(t, "simrun: warning: nor can the lock run in simulated processes: "+err.Error())
	}
	s.Processes = err == nil
	return c
}

// hooked is the path of this test binary with hooks, or empty. All its tests share it.
var hooked struct {
	sync.Mutex
	path string
}

func withHooks(ctx context.Context, t *testing.T) (_ string, err error) {
	hooked.Lock()
	defer hooked.Unlock()
	if hooked.path != "" {
		return hooked.path, nil
	}
	reaper, err := proc.StartReaper()
	if err != nil {
		return "", err
	}
	outward := ancestry(t)
	outward[len(outward)-1].Cleanup(func() {
		children.End() // Windows cannot remove a program that runs
		hooked.path = ""
		_ = reaper.Close() // it removes the folder
	})
	folder, err := proc.NewTempFolder(reaper)
	if err != nil {
		return "", err
	}
	defer showBuild(t, "the test with a guard")()
	hooked.path, err = golang.BuildWithHooks(ctx, startDir, folder.Path)
	return hooked.path, err
}
