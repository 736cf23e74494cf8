package lockinfo

import (
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
)

// anyServer lists the faults that need no Redis. A new fault is for Redis only until it is added.
var anyServer = []string{
	"pause", "hang", "block", "crash", "cancel", "partition", "toxic", "reset", "reply-lost", "message", "delayed-write",
	"clock-jump", "clock-rate", "client-clock", "redis-restart", "client-kill", "client-pause", "noop",
}

// Reaches reports whether the fault can reach the lock's server.
func (l Lock) Reaches(fault *chaos.Spec) bool {
	return !l.OwnServer || slices.Contains(anyServer, fault.Name)
}

// WorkNotWrapped is why a scenario with failing work does not apply to some locks.
const WorkNotWrapped = "the adapter does not wrap the work in your code"

// NotApplicable says why the scenario cannot be run with the lock, or returns "".
func (l Lock) NotApplicable(sc *scenarios.Scenario) string {
	if l.Claim && needsRelease(sc) {
		return "the lock is a claim, and the scenario needs a release"
	}
	if l.UntilExit && (needsRelease(sc) || needsLaterCalls(sc)) {
		return "a holder stays until its process ends, and the scenario needs a release"
	}
	if !l.Claim && sc.Client.Period() > 0 {
		return "a periodic job needs a claim, which keeps its key; after a release, a late server would run the job again"
	}
	if !l.OwnServer {
		return ""
	}
	if what := l.redisOnly(sc); what != "" {
		return "the lock has its own server, and " + what + " needs Redis"
	}
	return ""
}

// Untested says why runs without a violation are no pass, or returns "". A lock on one server
// never meets the faults of the other servers.
func (l Lock) Untested(sc *scenarios.Scenario) string {
	if sc.Servers <= 1 || l.Quorum {
		return ""
	}
	return "the lock uses one server, so a scenario about a quorum can fail it, but not pass it"
}

// needsRelease reports whether a fault waits for a release, or for a later grant that clients
// with few attempts get only after a release. A client with several keys must be able to give one back.
func needsRelease(sc *scenarios.Scenario) bool {
	return sc.Client.Keys > 1 || sc.Client.StopsAtFault || slices.ContainsFunc(sc.Faults, func(f chaos.Plan) bool {
		atRelease := f.On == chaos.Unlocking || f.On == string(history.Unlocked)
		return atRelease || (f.On == string(history.Locked) && f.Nth > 1 && sc.Client.Attempts > 0)
	})
}

// needsLaterCalls reports whether a scenario is about what a process does after its first hold.
func needsLaterCalls(sc *scenarios.Scenario) bool {
	c := sc.Client
	isLate := func(f chaos.Plan) bool {
		onceEach := f.On == string(history.Waiting) || f.On == string(history.Entered)
		return f.On == string(history.Releasing) || f.On == string(history.Released) || onceEach && f.Nth > sc.Clients
	}
	aboutRelease := c.ReleaseCancelled || c.RequestDeadline.Max > 0 || c.ReleaseRetry > 0 || c.LateCommit.Max > 0 || c.Depth > 1 || c.Closes || c.ShutsDown
	return aboutRelease || c.HasFailingWork() || c.StopsAtFault || c.Threads > 1 || c.Neighbours != "" || slices.ContainsFunc(sc.Faults, isLate)
}

// redisOnly names the first part of the scenario that needs Redis.
func (l Lock) redisOnly(sc *scenarios.Scenario) string {
	switch c := sc.Client; {
	case sc.Servers > 1:
		return "a scenario with several servers"
	case sc.ReplicaLag > 0:
		return "a replica"
	case c.Neighbours != "":
		return "a neighbour"
	case c.Pool > 0 || c.PoolBusy.Max > 0:
		return "a limited connection pool"
	case c.ReplyTimeout > 0:
		return "another reply timeout"
	case c.Closes && !l.ShutsDown:
		return "closing the client"
	}
	for _, f := range sc.Faults {
		switch m, _ := f.Fault.(chaos.Message); {
		case !l.Reaches(f.Spec):
			return "the fault " + f.Spec.Name
		case m.Do == chaos.Duplicate:
			return "a duplicated command"
		case m.Do == chaos.Error || m.Do == chaos.HalfOpen:
			return "a message fault with do: " + m.Do
		case f.Script != "" || f.On == chaos.Subscribing || f.On == string(history.Published) || m.Published:
			return "a fault at a script or subscription"
		}
	}
	return ""
}
