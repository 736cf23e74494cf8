package virtual

import (
	"fmt"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// Toxiproxy's links without a toxic do not change a single byte, which is why a
// scenario whose faults need no toxics runs without them.
func TestLinksWithoutToxicsChangeNothing(t *testing.T) {
	locks := testneeds.Sample(t, 4, strategy.All())
	if !testneeds.IsCI() {
		guarded, _ := strategy.Lookup("guarded") // it does not poll, so it sends few commands
		locks = []strategy.Strategy{guarded}
	}
	for _, name := range testneeds.AllInCI(t, 3, []string{"expiry", "gc-pause", "crash"}) {
		s, err := scenarios.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, st := range locks {
			var hashes [2]string
			for i, via := range []bool{false, true} {
				out := runVia(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: 3, Record: true}, via)
				hashes[i] = history.Hash(out.Header, out.Events)
			}
			if hashes[0] != hashes[1] {
				t.Errorf("%s/%s: %s directly, %s through links", name, st.Name, hashes[0], hashes[1])
			}
		}
	}
}

// Each toxic of Toxiproxy works on in-memory connections, leaves the proof that
// it was there, and replays.
func TestEveryToxic(t *testing.T) {
	for _, toxic := range []string{
		`{type: latency, attributes: {latency: 300, jitter: 200}, for: 20s, at: 1s}`,
		`{type: latency, stream: upstream, toxicity: 0.5, attributes: {latency: 300}, for: 20s, at: 1s}`,
		`{type: timeout, attributes: {timeout: 500}, for: 20s, at: 1s}`,
		`{type: timeout, attributes: {timeout: 0}, for: 20s, at: 1s}`,
		`{type: bandwidth, attributes: {rate: 1}, for: 20s, at: 1s}`,
		`{type: slow_close, attributes: {delay: 700}, for: 20s, at: 1s}`,
		`{type: slicer, attributes: {average_size: 4, size_variation: 2, delay: 900}, for: 20s, at: 1s}`,
		`{type: slicer, stream: downstream, attributes: {average_size: 5, size_variation: 1, delay: 300000}, for: 2m, at: 1s}`,
		`{type: latency, attributes: {latency: 30000}, for: 1m, at: 1s}`,
		`{type: limit_data, attributes: {bytes: 40}, for: 20s, at: 1s}`,
		`{type: reset_peer, attributes: {timeout: 100}, for: 20s, at: 1s}`,
	} {
		t.Run(toxic, func(t *testing.T) {
			s, err := scenarios.Parse("toxic.yaml", fmt.Appendf(nil, `
name: toxic
summary: One toxic, on everybody's connections.
clients: 3
sections: 2
work: 5s
faults:
  - toxic: {client: all, %s
expect:
  fenced: {overlap: none}
`, toxic[1:]))
			if err != nil {
				t.Fatal(err)
			}
			for _, st := range SampleOfLocks(t) {
				seen := map[string]bool{}
				for range testneeds.Size(2, 4) {
					out := Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: 5, Record: true})
					seen[history.Hash(out.Header, out.Events)] = true
					if out.Report.Unknown != "" || len(out.Report.Findings) > 0 {
						t.Fatalf("%s: %q %v", st.Name, out.Report.Unknown, out.Report.Findings)
					}
				}
				if len(seen) != 1 {
					t.Errorf("%s: replays gave %d histories", st.Name, len(seen))
				}
			}
		})
	}
}

// A connection that was closing when a partition healed takes no part in the next. Toxiproxy panicked there.
func TestPartitionsOverlap(t *testing.T) {
	s, err := scenarios.Parse("partitions.yaml", []byte(`
name: partitions
summary: Partitions overlap again and again.
clients: 2
sections: 3
lease: 2s
work: 1s..2.237s
think: 0s..693ms
client: {keys: 2, depth: 3}
faults:
  - partition: {for: 7.847s, on: command, command: evalsha, every: 2}
  - partition: {for: 15.451s, on: waiting, after: 725ms, every: 2}
limit: 1m4s
`))
	if err != nil {
		t.Fatal(err)
	}
	st, _ := strategy.Lookup("watchdog")
	if r := Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: 668261}).Report; r.Sections == 0 {
		t.Errorf("nothing happened: %s", r.Unknown)
	}
}

// A toxic may still hold data back when a later one has closed the connection.
func TestDataBehindAClosedConnectionIsNoLeak(t *testing.T) {
	for _, holds := range []string{
		"partition: {direction: downstream, for: 2s, on: entered}",
		"toxic: {type: latency, attributes: {latency: 600000}, for: 2s, on: entered}",
		"toxic: {type: slow_close, attributes: {delay: 600000}, for: 2s, on: entered}",
	} {
		t.Run(holds, func(t *testing.T) {
			noFindings(t, 1, holds+"\n  - toxic: {type: timeout, attributes: {timeout: 1500}, for: 2s, on: entered}", "naive")
		})
	}
}

// A client that dies before it has reached Redis has not gone around its environment.
func TestCrashBeforeTheFirstCommandIsNoBypass(t *testing.T) {
	noFindings(t, 1, "crash: {on: waiting}", "watchdog")
}

func noFindings(t *testing.T, clients int, fault, lock string) {
	t.Helper()
	s, err := scenarios.Parse("fault.yaml", fmt.Appendf(nil, "name: fault\nsummary: One fault.\nclients: %d\nsections: 1\nwork: 1s\nfaults:\n  - %s\n", clients, fault))
	if err != nil {
		t.Fatal(err)
	}
	st, _ := strategy.Lookup(lock)
	if r := Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: 1}).Report; len(r.Findings) > 0 {
		t.Errorf("findings: %+v", r.Findings)
	}
}

// SampleOfLocks samples the reference locks. The published locks poll so often that
// a fault on each command would take minutes.
func SampleOfLocks(t *testing.T) []strategy.Strategy {
	locks := slices.DeleteFunc(strategy.All(), func(s strategy.Strategy) bool { return s.OnRequest })
	return testneeds.AllInCI(t, 2, testneeds.Sample(t, 4, locks))
}
