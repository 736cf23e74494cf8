package lockinfo

import "github.com/lockchaos/simrun/scenarios"

// MaxThreads is the limit for all clients of a scenario together.
const MaxThreads = 200

// ForPermits returns the scenario with enough clients to fill a semaphore. It adds none if a run
// cannot have that many, because they would only cost time.
func ForPermits(sc *scenarios.Scenario, permits int) *scenarios.Scenario {
	if permits <= 1 || permits > MaxThreads || len(sc.Happens) == 0 {
		return sc
	}
	s := *sc
	s.Clients += max(0, min(permits-1, MaxThreads/max(s.Client.Threads, s.Servers)-s.Clients))
	return &s
}
