package runner

import (
	"bytes"
	"context"
	"encoding/json"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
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

// withoutTimes leaves out what differs between two runs of the same seeds: real time, and how a lock
// that cannot be repeated wavers.
func withoutTimes(r results.Results) results.Results {
	r.WallSeconds = 0
	for i := range r.Checks {
		r.Checks[i].Reason, _, _ = strings.Cut(r.Checks[i].Reason, ":") // a finding's detail follows
	}
	for _, s := range r.Scenarios {
		for i := range s.Strategies {
			s.Strategies[i].WallSeconds = 0
			for j, f := range s.Strategies[i].Findings {
				if f.Class == check.NotDeterministic {
					s.Strategies[i].Findings[j].Detail = ""
				}
			}
		}
	}
	return r
}

// A shard that is killed at any moment, or damaged, and started again counts each run once,
// and all shards give what one run gives.
func TestShardsGiveWhatOneRunGives(t *testing.T) {
	testneeds.InCI(t)
	t.Parallel()
	p := planOf(t, 25, nil, "steady", "moody", "thin", "panics", "wavers")
	p.Repeat = 30
	p.Scenarios[0].Scenario, _ = scenarios.Load("expiry") // as the merge reads it
	o := Options{Options: pool.Options{Procs: 2, Stall: time.Second}}
	o.Dir = t.TempDir()
	whole, err := verdicttest.Decide(Run(context.Background(), p, o))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	h := shard.Header{Simrun: "this", Began: "2026-01-02T03:04:05Z"}
	var files []string
	for n := 1; n <= 3; n++ {
		p.Shard = shard.Shard{Number: n, Of: 3}
		file := filepath.Join(dir, p.Shard.File())
		files = append(files, file)
		if n == 2 {
			stopInTheMiddle(t, p, o, file, h)
		}
		if done, err := RunShard(context.Background(), p, o, file, h); err != nil || done.Ran != done.Runs {
			t.Fatalf("%+v, %v", done, err)
		}
		if n == 3 {
			damage(t, file)
			if done, err := RunShard(context.Background(), p, o, file, h); err != nil || done.Ran != done.Runs {
				t.Fatalf("%+v, %v", done, err)
			}
		}
	}
	parts, err := shard.Open(files, h)
	if err != nil {
		t.Fatal(err)
	}
	s, err := Planned(parts)
	if err != nil {
		t.Fatal(err)
	}
	o.Dir = t.TempDir()
	merged, err := verdicttest.Decide(s.Merge(context.Background(), o))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(withoutTimes(whole), withoutTimes(merged)); diff != "" {
		t.Error(diff)
	}
}

// stopInTheMiddle leaves what a killed shard may leave: some runs, and half a line.
func stopInTheMiddle(t *testing.T, p Plan, o Options, file string, h shard.Header) {
	t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	o.Progress = func(p Progress) {
		if p.Ran == 12 {
			stop()
		}
	}
	if _, err := RunShard(ctx, p, o, file, h); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if n := bytes.Count(text, []byte(`{"run":`)); n < 12 {
		t.Fatalf("%d runs in the file of a shard that was stopped after 12", n)
	}
	if err := os.WriteFile(file, text[:len(text)-20], 0o600); err != nil {
		t.Fatal(err)
	}
}

// damage adds half a line to a file.
func damage(t *testing.T, file string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, append(text, '['), 0o600); err != nil {
		t.Fatal(err)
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
