package virtual_test

import (
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/historytest"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

func eventsOf(t *testing.T, lock string, s *scenarios.Scenario) []history.Event {
	t.Helper()
	st, _ := strategy.Lookup(lock)
	return virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: 1, Record: true}).Events
}

func TestEachChangeOfTheKeyNamesItsThreadAndCall(t *testing.T) {
	events := eventsOf(t, "guarded", scenario(t, "name: x\nsummary: X.\nclients: 2\nsections: 2\nwork: 25s\nwait: 10m\nclient: {threads: 3}"))
	calls := map[history.Kind]string{history.Locked: history.InAcquire, history.Renewed: history.InBackground, history.Unlocked: history.InRelease}
	seen, holder := map[history.Kind]int{}, ""
	for _, e := range events {
		want, changesKey := calls[e.Kind]
		if e.Kind == history.Entered && e.Client != holder {
			t.Errorf("%s entered, but %s has created the key", e.Client, holder)
		}
		if !changesKey {
			continue
		}
		seen[e.Kind]++
		request := events[e.Of-1]
		if request.Call != want {
			t.Errorf("%+v comes from %+v, want the call %s", e, request, want)
		}
		if want == history.InBackground { // a timer starts this lock's renewals, so they have no turn
			continue
		}
		asked := events[request.Of-1]
		if e.Kind == history.Locked {
			holder = e.Client
		}
		if request.Thread != holder || asked.Kind != history.Waiting || asked.Client != holder {
			t.Errorf("%+v comes from %+v in the turn of %+v; want that of %s", e, request, asked, holder)
		}
		if inOrder := request.Sent < request.At && request.At < request.Answered; !inOrder {
			t.Errorf("the times of %+v are out of order", request)
		}
	}
	if len(seen) != len(calls) {
		t.Errorf("the key changed only like this: %v", seen)
	}
}

func TestAMessageFaultNamesItsRequest(t *testing.T) {
	events := eventsOf(t, "token", builtin(t, "reply-lost"))
	fired := events[slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Fired })]
	hit := events[fired.Of-1]
	if hit.Detail != "set" || hit.Client != fired.Client || hit.Answered != 0 || hit.Value == history.Resent {
		t.Errorf("the lost reply belongs to %+v, want a first SET without an answer", hit)
	}
	tries := slices.DeleteFunc(events[hit.Seq:], func(e history.Event) bool { return e.Detail != "set" || e.Of != hit.Of })
	if len(tries) < 2 || tries[0].Value != history.Resent || tries[0].Answered == 0 || tries[1].Value == history.Resent {
		t.Errorf("want one answered repeat, and then a new try: %+v", tries)
	}
}

func TestADelayedReplyHasItsTimeOfArrival(t *testing.T) {
	events := eventsOf(t, "token", scenario(t, "name: x\nsummary: X.\nclients: 1\nsections: 1\nwork: 1s\nfaults: [message: {do: delay, part: reply, by: 2s, on: command, command: SET}]"))
	set := events[slices.IndexFunc(events, func(e history.Event) bool { return e.Detail == "set" })]
	if took := time.Duration(set.Answered - set.At); took.Round(100*time.Millisecond) != 2*time.Second {
		t.Errorf("the reply took %v, want 2s", took)
	}
}

// Redis holds back the first try until the acquire has gone on to another.
func TestAnAttemptHasTheTokenOfTheTryThatWon(t *testing.T) {
	s := scenario(t, "name: x\nsummary: X.\nservers: 3\nclients: 1\nsections: 2\nlease: 2s\nwork: 1s\nthink: 0s\n"+
		"faults: [client-pause: {server: all, for: 3s, on: released}]")
	events := eventsOf(t, "redlock", s)

	run := historytest.Record(history.Header{Servers: 3, Clients: []string{"A"}}, events, func(*attempt.Event) {})
	second := run.Attempts()[1]
	otherToken := func(e *attempt.Event) bool { return e.Call == history.InAcquire && e.Token != second.Token }
	if !slices.ContainsFunc(second.Requests().Events, otherToken) {
		t.Error("no request has the token of an abandoned try")
	}
	if release := second.ReleaseRequests().Newest(); release.Token != second.Token {
		t.Errorf("the attempt has the token %d, and its release %d", second.Token, release.Token)
	}
}

