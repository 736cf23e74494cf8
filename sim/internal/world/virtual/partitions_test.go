package virtual

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// drawOverlap returns a script in which two faults overlap, with data between all changes.
func drawOverlap(rng *rand.Rand) []string {
	orders := []string{"cut begin end heal", "cut begin heal end", "begin cut end heal", "begin cut heal end"}
	steps := []string{"dial"}
	for change := range strings.FieldsSeq(orders[rng.IntN(len(orders))]) {
		for range rng.IntN(4) {
			steps = append(steps, []string{">request", "<reply", ">request", "<reply", "dial"}[rng.IntN(5)])
		}
		steps = append(steps, change)
	}
	return steps
}

func TestNoBytePassesAPartition(t *testing.T) {
	received := map[string]*regexp.Regexp{
		"upstream": regexp.MustCompile(`server\(\w+`), "downstream": regexp.MustCompile(`client\(\w+`), "both": regexp.MustCompile(`\(\w+`),
	}
	others := networkFaults(t)
	partitions := slices.DeleteFunc(slices.Clone(others), func(f networkFault) bool { return f.name != "partition" })
	for _, seed := range testneeds.Seeds(1000, 20000) {
		rng := rand.New(rand.NewPCG(seed, 4))
		x := &exchange{fault: others[rng.IntN(len(others))], partition: partitions[rng.IntN(len(partitions))].args}
		steps := drawOverlap(rng)
		states, err := inVirtualNetwork(bubble.In(t), x, steps)
		if err != nil {
			t.Fatalf("seed %d, %v, %v, %v: %v", seed, x.partition.Words, x.fault, steps, err)
		}
		bytes := received[x.partition.Words["direction"]]
		before, after := states[slices.Index(steps, "cut")-1], states[slices.Index(steps, "heal")-1]
		if !slices.Equal(bytes.FindAllString(before, -1), bytes.FindAllString(after, -1)) {
			t.Fatalf("seed %d: bytes pass the partition %v beside %v:\n%s", seed, x.partition.Words, x.fault, strings.Join(states, "\n"))
		}
	}
}

// Linux resends after 0.2, 0.4, 0.8 … 102.4 s, and then every two minutes. Its timers can be an eighth late.
func TestLostRequestArrivesWithTheNextRetransmission(t *testing.T) {
	const ms = time.Millisecond
	token, _ := strategy.Lookup("token")
	for outage, want := range map[time.Duration]time.Duration{
		100 * ms: 225 * ms, 1500 * ms: 1800 * ms, 2000 * ms: 3600 * ms, 14 * time.Second: 28800 * ms, 300 * time.Second: 339800 * ms,
	} {
		s, err := scenarios.Parse("lost.yaml", []byte(`{name: lost, summary: The release is lost., clients: 1, sections: 1, lease: 1h, work: 1s,
client: {reply-timeout: 1h}, faults: [{partition: {mode: `+chaos.Retransmit+`, on: releasing, for: `+outage.String()+`}}]}`))
		if err != nil {
			t.Fatal(err)
		}
		out := Run(bubble.In(t), engine.Job{Scenario: s, Strategy: token, Seed: 1, Record: true})
		after := func(kind history.Kind) time.Duration {
			last := map[history.Kind]int64{}
			for _, e := range out.Events {
				last[e.Kind] = e.At
			}
			return time.Duration(last[kind] - last[history.Fired])
		}
		if arrives, over := after(history.Command), after(history.Over); (arrives-want).Abs() > 10*ms || (over-want).Abs() > 10*ms {
			t.Errorf("outage of %v: the request arrives after %v, and the fault is over after %v; want %v", outage, arrives, over, want)
		}
	}
}
