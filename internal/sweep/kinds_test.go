package sweep

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
)

func TestEachKindGetsEachFaultOnce(t *testing.T) {
	tried := Kinds{}
	faults := func(workload string, m Message) (names []string) {
		for _, h := range tried.NewHits(Lookup(workload), m) {
			names = append(names, h.Label())
		}
		return names
	}
	poll := Message{Client: "A", Command: "set", Nth: 1}
	all := faults("brisk", poll)
	if len(all) != len(Hits(poll)) {
		t.Fatalf("the first message gets only %q", all)
	}
	for _, c := range []struct {
		name, workload string
		message        Message
		want           []string
	}{
		{"another client", "brisk", Message{Client: "B", Command: "set", Nth: 2}, nil},
		{"a smaller workload", "tiny", poll, nil},
		{"another workload", "pool", poll, all},
		{"another reply", "brisk", Message{Command: "set", Reply: "error"}, all},
		{"a later poll", "brisk", Message{Command: "set", Again: true}, []string{"reset", "busy", "cut", "pause"}},
		{"a later hold", "brisk", Message{Command: "set", Reused: true}, []string{"reset", "busy", "cut", "pause"}},
		{"a fault that fits only now", "brisk", Message{Command: "set", Rivals: true}, []string{"crash"}},
	} {
		if got := faults(c.workload, c.message); !slices.Equal(got, c.want) {
			t.Errorf("%s gets %q, want %q", c.name, got, c.want)
		}
	}
}

func TestATryAfterARefusalIsALaterPoll(t *testing.T) {
	var events []history.Event
	for i, end := range []history.Kind{history.Refused, history.Acquired, history.Acquired} {
		try := history.Event{Kind: history.Command, Client: "A", Detail: "set", Call: history.InAcquire, Of: i + 1}
		events = append(events, try, history.Event{Kind: end, Client: "A"})
	}
	var again []bool
	for _, m := range Observe(history.Header{Clients: []string{"A"}}, events, true).Messages {
		again = append(again, m.Again)
	}
	if want := []bool{false, true, false}; !slices.Equal(again, want) {
		t.Errorf("got %v, want %v", again, want)
	}
}
