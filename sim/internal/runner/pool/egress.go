package pool

import (
	"fmt"
	"net"
	"os"
	"slices"
	"sync"

	"github.com/lockchaos/simrun/internal/base/egress"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// The bubble does not isolate the network. This file keeps a user's Go code from a real Redis.

// Any later change of the resolver would race with the goroutines of the user's TestMain.
func init() {
	if IsChild() {
		egress.RefuseInventedNames(net.DefaultResolver)
	}
}

// guardNetwork watches the writes of this child from now on.
func (s *server) guardNetwork(replies *os.File) {
	egress.PrepareLookups()
	if err := egress.Watch(replies, s.beforeWrite); err != nil {
		s.warn(fmt.Sprintf("this system cannot keep the test from a real Redis (%v); give each client e.Redis, or set Processes: true", err))
	}
}

// beforeWrite ends the process if a run writes to a real Redis.
func (s *server) beforeWrite(w egress.Write) {
	const limits = "; no fault hits it, and it keeps its state from run to run"
	switch {
	case w.IsOwnServer: // each child has another port
		s.warn("the test uses a real server that it has started" + limits)
	case !w.IsForRedis():
		s.warn("the test uses the real service at " + w.Address + limits)
	case w.IsOfBackgroundClient():
		s.warn("a goroutine of the test's set-up uses the real Redis at " + w.Address + placeOf(w) + "; it may read, but any other command blocks it")
	default:
		s.warn("a command for the real Redis at " + w.Address + " was not sent")
		_ = s.send(reply{Stall: new(realRedis(w))})
		os.Exit(3)
	}
}

func (s *server) warn(warning string) { _ = s.send(reply{Warning: warning}) } // the run's outcome reports a broken pipe

func realRedis(w egress.Write) check.Finding {
	if w.HasRedisPort() { // in processes, that address reaches the simulated Redis
		return check.Finding{Class: check.Unfit, Code: check.OwnConnections, Detail: virtual.OwnConnections}
	}
	f := blame(check.Unfit, "a client connects to the real Redis at "+w.Address+placeOf(w)+
		"; replace it with e.Redis, or give it the Addr and the Dialer of e.Redis.Options()", []stack.Goroutine{w.Writer})
	f.Code = check.OutsideBubble
	return f
}

func placeOf(w egress.Write) string {
	if line := lineOf(w.Writer); line != "" {
		return " (" + line + ")"
	}
	return ""
}

// Warnings collects the warnings of a test's pools for its results.
type Warnings struct {
	mu  sync.Mutex
	all []string
}

// Collect returns a function for Options.Warn that passes each new warning to show.
func (w *Warnings) Collect(show func(string)) func(string) {
	return func(warning string) {
		w.mu.Lock()
		defer w.mu.Unlock()
		if !slices.Contains(w.all, warning) {
			w.all = append(w.all, warning)
			show(warning)
		}
	}
}

// All returns the warnings so far, sorted.
func (w *Warnings) All() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Sorted(slices.Values(w.all))
}
