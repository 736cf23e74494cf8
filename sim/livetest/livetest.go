//go:build !wasip1

// Package livetest tests your lock in `go test` in real time, with a process for each client. Its only
// function is [Test]. Use it for a lock that package simtest cannot run, such as one that takes only an address
// and needs cgo. Only the call differs from a test with package simtest:
//
//	func TestLock(t *testing.T) {
//		livetest.Test(t, simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
//			l := ours.Dial(e.Redis.Options().Addr, e.Key, e.Lease)
//			return &simtest.Methods{Lock: l.Lock, Unlock: l.Unlock}, nil
//		}})
//	}
//
// It needs no installed Redis, and runs on Linux, macOS and BSD.
package livetest

import (
	"testing"

	"github.com/lockchaos/simrun/sim/adapter"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/gotest/livemode"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

func init() {
	if testing.Testing() {
		livemode.ServeHelper()
	}
}

// Test is [github.com/lockchaos/simrun/sim/simtest.Test] in real time. Each client is a process
// that runs the calling test up to this call, and Env.Redis has a real loopback address.
//
// The scenarios run side by side, with one seed unless -simrun.seeds says otherwise. That takes
// two or three minutes, and longer if the lock ignores Env.Lease. A scenario that does not fit
// into go test's -timeout is unknown.
//
// Long scenarios first run faster, with a shorter Env.Lease. A failure counts only after a run in
// real time has shown it, so the lock may have intervals of its own.
func Test(t *testing.T, s adapter.Strategy, scenarios ...string) {
	t.Helper()
	gotest.TestLive(t, strategy.Of(s), livemode.Mode, scenarios...)
}
