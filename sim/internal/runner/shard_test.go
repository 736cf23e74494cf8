package runner

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
)

func TestSeedSetTakesAnyOrder(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var s seedSet
		in := map[uint64]bool{}
		for range 30 {
			seed := 1 + rng.Uint64N(40)
			if s.add(seed) == in[seed] {
				t.Fatalf("%d in %v: wrong", seed, s)
			}
			in[seed] = true
		}
		var missing []uint64
		for first, n := s.gap(1, 3); first <= 40; first, n = s.gap(first+uint64(n), 3) {
			for i := range n {
				missing = append(missing, first+uint64(i))
			}
		}
		for seed := uint64(1); seed <= 40; seed++ {
			if in[seed] == slices.Contains(missing, seed) {
				t.Fatalf("%v lacks %v; wrong at %d", s, missing, seed)
			}
		}
		for i, r := range s {
			if r[0] > r[1] || i > 0 && r[0] <= s[i-1][1]+1 {
				t.Fatalf("%v is not ascending", s)
			}
		}
		if !s.valid() {
			t.Fatalf("%v is not valid", s)
		}
	}
}

func TestAShardOfVersion4GetsItsCodes(t *testing.T) {
	sum := verdict.NewSum()
	sum.Add(verdict.NewRun(1, check.Report{
		Story:    required.Outcome{NotApplicable: "the lock chooses a lease of 60 s, and the scenario is timed for 30 s"},
		Findings: []check.Finding{{Class: "blocked", Detail: "New did not return within 10m0s"}},
	}))
	line, err := json.Marshal(savedLine{Cell: &savedCell{Sum: sum}})
	if err != nil {
		t.Fatal(err)
	}
	q := shardQueue{queue: newQueue(planOf(t, 1, nil, "steady"), Options{})}
	if err := q.load(shard.Header{Format: 4}, line); err != nil {
		t.Fatal(err)
	}
	if cell := q.cells[0].Judge(); cell.Missed() != required.LongLease || cell.Findings[0].Call != history.InNew {
		t.Errorf("got the code %q and the findings %+v", cell.Missed(), cell.Findings)
	}
}
