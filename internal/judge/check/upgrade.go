package check

import (
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/required"
)

// Older results and shards have some facts only in the words of a sentence. This file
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

// oldRules has a phrase of the evidence for each rule that a library's flaw listed in results before version 8,
// and in shards before version 7.
var oldRules = []struct{ defect, phrase, rule string }{
	{"acquire-leaves-key", "arrived late", "late-try"},
	{"acquire-leaves-key", "neither entered nor removed", "unseen-grant"},
	{"acquire-not-idempotent", "late try, which counted too", "late-try-counted"},
	{"acquire-not-idempotent", "one release did not undo", "copy-counted"},
	{"acquire-not-idempotent", "did not recognize", "own-key-refused"},
	{"late-grant-trusted", "after the end of its lease", "late-grant"},
	{"loss-not-reported", "nothing notified", "no-notice"},
	{"missed-wakeup", "waited for a message that did not come", "no-message"},
	{"no-deadline", "was not stopped when", "not-stopped"},
	{"rare-renewal", "and that try failed", "only-try"},
	{"release-hides-loss", "removed nothing", "silent-release"},
	{"release-not-retried", "was not repeated", "failed-release"},
	{"renewal-result-ignored", "asked Redis after the loss", "refusal-ignored"},
	{"renewal-stops", "did not renew in the last", "silent"},
	{"renews-after-release", "renewed its key after the release", "renewed"},
	{"subscription-leak", "subscription to redisson_lock__channel", "after-fault"},
}

// OldRuleName returns the name of the rule behind a cause of such a file, or "" if no flaw listed it.
func OldRuleName(defect, evidence string) string {
	for _, old := range oldRules {
		if old.defect == defect && strings.Contains(evidence, old.phrase) {
			return old.rule
		}
	}
	return ""
}
