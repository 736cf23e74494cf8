package explore

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// A search that was killed draws the same scenarios when it is started again, learns from its
// file as far as it goes, and ends as if nothing had happened.
func TestASearchGoesOnWhereItWasKilled(t *testing.T) {
	for seed := range testneeds.Size[uint64](1, 6) {
		killAndGoOn(t, seed+1, testneeds.Size(100, 320), testneeds.Size(10, 100))
	}
}

func killAndGoOn(t *testing.T, seed uint64, runs, killAt int) {
	t.Helper()
	naive, _ := strategy.LookupInfo("naive")
	o := Search{Strategy: naive, Seed: seed, Runs: runs, Faults: []string{"crash"}, Shard: shard.Shard{Number: 1, Of: 2}}
	h := shard.Header{Began: "2026-01-02T03:04:05Z"}
	run := func(ctx context.Context, o Search, file string) []byte {
		t.Helper()
		if _, err := RunShard(ctx, o, file, h); err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	want := run(t.Context(), o, filepath.Join(t.TempDir(), "whole"))

	file := filepath.Join(t.TempDir(), "killed")
	ctx, stop := context.WithCancel(t.Context())
	killed := o
	killed.Progress = func(p Progress) {
		if p.Runs == killAt {
			stop()
		}
	}
	half := run(ctx, killed, file)
	if n := bytes.Count(half, []byte(`{"run":`)); n < killAt || n > killAt+window {
		t.Fatalf("%d runs in the file of a search that was stopped after %d", n, killAt)
	}
	if err := os.WriteFile(file, half[:len(half)-5], 0o600); err != nil {
		t.Fatal(err)
	}
	if got := run(t.Context(), o, file); !bytes.Equal(got, want) {
		t.Errorf("got  %.2000s\nwant %.2000s", got, want)
	}
	if again := run(t.Context(), o, file); !bytes.Equal(again, want) {
		t.Error("a search that was over went on")
	}
	if err := os.WriteFile(file, append(slices.Clone(want), 'x'), 0o600); err != nil {
		t.Fatal(err)
	}
	if mended := run(t.Context(), o, file); !bytes.Equal(mended, want) {
		t.Error("a damaged file was not mended")
	}
}

// The first release wrote the same line, without "lacking".
func TestARunIsRecalledWhole(t *testing.T) {
	const line = `{"nth":0,"breaches":{"overlap":"two"},"unknown":"why","fenced":true,"lacking":true,"stalled":true,"behaviour":{"events":7},"other":{"fenced":true}}`
	var saved run
	if err := json.Unmarshal([]byte(line), &saved); err != nil {
		t.Fatal(err)
	}
	var r run
	if err := (&search{known: []*run{&saved}}).try(t.Context(), &r); err != nil {
		t.Fatal(err)
	}
	want := pool.TrialResult{
		Breaches: map[string]string{"overlap": "two"}, Unknown: "why", Fenced: true, Lacking: true, Stalled: true, Behaviour: &pool.Behaviour{Events: 7},
	}
	if diff := cmp.Diff(want, r.TrialResult); diff != "" {
		t.Error(diff)
	}
}
