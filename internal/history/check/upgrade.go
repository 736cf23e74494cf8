package check

import (
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/required"
)

// Results and shards before version 5 have some facts only in the words of a sentence. This file
// recovers them for the readers of those files. The sentences here are the stored ones, and never change.

// OldFinding returns the Code and the Call of a stored finding. call is the stored Call, or "".
func OldFinding(class, detail, call string) (FindingCode, string) {
	switch method, panicked := strings.CutPrefix(detail, "panic in "); {
	case strings.HasPrefix(detail, "simrun itself stalled while it worked"):
		return OwnSpin, call
	case strings.HasPrefix(detail, "simrun itself stalled"):
		return OwnWait, call
	case strings.HasPrefix(detail, "virtual time is stuck: a mutex is held across I/O"):
		return MutexHeld, call
	case call == "" && class == "blocked":
		return "", history.OldBlockedCall(detail)
	case call == "" && panicked:
		method, _, _ = strings.Cut(method, ":")
		return "", history.CallOf(method)
	}
	return "", call
}

// OldReason returns the kind of a stored reason why the required events did not happen.
func OldReason(sentence string) required.Kind {
	switch {
	case sentence == "no work was done: the lock aborted every section, even without a fault":
		return required.NoWork
	case strings.HasPrefix(sentence, "the lock chooses a lease of "):
		return required.LongLease
	case sentence == "no acquire failed when its time was up, so the lock may ignore its context":
		return required.NoTimeout
	case sentence == "the lock lets nobody in until a replica confirms the grant, and none does in time":
		return required.Unconfirmed
	}
	return required.Other
}
