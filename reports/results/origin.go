package results

import (
	"cmp"
	"strings"

	"github.com/lockchaos/simrun/internal/sweep"
)

// Origin says where a scenario comes from.
type Origin string

// The origins.
const (
	FromLibrary      Origin = "library"       // built in; flags may have changed it
	FromFile         Origin = "file"          // the user wrote it
	FromSweep        Origin = "sweep"         // one run of a sweep
	FromGuarantee    Origin = "guarantee"     // one run that measures a limit
	FromDeclaredWork Origin = "declared-work" // it has the lease and the work that the lock declares
)

// From returns the scenario's origin. For a file that does not store it, it derives the origin from the name.
func (sc Scenario) From() Origin {
	if sc.Origin != "" {
		return sc.Origin
	}
	if sc.File != "" {
		return FromFile
	}
	if _, isRun := sweep.Parse(sc.Name); isRun {
		return FromSweep
	}
	switch { // the rest of such a name differs between versions
	case strings.HasPrefix(sc.Name, "declared-"):
		return FromDeclaredWork
	case strings.HasPrefix(sc.Name, "limit-"):
		return FromGuarantee
	}
	return FromLibrary
}

// Family returns the name by which a user accepts something in this scenario. For a run of a sweep that is its
// workload, such as sweep-brisk, because the names of the runs change with the lock.
func (sc Scenario) Family() string {
	if sc.From() == FromSweep {
		return sweep.Family(sc.Name)
	}
	return cmp.Or(sc.Repeats, sc.Name)
}
