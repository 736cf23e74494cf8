package runner

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
)

// Whatever a line of a shard's file says, it is rejected, or gives results.
func FuzzShardLine(f *testing.F) {
	sc, err := scenarios.Load("expiry")
	if err != nil {
		f.Fatal(err)
	}
	p := Plan{
		Scenarios:  []Input{{Scenario: sc}},
		Strategies: func(*scenarios.Scenario) []string { return []string{"steady", "moody"} },
		First:      1, Count: 5,
	}
	o := Options{}
	q := shardQueue{queue: newQueue(p, o)}
	run := verdict.NewRun(3, check.Report{Counters: check.Counters{Sections: 9}, Findings: []check.Finding{{Class: "leak"}}, Waits: []int64{5, 7}})
	q.cells[0].done.add(run.Seed)
	q.cells[0].Add(run)
	for _, l := range append(q.lines(), savedLine{Run: &savedRun{Cell: 1, Tally: run}}, savedLine{End: time.Unix(1, 0)}) {
		text, err := json.Marshal(l)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, line []byte) {
		q, sum := shardQueue{queue: newQueue(p, o)}, newQueue(p, o)
		if q.load(shard.Header{}, line) != nil {
			return
		}
		for i, c := range q.cells {
			_ = c.Judge()
			sum.cells[i].Merge(&c.Sum)
			_ = sum.cells[i].Judge()
		}
	})
}
