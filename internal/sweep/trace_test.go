package sweep

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
)

// observe reads events such as "A command set". A command's effect follows it in the same instant.
func observe(clients, events string) *Trace {
	var all []history.Event
	var now int64
	for line := range strings.SplitSeq(events, ",") {
		words := append(strings.Fields(line), "")
		e := history.Event{Client: words[0], Kind: history.Kind(words[1]), Detail: words[2]}
		if e.Kind == history.Command {
			now++
		}
		if e.Kind == history.Fired {
			e.Fault = words[2]
		}
		e.At = now
		all = append(all, e)
	}
	return Observe(history.Header{Clients: strings.Fields(clients)}, all, true)
}

func TestObserve(t *testing.T) {
	const poll = "B command set,"
	for _, tt := range []struct {
		name, events, want string
		thinned            int
	}{
		{"greetings get no fault", "A command hello, A command set, A locked", "A set1 takes", 0},
		{"each client counts its own", "A command set, B command set, A command set", "A set1, B set1, A set2", 0},
		{"a series keeps its first two and its last", strings.Repeat(poll, 6) + "B locked", "B set1, B set2, B set6 takes", 3},
		{"a release begins a new series", strings.Repeat(poll, 3) + "A command del, A unlocked," + poll + "B locked", "B set1, B set2, B set3, A del1 frees, B set4 takes", 0},
		{"so are the tries of a lock that never waits", strings.Repeat("B waiting, B command set, B refused,", 4) + "A left", "B set1, B set2, B set4", 1},
		{"another script is no repetition", strings.Repeat("B command eval, B scripted get,", 2) + "B command eval, B scripted zrem, B command eval, B scripted get", "B eval1, B eval2, B eval3, B eval4", 0},
		{"renewals are a series too", strings.Repeat("A command eval, A renewed,", 4) + "A left", "A eval1 renews, A eval2 renews, A eval4 renews", 1},
		{"a published message is one", "B published, B published", "B published1, B published2", 0},
		{"an odd name counts all commands", "A command hello, A command eval_ro", "A command2", 0},
		{"a second fault follows the first", "A command set, A fired 1:reset, A command set", "A set2", 0},
		{"nothing counts after the last section", "A done, B command set, B crashed, A command unsubscribe", "B set1", 0},
	} {
		trace := observe("A B", tt.events)
		var got []string
		for _, m := range trace.Messages {
			got = append(got, strings.TrimSpace(fmt.Sprintf("%s %s%d %s", m.Client, m.Command, m.Nth, m.Effect)))
		}
		if strings.Join(got, ", ") != tt.want || trace.Thinned != tt.thinned {
			t.Errorf("%s: got %q and %d thinned, want %q and %d", tt.name, got, trace.Thinned, tt.want, tt.thinned)
		}
	}
}

func TestObserveKnowsWhoCanBeHit(t *testing.T) {
	trace := observe("A.1 A.2 B", "A.1 waiting, A command set, A.1 acquired, B done, A command eval, A.1 fired 1:pause, A.2 fired 1:pause, A.1 done")
	if trace.Fired != 1 || !trace.Unfinished {
		t.Errorf("got %+v, want one fault and an unfinished thread", trace)
	}
	m := observe("A.1 A.2 B", "A.1 waiting, A command set, A.1 acquired, B done, A command eval").Messages
	if !m[0].InCall || !m[0].Rivals || m[1].InCall || m[1].Rivals {
		t.Errorf("only the first of %+v is in a call and has a rival", m)
	}
}
