package virtual_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/explain"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// wantCause checks that the steps of the property's first violation match cause, and that
// a second run has the same history.
func wantCause(t *testing.T, scenario string, st strategy.Strategy, property, cause string) {
	t.Helper()
	job := engine.Job{Scenario: incident{scenario: scenario}.in(t), Strategy: st, Seed: 1, Record: true}
	out := virtual.Run(bubble.In(t), job)
	i := slices.IndexFunc(out.Report.Violations, func(v check.Violation) bool { return v.Property == property })
	if i < 0 {
		t.Fatalf("no %s in %+v", property, out.Report)
	}
	var steps strings.Builder
	for n, s := range explain.Narrate(out.Header, out.Events, out.Report.Violations[i]) {
		steps.WriteString("\n" + s.Line(n+1))
	}
	t.Log(steps.String())
	if !regexp.MustCompile("(?s)" + cause).MatchString(steps.String()) {
		t.Errorf("the steps lack %s", cause)
	}
	if again := virtual.Run(bubble.In(t), job); history.Hash(out.Header, out.Events) != history.Hash(again.Header, again.Events) {
		t.Error("a second run has another history")
	}
}

func TestStepsTellTheCause(t *testing.T) {
	const (
		head    = "name: cause\nsummary: A lock fails.\nsections: 1\n"
		alone   = head + "clients: 1\nlease: 2s\nwork: 1s\nwait: 5s\nlimit: 8s\n"
		pair    = head + "clients: 2\nlease: 30s\nwork: 12s\n"
		overrun = head + "lease: 2s\nwork: 5s\n"
	)
	// These holders work on after their lease, so that a second one can enter.
	with := func(changes string) strategy.Strategy { return kit.Lock("third/no-own-clock+" + changes) }
	places := func(n int, lock string) strategy.Strategy {
		st := kit.Lock(lock)
		st.Permits, st.BySections = n, true
		return st
	}
	for _, tt := range []struct {
		name, scenario  string
		lock            strategy.Strategy
		property, cause string
	}{
		{"error/typo", alone, with("takes-for-zero+no-undo"), "stuck", `does not get the lock \("ERR[^\n]*invalid expire time[^\n]*again \d+ times`},
		{"error/of the lock", alone, with("takes-for-zero+no-undo+fails-with-random-text"), "stuck", `"no quorum for # at #"`},
		{"error/hidden in a renewal", overrun, with("renews-wrong-type"), "overlap", `Redis answers EVAL of client . with "[^\n]*WRONGTYPE.*expires`},

		{"life/units", pair, with("renewal-too-short"), "overlap", `shortens the life of its key to 30.0 ms with EVAL \(the lease is 30 s\).*expires`},
		{"life/cut by a waiter", pair, with("waiter-shortens"), "overlap", `shortens the life of the key of client . to 100 ms`},
		{"life/rounded to zero", pair, with("renews-for-zero"), "overlap", `removes its key with EVAL while it is still working`},

		{"key/threads", overrun + "clients: 1\nclient: {threads: 2}\n", reference("token"), "overlap", `A\.1 acquires the lock \(lease 2 s\).*the key of client A\.1 expires.*A\.2 acquires`},
		{"key/semaphore", overrun, places(2, "plain/never-tells+two-places"), "overlap", `removes the entry of client . from the key.*adds an entry`},
		{"key/counter", overrun, places(2, "plain/never-tells+counts-to-three"), "overlap", `sets the key's count to 3`},
		{"key/by sections", pair, places(1, "third/no-own-clock+renewal-too-short"), "overlap", `shortens the life of the key to 30.0 ms.*the key expires`},

		{"fault/partition", "partition", reference("published/capped"), "zombie", `partition fires.*asks for the lock.*partition on client . is over`},
		{"fault/never over", overrun + "think: 1s\nfaults:\n  - toxic: {client: all, type: latency, attributes: {latency: 20}, at: 10ms, for: 1m}\n", reference("token"), "overlap", `toxic fires.*asks for the lock`},
		{"fault/over at once", overrun + "think: 1s\nfaults:\n  - clock-jump: {by: 1s, at: 10ms}\n", reference("token"), "overlap", `clock-jump fires.*asks for the lock`},

		{"wait/asleep", pair, with("sleeps-25s"), "stuck", `does not try again for 25.0 s; at [\d.]+ s nobody has the key`},
		{"wait/subscribed", pair, with("listens-in-vain"), "stuck", `waits for a message on its subscription`},
	} {
		t.Run(tt.name, func(t *testing.T) { wantCause(t, tt.scenario, tt.lock, tt.property, tt.cause) })
	}
}
