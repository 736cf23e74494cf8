package runner

import (
	"context"
	"path/filepath"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
)

// Each run of "fickle" marks its violation and its first event with a text of its own.
func TestViolationAndHistoryAreOfOneRun(t *testing.T) {
	p := planOf(t, 9, map[string]expectations{"fickle": {"overlap": scenarios.None}}, "fickle")
	for name, run := range map[string]func(Options) (results.Results, error){
		"whole": func(o Options) (results.Results, error) { return verdicttest.Decide(Run(t.Context(), p, o)) },
		"interrupted": func(o Options) (results.Results, error) {
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			o.Progress = func(p Progress) {
				if p.Ran > 0 {
					stop()
				}
			}
			return verdicttest.Decide(Run(ctx, p, o))
		},
		"merged": func(o Options) (results.Results, error) {
			part := shard.Part{Path: filepath.Join(o.Dir, "shard"), Header: shard.Header{Began: "2026-01-02T03:04:05Z", Shard: shard.Shard{Number: 1, Of: 1}}}
			p := p
			p.Shard = part.Header.Shard
			if _, err := RunShard(t.Context(), p, o, part.Path, part.Header); err != nil {
				return results.Results{}, err
			}
			return verdicttest.Decide(Shards{Plan: p, Parts: []shard.Part{part}}.Merge(t.Context(), o))
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			r, err := run(Options{Options: procs(2), Dir: dir})
			if err != nil {
				t.Fatal(err)
			}
			got := r.Scenarios[0].Strategies[0]
			_, events, err := history.ReadFile(filepath.Join(dir, got.History))
			if err != nil {
				t.Fatal(err)
			}
			if want := got.FirstViolation.Violation.Text; events[0].Detail != want {
				t.Errorf("the history is of %q, the violation of %q", events[0].Detail, want)
			}
			if !r.Interrupted && (len(got.Findings) != 1 || got.Findings[0].Class != check.NotDeterministic) {
				t.Errorf("findings: %+v", got.Findings)
			}
		})
	}
}
