package pool

import (
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/lockchaos/simrun/internal/base/egress"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// The bubble does not isolate the network. This file keeps a user's Go code from a real Redis.

// guardNetwork watches the writes of this child from now on.
func (s *server) guardNetwork(replies *os.File) {
	egress.LeaveDNS()
	err := egress.Watch(replies, s.beforeWrite)
	if err != nil && !errors.Is(err, errors.ErrUnsupported) {
		s.warn(fmt.Sprintf("this system cannot keep the test from a real Redis (%v); give each client e.Redis, or set Processes: true", err))
	}
}

// beforeWrite ends the process if the write is for a real Redis.
func (s *server) beforeWrite(w egress.Write) {
	const limits = "; no fault hits it, and it keeps its state from run to run"
	switch {
	case w.IsOwnServer: // each child has another port
		s.warn("the test uses a real server that it has started" + limits)
	case !w.IsForRedis():
		s.warn("the test uses the real service at " + w.Address + limits)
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
	writers, place := egress.Writers(), ""
	if len(writers) == 1 && lineOf(writers[0]) != "" {
		place = " (" + lineOf(writers[0]) + ")"
	}
	f := blame(check.Unfit, "a client connects to the real Redis at "+w.Address+place+
		"; replace it with e.Redis, or give it the Addr and the Dialer of e.Redis.Options()", writers)
	f.Code = check.OutsideBubble
	return f
}

// onceEach returns a function that passes each new warning to warn, which may be nil.
func onceEach(warn func(string)) func(string) {
	var seen sync.Map
	return func(warning string) {
		if _, isOld := seen.LoadOrStore(warning, true); !isOld && warn != nil {
			warn(warning)
		}
	}
}
