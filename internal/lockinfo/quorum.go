package lockinfo

import "github.com/lockchaos/simrun/scenarios"

// quorumServers is how many servers a quorum lock gets, unless a scenario has more than one.
const quorumServers = 3

// FaultsLeftOut names the kinds of fault that the lock's test leaves out.
func (l Lock) FaultsLeftOut() []string {
	if !l.Quorum {
		return nil
	}
	return []string{
		// Independent servers take the place of replicas.
		"replicas and failovers",
		// A sound renewal may restore lost keys, and relies on the others to stay. The redlock scenarios take some keys.
		"a renewal after all servers lose the key",
		// The workload poolquorum gets no faults.
		"faults in a small shared pool",
	}
}

// Suits reports whether a built-in scenario is part of the lock's test.
func (l Lock) Suits(sc *scenarios.Scenario) bool {
	if l.Quorum {
		return !sc.Library.SkipsQuorum
	}
	return sc.Servers <= 1
}

// OnItsServers returns a scenario of the library with several servers, if it is part of the test of a user's quorum
// lock. Its faults then hit all of them. The reference lock keeps one server, because its expectations are for that.
func (l Lock) OnItsServers(sc *scenarios.Scenario) *scenarios.Scenario {
	needsServers := l.Quorum && !IsBuiltin(l.Name) && sc.Servers <= 1
	isInItsTest := sc.Origin == scenarios.FromLibrary && sc.FitToLock && l.Suits(sc)
	if !needsServers || !isInItsTest {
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
