package explain

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
)

var phrases = map[history.Kind]string{
	history.Waiting:       "asks for the lock",
	history.Acquired:      "is told that it has the lock",
	history.Refused:       "does not get the lock",
	history.Entered:       "A enters",
	history.Read:          "reads stock",
	history.Checked:       "checks its lease",
	history.Wrote:         "writes stock",
	history.Rejected:      "refuses a write",
	history.Unanswered:    "gives up waiting",
	history.SoldOut:       "nothing left to sell",
	history.Noticed:       "notices that",
	history.Aborted:       "rolled its section back",
	history.Reentered:     "once more",
	history.InnerReleased: "one of its entries",
	history.Extended:      "cannot extend",
	history.Closed:        "closes its lock",
	history.Left:          "leaves",
	history.Releasing:     "releases the lock",
	history.Released:      "fails to release",
	history.GaveUp:        "goes on without",
	history.Crashed:       "dies",
	history.Restarted:     "starts again",
	history.Done:          "is done",
	history.Accessed:      "A uses",
	history.Violated:      "breaks the rule",
	history.Command:       `sends GET "k" → nil`,
	history.Locked:        "acquires the lock",
	history.Renewed:       "renews",
	history.Joined:        "counts itself",
	history.Unlocked:      "removes its key",
	history.Voted:         "holds the key for",
	history.Expired:       "expires",
	history.OtherCommand:  `sends GET "k" → nil`,
	history.Shortened:     "the life of its key",
	history.Changed:       "changes the key's value",
	history.Rewritten:     "replaces the value",
	history.Signalled:     "reports a loss",
	history.Retrying:      "will try again",
	history.AtReplica:     "to the replica",
	history.AtOldPrimary:  "the old primary",
	history.Errored:       `GET of client A with "x"`,
	history.Undelivered:   `GET "k" of client A never reaches`,
	history.Denied:        "GET of client A with x",
	history.SameToken:     "the same token",
	history.Queued:        "adds an entry",
	history.Dequeued:      "in x is gone",
	history.Neighbour:     "another lock",
	history.Rested:        "skipped its polls",
	history.Occupied:      "all connections",
	history.Published:     "a published message",
	history.Scripted:      "calls GET",
	history.Misread:       "reads its clock",
	history.WorkFailed:    "the work of",
	history.Raised:        "fails with",
	history.Logged:        "standard error",
	history.Unsupported:   "cannot get",
	history.Unkept:        "never held the key",
	history.Fired:         "fires",
	history.Over:          "is over",
	history.Unfired:       "cannot take effect",
	history.Finding:       "finding:",
	history.Residue:       "left behind",
	history.End:           "the run ends",
}

func TestEachKindOfEventHasItsOwnSentence(t *testing.T) {
	kindOf := map[string]history.Kind{}
	for _, kind := range history.Kinds {
		e := history.Event{Seq: 1, Kind: kind, Client: "A", Owner: "A", Detail: "get", Text: "x", KeyName: "k", Result: history.NilResult}
		got := Follow(history.Header{Clients: []string{"A"}}, nil).Event(&e)
		if want := phrases[kind]; want == "" || !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want the phrase %q", kind, got, want)
		}
		if other, taken := kindOf[got]; taken && !e.IsAnyCommand() {
			t.Errorf("%s has the sentence of %s: %q", kind, other, got)
		}
		kindOf[got] = kind
	}
}
