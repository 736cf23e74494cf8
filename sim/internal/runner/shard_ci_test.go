//go:build ci

package runner

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
)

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
