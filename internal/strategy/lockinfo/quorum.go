package lockinfo

import (
	"slices"

	"github.com/lockchaos/simrun/scenarios"
)

// quorumServers is how many servers a quorum lock gets, unless a scenario has more than one.
const quorumServers = 3

// oneServerFaults lists the kinds of fault that the test of a quorum lock leaves out, with their built-in scenarios.
var oneServerFaults = []struct {
	kind      string
	scenarios []string
}{
	// Independent servers take the place of replicas.
	{"replicas and failovers", []string{"failover", "planned-failover", "replica-stall", "lagging-replica"}},
	// A sound renewal may restore lost keys, and relies on the others to stay. The redlock scenarios take some keys.
	{"a renewal after all servers lose the key", []string{"clock-jump", "eviction", "redis-restart", "resurrect-evicted"}},
	// The workload poolquorum gets no faults.
	{"faults in a small shared pool", nil},
}

// FaultsLeftOut names the kinds of fault that the lock's test leaves out.
func (l Lock) FaultsLeftOut() (kinds []string) {
	if !l.Quorum {
		return nil
	}
	for _, f := range oneServerFaults {
		kinds = append(kinds, f.kind)
	}
	return kinds
}

// Suits reports whether a built-in scenario is part of the lock's test.
func (l Lock) Suits(sc *scenarios.Scenario) bool {
	if !l.Quorum {
		return sc.Servers <= 1
	}
	for _, f := range oneServerFaults {
		if slices.Contains(f.scenarios, sc.Name) {
			return false
		}
	}
	return true
}

// OnItsServers returns a scenario of the library with several servers, if it is part of the test of a user's quorum
// lock. Its faults then hit all of them. The reference lock keeps one server, because its expectations are for that.
func (l Lock) OnItsServers(sc *scenarios.Scenario) *scenarios.Scenario {
	needsServers := l.Quorum && !IsBuiltin(l.Name) && sc.Servers <= 1
	if !needsServers || !sc.FitToLock || !slices.Contains(scenarios.Names(), sc.Name) || !l.Suits(sc) {
		return sc
	}
	s := *sc
	s.Servers = quorumServers
	if !s.IsBuiltin() { // a changed copy may have a replica, or too many clients
		if _, err := s.Draft().Scenario(); err != nil {
			return sc
		}
	}
	return &s
}
