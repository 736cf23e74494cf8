package wording

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
)

// lockForm has the words for one way in which users bring their lock. A field is empty if that form has no
// such setting.
type lockForm struct {
	place                         string // where its settings stand
	permits, claim, silentRelease string // settings, as they are written there
	key, lease                    string // what simrun gives to the lock
	watches                       string // the setting that names its keys, with %s for their list
	roundUp                       string // the lease in whole seconds
	checkAcquire                  string // what to look at if nobody gets the lock
	acquireLives                  string // completes "it renews only while"
	testClock                     string // how to test a lock that reads a clock
	takesCap                      bool
}

var (
	goStrategy = lockForm{
		place: "Strategy", permits: "Permits: N", claim: "Claim: true", silentRelease: "SilentRelease: true",
		key: "Env.Key", lease: "Env.Lease", roundUp: "int(math.Ceil(e.Lease.Seconds()))", takesCap: true,
		watches:      "Watches: func(key string) []string { return []string{%s} }",
		checkAcquire: "Check Methods.Lock or TryLock: it must return nil once it holds the lock. Do must call work.",
		acquireLives: "the context of Lock lives (if that is meant, set Methods.KeepContext)",
		testClock:    " (pass it Env.Now to test that)",
	}
	pythonAdapter = lockForm{
		place: "options", permits: `"permits": N`, claim: `"claim": True`, silentRelease: `"silent_release": True`,
		key: "env.key", lease: "env.lease", roundUp: "math.ceil(env.lease)", takesCap: true,
		watches:      `"watches": [%s]`,
		checkAcquire: "Check the adapter's acquire: it must report success once it holds the lock.",
		acquireLives: "its acquire is not cancelled",
	}
	nodeAdapter = lockForm{
		place: "options", permits: "permits: N", claim: "claim: true", silentRelease: "silentRelease: true",
		key: "env.key", lease: "env.lease", roundUp: "Math.ceil(env.lease / 1000)", takesCap: true,
		watches:      "watches: [%s]",
		checkAcquire: pythonAdapter.checkAcquire,
		acquireLives: pythonAdapter.acquireLives,
	}
	javaAdapter = lockForm{
		place: "options", permits: `"permits", N`, claim: `"claim", true`, silentRelease: `"silentRelease", true`,
		key: "env.key()", lease: "env.lease()", roundUp: "(env.lease().toMillis() + 999) / 1000", takesCap: true,
		watches:      `"watches", java.util.List.of(%s)`,
		checkAcquire: pythonAdapter.checkAcquire,
		acquireLives: pythonAdapter.acquireLives,
	}
	lockSpec = lockForm{
		place: "the lock spec", permits: "permits: N", claim: "claim: true", key: "KEY", lease: "LEASE",
		checkAcquire: "Check the steps of acquire, and the replies that they expect.",
		acquireLives: pythonAdapter.acquireLives,
	}
	workerProgram = lockForm{
		place: "the field lock of the worker's answer to start", permits: `"permits": N`, key: "the request's key", lease: "the request's lease_ms",
		checkAcquire: "Check the worker's answer to acquire.",
		acquireLives: pythonAdapter.acquireLives,
	}
)

// add says where to write a setting. It returns "" if the form lacks that setting.
func (f lockForm) add(setting string) string {
	if setting == "" {
		return ""
	}
	return "add to " + f.place + ": " + setting
}

func (v Review) form() lockForm { return formOf(v.Lock, v.Worker) }

func formOf(lock string, isWorker bool) lockForm {
	switch language := history.LanguageOf(lock); {
	case isWorker:
		return workerProgram
	case language == history.Python:
		return pythonAdapter
	case language == history.Node:
		return nodeAdapter
	case language == history.Java:
		return javaAdapter
	case lockinfo.IsSpecPath(lock):
		return lockSpec
	}
	return goStrategy
}
