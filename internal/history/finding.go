package history

// The classes of the findings that a Redis server adds to a history. Package check lists all classes.
const (
	ClassMemory    = "memory"    // the run exceeded its memory limit
	ClassKilled    = "killed"    // somebody else killed a process of the run
	ClassCrashed   = "crashed"   // the embedded Redis crashed
	ClassLacking   = "lacking"   // the embedded Redis lacks a feature; reported only if the run went wrong
	ClassElsewhere = "elsewhere" // the lock used an unwatched database; reported like ClassLacking, if its key was never seen
	ClassUnwatched = "unwatched" // the key could not be watched all the time
)
