package main

import (
	"maps"

	"github.com/lockchaos/simrun/sim/simtest"
)

// ownLocks are the locks whose shape no style has. A specimen names one in place of its style.
func ownLocks() map[string]simtest.Strategy {
	all := map[string]simtest.Strategy{}
	maps.Copy(all, neighbourLocks())
	maps.Copy(all, readWriteLocks())
	maps.Copy(all, closingLocks())
	return all
}

// ownCases are the cases of the catalogue that need such locks.
func ownCases() map[string]entryCase {
	pair := func(broken, sound, scenario string) entryCase {
		return entryCase{specimen{style: broken, scenario: scenario}, specimen{style: sound}}
	}
	return map[string]entryCase{
		"crossed-grant":      pair("channel-of-key", "channel-of-its-own", withNeighbours("database")),
		"reader-forgotten":   pair("marks-not-renewed", "marks", "long-readers"),
		"writer-not-alone":   pair("count-outlives-key", "sorted-set", "dead-reader"),
		"dead-reader-blocks": pair("shared-count", "sorted-set", "dead-reader"),
		"readers-take-turns": pair("exclusive-readers", "sorted-set", "readers-share"),
		"close-frees-key":    pair("close-tells-and-frees", "close-waits", "shutdown"),
	}
}
