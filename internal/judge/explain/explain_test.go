package explain

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/historytest"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// TestStoriesHoldTheirProofs: whatever the history, each proof is told once, in
// order, and a story is no longer than it may be.
func TestStoriesHoldTheirProofs(t *testing.T) {
	for seed := range uint64(20) {
		h, events := historytest.Wild(seed, 400)
		for _, v := range judge(h, events).Violations {
			steps := Narrate(h, events, v)
			var proofs []int
			for _, s := range steps {
				if s.Key {
					proofs = append(proofs, s.Seq)
				}
			}
			if !slices.Equal(proofs, v.Events) {
				t.Errorf("seed %d: %+v is told with the proofs %v", seed, v, proofs)
			}
			if len(steps) > max(maxSteps, len(v.Events)) {
				t.Errorf("seed %d: %d steps", seed, len(steps))
			}
			if !slices.IsSortedFunc(steps, func(a, b Step) int { return a.Seq - b.Seq }) {
				t.Errorf("seed %d: steps out of order: %v", seed, steps)
			}
		}
	}
}

func TestNarrateWithoutProofsIsEmpty(t *testing.T) {
	h, events := historytest.Wild(1, 50)
	if steps := Narrate(h, events, check.Violation{Property: "overlap"}); len(steps) != 0 {
		t.Errorf("got %v", steps)
	}
}

// No story ends a fault that it has not begun, however many steps it drops.
func TestStoriesBeginTheirFaults(t *testing.T) {
	text := "0s A fired fault=1:partition dur=50s\n1s A waiting\n1s A locked\n1s A acquired\n1s A entered\n" +
		strings.Repeat("2s A wrote\n", 2*maxSteps) + "50s A over fault=1:partition\n51s B entered\n52s A left"
	h, events := historytest.Script(t, text)
	found := judge(h, events).Violations
	v := found[slices.IndexFunc(found, func(v check.Violation) bool { return v.Property == "overlap" })]
	if steps := Narrate(h, events, v); !strings.Contains(steps[0].Text, "partition fires") {
		t.Errorf("got %v", steps)
	}
}

func TestNotesChangeNoVerdict(t *testing.T) {
	for seed := range uint64(20) {
		h, events := historytest.Wild(seed, 400)
		with := judge(h, events)
		without := judge(h, slices.DeleteFunc(events, func(e history.Event) bool { return e.Kind.Note() }))
		if !reflect.DeepEqual(with, without) {
			t.Errorf("seed %d: %+v with notes, %+v without", seed, with, without)
		}
	}
}

func TestEachNoteHasItsSentence(t *testing.T) {
	for line, want := range map[string]string{
		"1s A retrying detail=network":      "client A fails to release the lock (network), and will try again",
		"1s A at-replica detail=get dur=2s": "client A sends GET to the replica, which is 2 s behind",
		"1s A shortened dur=10s":            "client A sets the life of its key to 10.0 s",
	} {
		h, events := historytest.Script(t, line)
		if got := Follow(h, events).Event(&events[0]); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

// judge judges a whole history that is in memory.
func judge(h history.Header, events []history.Event) check.Report {
	j := check.NewJudge(h)
	historytest.Record(h, events, j.Event)
	return j.Report()
}

func TestTermsOfALockLeaveQuotedTextAlone(t *testing.T) {
	const queue, refusal = "client Redis queue", "Redis client 7 is gone"
	h := history.Header{Clients: []string{"A"}, OwnServer: true}
	events := []history.Event{
		{Seq: 1, Kind: history.Errored, Client: "A", Detail: "take", Text: refusal},
		{Seq: 2, At: 1e9, Kind: history.Queued, Client: "A", Text: queue},
	}
	steps := Brief(h, events, eventsOf(events), 1e9, func(*history.Event) string { return "" })
	if len(steps) != 2 || !strings.Contains(steps[0].Text, refusal) || !strings.Contains(steps[1].Text, queue) {
		t.Fatalf("the quoted text has changed: %v", steps)
	}
	if !strings.HasPrefix(steps[0].Text, h.ServerName()) {
		t.Errorf("the lock's server has another name: %v", steps[0])
	}
}
