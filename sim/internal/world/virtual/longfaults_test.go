package virtual

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// The fault begins within the first section of longFaultScenario, whose release it may hold back.
// The second section is due in its last minutes.
const (
	longFault      = 4300 * time.Hour
	longFaultStart = longFault - 2*time.Minute + 5*time.Second
	longFaultEnd   = longFaultStart + longFault
	lastMinutes    = longFaultEnd - 5*time.Minute
)

const longFaultScenario = `
name: long-fault
summary: A fault lasts for half a year.
clients: 1
sections: 2
lease: %s
wait: 5s
work: 10s
think: 4299h58m
limit: 8760h
faults:
  - noop: {at: 1s}
`

// preventions has, for each fault that lasts, an event that cannot happen during it.
var preventions = []struct {
	fault, params string
	prevents      history.Kind
	lease         string
	beside        string // another fault, which makes the effect visible
}{
	{"pause", "", history.Command, "1m", ""},
	{"hang", "", history.Wrote, "1m", ""},
	{"block", "", history.Wrote, "1m", ""},
	{"partition", "", history.Command, "1m", ""},
	{"partition", "direction: upstream", history.Command, "1m", ""},
	{"partition", "direction: downstream", history.Entered, "1m", ""},
	{"partition", "mode: drop", history.Command, "1m", ""},
	{"toxic", "type: timeout, stream: upstream", history.Command, "1m", ""},
	{"toxic", "type: reset_peer, stream: upstream", history.Command, "1m", ""},
	{"toxic", "type: reset_peer, stream: upstream, attributes: {timeout: 2147483647}", history.Command, "1m", ""},
	{"clock-rate", "rate: 0.5", history.Expired, "8s", ""},
	{"redis-restart", "data: kept", history.Command, "1m", ""},
	{"refuse", "error: OOM", history.Locked, "1m", ""},
	{"client-pause", "", history.Locked, "1m", ""},
	{"replica-stall", "", history.Unlocked, "1m", "failover: {lag: 1ms, on: entered, nth: 2, after: 1s}"},
}

func TestALongFaultHasItsEffectUntilItsEnd(t *testing.T) {
	tested := map[string]bool{}
	for _, p := range preventions {
		tested[p.fault] = true
		t.Run(p.fault+" "+p.params, func(t *testing.T) {
			without := fmt.Sprintf(longFaultScenario, p.lease)
			from := longFaultStart
			if p.beside != "" {
				without, from = without+"  - "+p.beside+"\n", lastMinutes
			}
			if !happensBeforeTheEnd(t, without, p.prevents, lastMinutes) {
				t.Fatalf("even without the fault, there is no event %s just before its end", p.prevents)
			}
			with := fmt.Sprintf("%s  - %s: {at: %v, for: %v, %s}\n", without, p.fault, longFaultStart, longFault, p.params)
			if happensBeforeTheEnd(t, with, p.prevents, from) {
				t.Errorf("the event %s happens during the fault", p.prevents)
			}
		})
	}
	for _, spec := range chaos.Specs() {
		if spec.Lasts && !tested[spec.Name] {
			t.Errorf("add the fault %s to preventions", spec.Name)
		}
	}
}

func happensBeforeTheEnd(t *testing.T, scenario string, kind history.Kind, from time.Duration) bool {
	t.Helper()
	s, err := scenarios.Parse("long-fault.yaml", []byte(scenario))
	if err != nil {
		t.Fatal(err)
	}
	st, _ := strategy.Lookup("token")
	out := Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: 1, Record: true})
	if len(out.Report.Findings) > 0 {
		t.Errorf("findings: %+v", out.Report.Findings)
	}
	if end := time.Duration(out.Events[len(out.Events)-1].At); end < lastMinutes {
		t.Fatalf("the run ends after %v", end)
	}
	return slices.ContainsFunc(out.Events, func(e history.Event) bool {
		return e.Kind == kind && int64(from) <= e.At && e.At < int64(longFaultEnd)
	})
}

func TestAWaiterSleepsThroughTheMiddleOfALongOutage(t *testing.T) {
	const scenario = `
name: long-outage
summary: One client waits throughout an outage.
clients: 2
sections: 1
think: 0s
work: 2s
wait: 3h
faults:
  - %s, for: %v, on: entered, after: any}
`
	st, _ := strategy.Lookup("guarded")
	for _, fault := range []string{"refuse: {error: BUSY", "redis-restart: {data: kept", "partition: {client: all", "toxic: {type: reset_peer, client: all"} {
		events := map[time.Duration]int{}
		for _, length := range []time.Duration{90 * time.Second, time.Hour} {
			s, err := scenarios.Parse("long-outage.yaml", fmt.Appendf(nil, scenario, fault, length))
			if err != nil {
				t.Fatal(err)
			}
			out := Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: 1, Record: true})
			entersAfterIt := func(e history.Event) bool { return e.Kind == history.Entered && e.At > int64(length) }
			if !slices.ContainsFunc(out.Events, entersAfterIt) || len(out.Report.Findings) > 0 || out.Report.Unknown != "" {
				t.Errorf("%s for %v: nobody enters afterwards, or the run has %+v %s", fault, length, out.Report.Findings, out.Report.Unknown)
			}
			events[length] = len(out.Events)
		}
		if events[time.Hour] > 2*events[90*time.Second] {
			t.Errorf("%s: the runs have these numbers of events: %v", fault, events)
		}
	}
}