func TestARequestNamesTheFaultsThatHitIt(t *testing.T) {
	for _, tt := range []struct {
		fault          string
		request, reply bool // what it hits of the release
		arrives        bool
	}{
		{"partition: {direction: upstream, on: releasing, for: 1s}", true, false, true},
		{"partition: {direction: downstream, on: releasing, for: 1s}", false, true, true},
		{"client-pause: {on: checked, for: 1s}", true, false, true},
		{"refuse: {error: OOM, commands: EVALSHA, on: checked, for: 1s}", true, false, true},
		{"message: {do: drop, part: reply, on: command, command: EVALSHA}", false, true, true},
		{"pause: {on: command, command: EVALSHA, for: 1s}", false, true, true},
		{"redis-restart: {data: kept, on: checked, for: 1m}", false, false, false},
		{"partition: {mode: drop, on: releasing, for: 1m}", false, false, false},
	} {
		events := eventsOf(t, "token", scenario(t, "name: x\nsummary: X.\nclients: 1\nsections: 1\nwork: 1s\nfaults: ["+tt.fault+"]"))
		find := func(is func(e history.Event) bool) (found history.Event) {
			if i := slices.IndexFunc(events, is); i >= 0 {
				found = events[i]
			}
			return found
		}
		acquire := find(func(e history.Event) bool { return e.Kind == history.Waiting })
		release := find(func(e history.Event) bool { return e.Kind == history.Releasing })
		sent := find(func(e history.Event) bool { return e.Kind == history.Command && e.Call == history.InRelease })
		if fired := find(func(e history.Event) bool { return e.Kind == history.Fired }); fired.Firing != 1 || release.Faults != "1" || acquire.Faults != "" {
			t.Errorf("%s: firing %d hits the acquire with %q, and the release with %q", tt.fault, fired.Firing, acquire.Faults, release.Faults)
		}
		if (sent.Seq > 0) != tt.arrives || (sent.Faults != "") != tt.request || (sent.ReplyFaults != "") != tt.reply {
			t.Errorf("%s: the release's request is %+v", tt.fault, sent)
		}
	}
}

func TestAFaultBetweenTwoRequestsHitsNone(t *testing.T) {
	events := eventsOf(t, "token", scenario(t, "name: x\nsummary: X.\nclients: 1\nsections: 1\nwork: 1s\nfaults: [partition: {on: entered, for: 999ms}]"))
	for _, e := range events {
		if e.Faults != "" || e.ReplyFaults != "" {
			t.Errorf("a fault has hit %+v", e)
		}
	}
}

func TestEachRequestHasItsTokenAndReply(t *testing.T) {
	events := eventsOf(t, "token", scenario(t, "name: x\nsummary: X.\nclients: 2\nsections: 1\nthink: 0s\nwork: 1s"))
	tokens, dials := map[string]int{}, 0 // by client
	for i, e := range events {
		if dials += e.Dial; e.Kind != history.Command || e.Detail == "hello" {
			continue
		}
		wins := i+1 < len(events) && events[i+1].Kind == history.Locked
		if wins {
			tokens[e.Client] = e.Token
		}
		if (e.Reply == history.Held) != wins || e.Call == history.InRelease && e.Token != tokens[e.Client] {
			t.Errorf("%+v does not fit the tokens %v", e, tokens)
		}
	}
	if tokens["A"]*tokens["B"] == 0 || tokens["A"] == tokens["B"] || dials != 2 {
		t.Errorf("the clients hold the tokens %v, after %d dials", tokens, dials)
	}
}
