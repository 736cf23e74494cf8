package sweep_test

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/scenarios"
)

// messages has each kind of message, with the longest names.
var messages = []sweep.Message{
	{Client: "A", Command: "evalsha", Nth: 12, NthOfAll: 30, Calls: 2, InCall: true, Rivals: true, Effect: sweep.Takes},
	{Client: "A", Command: "punsubscribe", Nth: 100, NthOfAll: 100},
	{Client: "A", Command: sweep.Published, Nth: 1, NthOfAll: 2, InCall: true},
}

func TestEachCaseIsAScenarioOfItsName(t *testing.T) {
	tried := map[string]bool{}
	for i, w := range sweep.Workloads {
		cases := []sweep.Case{{Workload: &sweep.Workloads[i]}}
		for _, m := range messages {
			if w.Quorum {
				m.Server = 3
			}
			for _, h := range sweep.Hits(m) {
				tried[h.Fault.Name] = true
				cases = append(cases, cases[0].With(h).With(h))
			}
		}
		for _, c := range cases {
			sc, err := scenarios.Load(c.Name())
			if err != nil {
				t.Fatalf("%s: %v\n%s", c.Name(), err, c.YAML())
			}
			parsed, _ := sweep.Parse(c.Name())
			if sc.Name != c.Name() || len(sc.Faults) != c.Faults() || !slices.Equal(parsed.Hits, c.Hits) || !sc.IsBuiltin() {
				t.Errorf("%s is read as %s, with the faults %v", c.Name(), sc.Name, sc.Faults)
			}
			if family := sweep.Family(c.Name()); family != "sweep-"+w.Name {
				t.Errorf("%s is of the family %s", c.Name(), family)
			}
		}
	}
	if len(tried) != len(sweep.Faults) {
		t.Errorf("only the faults %v fit a message", tried)
	}
}

// Replay commands in users' notes and bug reports hold such names.
func TestANameKeepsItsMeaning(t *testing.T) {
	const want = `name: sweep-tiny-b-set2-drop-reply-evalsha3-evict
summary: "Two clients want the lock once, for 3 ms. At SET 2 of B, the reply is lost. At EVALSHA 3, Redis evicts the key."
clients: 2
sections: 1
think: 0s
work: 3ms
fit: to-lock
lease: 30s
limit: 5m
require: {sections: 1}
faults:
  - message: {do: drop, part: reply, client: B, on: command, command: SET, nth: 2}
  - delete: {keys: lock, on: command, command: EVALSHA, nth: 3}
`
	if got := string(scenarios.Text("sweep-tiny-b-set2-drop-reply-evalsha3-evict")); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func FuzzParse(f *testing.F) {
	for _, name := range []string{
		"sweep", "sweep-", "sweep-none", "expiry", "sweep-tiny-", "sweep-tiny-a-set1", "sweep-tiny-a-set0-drop", "sweep-tiny-a-set01-drop",
		"sweep-tiny-set1-drop", "sweep-tiny-a-set1-evict", "sweep-tiny-a-set1-drop2", "sweep-tiny-a-eval1-fail-call", "sweep-tiny-a-set1-dropped",
		"sweep-tiny-a-set1-drop-a-set2-drop-a-set3-drop",
	} {
		if _, ok := sweep.Parse(name); ok {
			f.Errorf("%s is taken for a case", name)
		}
		f.Add(name)
	}
	f.Add("sweep-quorum-a-eval1-s2-fail-call3-b-published1-half-open")
	f.Fuzz(func(t *testing.T, name string) {
		if c, ok := sweep.Parse(name); ok && c.Name() != name {
			t.Errorf("%q is read as %q", name, c.Name())
		}
	})
}
