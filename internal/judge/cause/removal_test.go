package cause_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
)

// renaming is a defect that is taken out of the catalogue, and the one that then answers its question.
type renaming struct{ removed, named string }

// coarser has the renamings whose mistake and evidence are still true, and whose fix the lock lacks. They are model-labelled.
var coarser = map[renaming]string{
	{"close-frees-key", "early-release"}:             "the shutdown removes the key before its holder has finished",
	{"crossed-grant", "enters-without-grant"}:        "the client enters on a message, and Redis has granted nothing",
	{"fails-open", "enters-without-grant"}:           "the client enters on an error, and Redis has granted nothing",
	{"gives-up-early", "false-alarm"}:                "the lock reports a loss without a refusal, early in a valid lease",
	{"key-leak", "no-expiry"}:                        "a key that is left for a takeover has no expiry",
	{"loss-not-reported", "no-deadline"}:             "a lock that never stops its holder does not do so at the lease's end",
	{"loss-not-reported", "renewal-result-ignored"}:  "a lock that never stops its holder does not do so at a refusal",
	{"missed-wakeup", "long-backoff"}:                "without a message, the waiter tries again only after a long pause",
	{"renewal-under-acquire-context", "false-alarm"}: "the lock reports a loss without a refusal, early in a valid lease",
	{"renews-after-release", "goroutine-leak"}:       "the goroutine that renews does not end with its hold",
	{"shared-token", "reused-token"}:                 "the two threads of one process have the same token, too",
	{"silent-cap", "renewal-stops"}:                  "the renewals stop at the cap, while the holder still works",

	// The locks of these cases have both mistakes.
	{"check-then-delete", "shared-token"}:              "all clients store one token",
	{"long-backoff", "stale-queue-entry"}:              "a dead waiter's ticket counts for an hour",
	{"own-token-trusted", "no-margin"}:                 "the timer has no margin",
	{"reader-forgotten", "loss-not-reported"}:          "nothing stops a reader at the end of its lease",
	{"renewal-drops-expiry", "no-expiry"}:              "the acquire sets the expiry in a second step",
	{"renewal-result-ignored", "own-token-trusted"}:    "a second try finds its own token, and does not renew",
	{"renews-after-release", "renewal-result-ignored"}: "the lock does not read the answer to a renewal",
	{"shrinking-lease", "gives-up-early"}:              "the lock gives up at the first error of a renewal",
	{"stale-queue-entry", "ignores-context"}:           "the acquire goes on after its context has ended",
	{"zero-lease", "no-expiry"}:                        "the acquire sets no expiry",
}

// misleading has the renamings that are known to be false. Remove one once its rule asks for proof, and add none.
var misleading = []renaming{
	{"acquire-not-idempotent", "acquire-leaves-key"},
	{"late-grant-trusted", "no-deadline"},
	{"rare-renewal", "renewal-stops"},
	{"refusal-ignored", "no-deadline"},
	{"release-leaves-key", "acquire-leaves-key"},
	{"renewal-under-acquire-context", "no-deadline"},
	{"shared-token", "unchecked-release"},
	{"writer-not-alone", "false-alarm"},

	// Only the rare rules and pairs of coverage.yaml show these.
	{"no-margin", "lease-counted-from-reply"},
	{"reader-forgotten", "false-alarm"},
	{"release-keeps-state", "sticky-error"},
	{"reused-token", "fence-repeats"},
	{"shared-token", "fence-repeats"},
	{"shared-token", "unchecked-held"},
	{"sticky-error", "missed-wakeup"},
	{"trusts-client-clock", "non-atomic-acquire"},
}

// maxFalseNames bounds the answers that get such a name, so that neither the list nor the reach of an entry grows.
const maxFalseNames = 21

// Without its entry, a recorded defect is a mistake that simrun does not know. It must then get no false name.
func TestAnUnknownMistakeGetsNoFalseName(t *testing.T) {
	answers, renamed := removeEachDefect(t)
	stillTrue, wrong := 0, 0
	for r, in := range renamed {
		if coarser[r] != "" {
			stillTrue += len(in)
			continue
		}
		wrong += len(in)
		if !slices.Contains(misleading, r) {
			t.Errorf("without %s, these cases get the name %s; let its rule test what it claims: %v", r.removed, r.named, in)
		}
	}
	t.Logf("of %d answers, %d get a false name, and %d a coarser one that is still true", answers, wrong, stillTrue)
	if wrong > maxFalseNames {
		t.Errorf("%d answers get a false name, want at most %d; let the rules test what they claim", wrong, maxFalseNames)
	}
	if testneeds.IsCI() && wrong < maxFalseNames {
		t.Errorf("only %d answers get a false name; lower maxFalseNames to that", wrong)
	}
	for _, r := range slices.AppendSeq(slices.Clone(misleading), maps.Keys(coarser)) {
		if testneeds.IsCI() && renamed[r] == nil {
			t.Errorf("%s no longer becomes %s; remove that from its list", r.removed, r.named)
		}
	}
}

// removeEachDefect asks each recorded question again without the defect that answers it. It returns the number of
// defects in all cases, and the cases of each renaming.
func removeEachDefect(t *testing.T) (answers int, renamed map[renaming][]string) {
	catalogue := cause.Catalogue
	defects, renamings := map[string]bool{}, map[renaming]bool{} // of one case
	cause.OnQuestion(t, func(q question.Question) {
		name := defectIn(catalogue, q)
		if name == "" {
			return
		}
		defects[name] = true
		others := slices.DeleteFunc(slices.Clone(catalogue), func(e *cause.Entry) bool { return e.Name == name })
		if other := defectIn(others, q); other != "" && other != name { // a broken rule has no entry to remove
			renamings[renaming{name, other}] = true
		}
	})
	renamed = map[renaming][]string{}
	for _, c := range testneeds.AllInCI(t, 8, cases()) {
		if c.Dies || c.Defects == "" {
			continue
		}
		judge(t, c, c.File())
		answers += len(defects)
		for r := range renamings {
			renamed[r] = append(renamed[r], c.Name)
		}
		clear(defects)
		clear(renamings)
	}
	return answers, renamed
}

// defectIn returns the defect with which a catalogue answers a question, or "".
func defectIn(catalogue []*cause.Entry, q question.Question) string {
	name, _, _ := strings.Cut(cause.Answer(catalogue, q), "?")
	if cause.KindOf(name) != cause.Defect {
		return ""
	}
	return name
}
