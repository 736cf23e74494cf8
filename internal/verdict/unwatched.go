package verdict

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/reports/results"
)

// NameKeys says how to name the keys of a lock that does not use the one that it was given.
func NameKeys(lock string) string {
	if history.LanguageOf(lock) != "" {
		return "name its keys in the option watches"
	}
	return "name its keys in Strategy.Watches, or in a worker's lock.keys"
}

// withKeyAdvice completes the reason for too little evidence. Faults and required events wait for changes of the watched key.
func (c *Cell) withKeyAdvice(doubt string, r *results.Strategy) string {
	// Unknown runs add nothing to KeyUnused, so the probe must tell.
	lock, t := c.lock(), c.Probed
	isUnseen := t != nil && t.Barred == "" && !t.Keyed && !t.SharedClient && lock.Keyed() && !lock.HasHolders
	if doubt == "" || !isUnseen || len(r.Findings) > 0 {
		return doubt
	}
	return doubt + "; simrun sees no key of this lock, so " + NameKeys(r.Name)
}
