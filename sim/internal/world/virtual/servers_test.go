package virtual_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/explain"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

func spanning(new func(strategy.Env) *majority) strategy.Strategy {
	return strategy.Strategy{Name: "majority", Quorum: true, New: func(e strategy.Env) (lock.Locker, error) { return new(e), nil }}
}

// breached runs some seeds and returns what was breached, with its story.
func breached(t *testing.T, s *scenarios.Scenario, st strategy.Strategy, seeds []uint64) map[string]string {
	t.Helper()
	found := map[string]string{}
	for _, seed := range seeds {
		run := virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: seed, Record: true})
		if run.Report.Unknown != "" {
			t.Errorf("%s, seed %d: too little evidence: %s", s.Name, seed, run.Report.Unknown)
		}
		for _, f := range run.Report.Findings {
			t.Errorf("%s, seed %d: %s: %s\n%s", s.Name, seed, f.Class, f.Detail, f.Stack)
		}
		for _, v := range run.Report.Violations {
			if found[v.Property] != "" {
				continue
			}
			found[v.Property] = v.Text
			for i, step := range explain.Narrate(run.Header, run.Events, v) {
				found[v.Property] += "\n" + step.Line(i+1)
			}
		}
	}
	return found
}

// Of five servers, a holder loses three for longer than its lease: it can neither renew nor
// release.
const cutOff = `
name: cut-off
summary: A holder loses three of five servers.
servers: 5
sections: 1
work: 40s
think: 1s..5s
rollback: 5ms
faults:
  - partition: {server: majority, on: entered, after: 5s, for: 60s}
`

// The lock is whose key a majority holds: a correct lock over several servers raises no
// alarm, and each mistake is found.
func TestLocksOverSeveralServers(t *testing.T) {
	for name, tt := range map[string]struct {
		scenario string
		wrong    func(*majority)
		breach   string
	}{
		"two servers are enough to it": {
			scenario: "name: split\nsummary: All ask at once.\nservers: 5\nwork: 1s\nthink: 0s\nnetwork: 1ms..50ms\nrequire: {sections: 1}\n",
			wrong:    func(m *majority) { m.need = 2 }, breach: "overlap",
		},
		"it leaves the keys of a failed try": {
			scenario: "name: split\nsummary: All ask at once.\nservers: 5\nwork: 1s\nthink: 0s\nnetwork: 1ms..50ms\nrequire: {sections: 1}\n",
			wrong:    func(m *majority) { m.noCleanUp = true }, breach: "stuck",
		},
		"it counts its lease from after the answers": {
			scenario: cutOff + "  - toxic: {type: latency, attributes: {latency: 900}, on: waiting, for: 5s}\n",
			wrong:    func(m *majority) { m.late = true }, breach: "overlap",
		},
		"it takes all clocks to run alike": {
			scenario: cutOff + "  - clock-rate: {rate: 1.009, at: 0s, for: 1h}\n",
			wrong:    func(m *majority) { m.noDrift = true }, breach: "overlap",
		},
	} {
		t.Run(name, func(t *testing.T) {
			if tt.breach == "stuck" || strings.HasPrefix(tt.scenario, cutOff) { // waiters poll five servers for whole leases
				testneeds.InCI(t)
			}
			s := scenario(t, tt.scenario)
			for property, text := range breached(t, s, spanning(func(e strategy.Env) *majority { return &majority{e: e} }), seedsInCI(5)) {
				t.Errorf("the correct lock: %s: %s", property, text)
			}
			if tt.wrong == nil {
				return
			}
			found := breached(t, s, spanning(func(e strategy.Env) *majority {
				m := &majority{e: e}
				tt.wrong(m)
				return m
			}), []uint64{1, 2, 3, 4, 5})
			if found[tt.breach] == "" {
				t.Errorf("no %s, but %v", tt.breach, found)
			}
		})
	}
}

// A seed gives one history with several servers, too: a lock that uses them all at one
// instant does not bring its own order into it.
func TestSeveralServersReplay(t *testing.T) {
	s := scenario(t, `
name: several
summary: Everything goes wrong, on some of the servers.
servers: 5
sections: 3
lease: 6s
work: 3s
limit: 5m
faults:
  - pause: {client: any, on: waiting, for: 8s, every: 2}
  - partition: {server: minority, on: entered, for: 5s, every: 2}
  - reply-lost: {server: any, on: locked, every: 2}
  - reset: {client: all, on: acquired, after: 1s}
  - clock-jump: {by: 7s, server: [2, 5], on: entered, after: 1s}
  - clock-rate: {rate: 1.1, server: majority, at: 1s, for: 9s}
  - redis-restart: {data: lost, server: majority, for: 1s, at: 20s}
  - failover: {lag: 1s, server: any, on: entered, after: 1s, every: 3}
`)
	token, _ := strategy.Lookup("watchdog")
	for _, st := range []strategy.Strategy{spanning(func(e strategy.Env) *majority { return &majority{e: e} }), token} {
		for _, seed := range seedsInCI(3) {
			seen := map[string]int{}
			for range testneeds.Size(2, 5) {
				run := virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: seed, Record: true})
				seen[history.Hash(run.Header, run.Events)]++
				if run.Report.Unknown != "" || len(run.Report.Findings) > 0 {
					t.Fatalf("%s, seed %d: %s %v", st.Name, seed, run.Report.Unknown, run.Report.Findings)
				}
			}
			if len(seen) != 1 {
				t.Errorf("%s, seed %d: %d histories", st.Name, seed, len(seen))
			}
		}
	}
}

// The lock of these tests stops its holder only by its own clock. That is a defect once a majority has
// refused a renewal, but not while a server that refuses is outvoted.
func TestOnlyAMajorityTellsAHolderOfItsLoss(t *testing.T) {
	st := spanning(func(e strategy.Env) *majority { return &majority{e: e} })
	run := func(j engine.Job) engine.Outcome { return virtual.Run(bubble.In(t), j) }
	traits := traitsOf(t, st)
	for faults, blamed := range map[string]bool{
		"delete: {keys: lock, server: majority, on: entered, after: 1s}": true,
		"delete: {keys: lock, server: minority, on: entered, after: 1s}": false,
	} {
		s := scenario(t, "name: x\nsummary: X.\nservers: 3\nclients: 2\nsections: 1\nwork: 25s\nfaults: ["+faults+"]")
		var names []string
		for _, v := range run(engine.Job{Scenario: s, Strategy: st, Seed: 1, Traits: traits}).Report.Violations {
			for _, c := range v.Causes {
				names = append(names, c.Name)
			}
		}
		if slices.Contains(names, "renewal-result-ignored") != blamed {
			t.Errorf("%s: the causes are %v", faults, names)
		}
	}
}
