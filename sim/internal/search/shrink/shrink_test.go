package shrink

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/scenarios"
)

// messy is what a search by chance may find.
const messy = `name: messy
summary: Everything at once.
story: It happened somewhere.
clients: 7
servers: 3
sections: 9
client: {depth: 3, release-context: cancelled}
lease: 30s
work: 17300ms..29100ms
think: 1372800us..3s
wait: 7m
faults:
  - toxic: {client: any, type: latency, stream: upstream, attributes: {latency: 1731, jitter: 13}, for: 13700ms, on: released, nth: 2}
  - pause: {client: C, for: 37s..53s, on: command, command: EVALSHA, after: 5s..15s, every: 3}
  - clock-jump: {by: -47s, server: majority, at: 93s..95s}
  - partition: {client: B, direction: upstream, for: 33s, at: 71s}
expect:
  watchdog: {overlap: none}
`

func parse(t *testing.T, src string) *scenarios.Scenario {
	t.Helper()
	s, err := scenarios.Parse("test.yaml", []byte(src))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestMinimize(t *testing.T) {
	tests := []struct {
		name  string
		fails func(*scenarios.Scenario) bool
		want  string
	}{
		{
			"nothing is needed", func(*scenarios.Scenario) bool { return true }, `clients: 1
sections: 1
lease: 30s
work: 1s
`,
		},
		{
			"a pause that outlasts the lease, of one of two", func(s *scenarios.Scenario) bool {
				for _, p := range s.Faults {
					if p.Spec.Name == "pause" && p.For.Min > s.Lease && s.Clients > 1 {
						return true
					}
				}
				return false
			}, `clients: 2
sections: 1
lease: 30s
work: 1s
faults:
  - pause: {for: 40s, on: entered}
`,
		},
		{
			"a clock that is set back by two thirds of a lease, and at least 5 sections of 10 s", func(s *scenarios.Scenario) bool {
				for _, p := range s.Faults {
					if p.Args.Durations["by"] < -s.Lease*2/3 && s.Clients*s.Sections >= 5 && s.Work.Max >= 10*time.Second {
						return true
					}
				}
				return false
			}, `clients: 1
sections: 5
lease: 30s
work: 10s
faults:
  - clock-jump: {by: -30s, on: entered}
`,
		},
		{
			"two faults, a depth and a word of a toxic", func(s *scenarios.Scenario) bool {
				return len(s.Faults) > 1 && s.Faults[0].Args.Words["stream"] != "" && s.Faults[0].Args.Attributes["latency"] > 1000 && s.Client.Depth > 1
			}, `clients: 1
sections: 1
client: {depth: 3}
lease: 30s
work: 1s
faults:
  - toxic: {type: latency, stream: upstream, attributes: {jitter: 0, latency: 2000}, for: 1s, on: entered}
  - pause: {for: 1s, on: entered}
`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			calls := 0
			got := Minimize(t.Context(), parse(t, messy), func(_ context.Context, s *scenarios.Scenario) bool {
				calls++
				return tt.fails(s)
			})
			if diff := cmp.Diff("name: messy\nsummary: Everything at once.\n"+tt.want, scenarios.Format(got)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			t.Logf("%d calls", calls)
			if calls > 100 {
				t.Errorf("%d calls are too many", calls)
			}
		})
	}
}

func TestMinimizeReturnsWhatDoesNotFail(t *testing.T) {
	s := parse(t, messy)
	if got := Minimize(t.Context(), s, func(context.Context, *scenarios.Scenario) bool { return false }); got != s {
		t.Errorf("got another scenario:\n%s", scenarios.Format(got))
	}
}

// An answer that came after the end counts for nothing.
func TestMinimizeStopsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	calls := 0
	got := Minimize(ctx, parse(t, messy), func(context.Context, *scenarios.Scenario) bool {
		if calls++; calls == 3 {
			cancel()
		}
		return true
	})
	if calls != 3 || len(got.Faults) != 0 || got.Clients != 7 {
		t.Errorf("after %d calls:\n%s", calls, scenarios.Format(got))
	}
}
