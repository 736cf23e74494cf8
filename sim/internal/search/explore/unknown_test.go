package explore

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

func TestUnknownRunsAreCountedByReason(t *testing.T) {
	stuck := func(detail string) pool.Outcome {
		return pool.Outcome{Run: verdict.Run{Unknown: detail, Findings: []check.Finding{{Class: check.StuckTime, Detail: detail}}}}
	}
	entered := func(sections int, unknown string) pool.Outcome {
		return pool.Outcome{Run: verdict.Run{Unknown: unknown, Counters: check.Counters{Sections: sections, Virtual: 1}}}
	}
	const source = "name: a\nsummary: A test.\nwork: 1s\nrequire: {sections: 3}\n"
	s := newSearch(Search{})
	defer s.close()
	outcomes := []pool.Outcome{stuck("in f"), entered(0, "only 0"), entered(3, ""), entered(1, "only 1"), stuck("in g"), entered(2, "only 2"), entered(3, "other")}
	for i, o := range outcomes {
		if err := s.learn(&run{TrialResult: o.Trial(), source: []byte(source), seed: uint64(i + 1)}); err != nil {
			t.Fatal(err)
		}
	}
	another := savedSearch{Unknown: 2, UnknownReasons: unknownReasons{{Reason: tooFewSections, Runs: 2, Scenario: "later", Seed: 9}}}
	older := savedSearch{Unknown: 4}
	if err := errors.Join(s.merge(t.Context(), &another), s.merge(t.Context(), &older), s.merge(t.Context(), &savedSearch{})); err != nil {
		t.Fatal(err)
	}
	r, err := s.judge(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	want := []UnknownReason{
		{tooFewSections, 5, source, 2, "only 0"},
		{Reason: notRecorded, Runs: 4},
		{check.Doubt(check.StuckTime), 2, source, 1, "in f"},
		{"other", 1, source, 7, "other"},
	}
	if diff := cmp.Diff(want, r.UnknownReasons); diff != "" || r.Unknown != 12 {
		t.Errorf("%d unknown runs, want 12:\n%s", r.Unknown, diff)
	}
}

func TestOnlyALaterFormatAndAForeignFileAreRefused(t *testing.T) {
	later := fmt.Sprintf(`{"version": %d, "runs": "another type"}`, FoundVersion+1)
	for content, want := range map[string]error{
		`{"strategy": "token", "seed": 1, "found": []}`:                              nil,
		fmt.Sprintf(`{"version": %d, "strategy": "token", "seed": 1}`, FoundVersion): nil,
		`{"strategy": "token", "seed": 1, "fou`:                                      nil,
		`{"of": "another tool"}`:                                                     store.ErrForeign,
		later:                                                                        ErrNewer,
	} {
		o := Search{Runs: 1, Dir: t.TempDir(), Try: func(context.Context, pool.Trial) (pool.TrialResult, error) { return pool.TrialResult{}, nil }}
		path := filepath.Join(o.Dir, FoundFile)
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		_, errRun := Run(t.Context(), o)
		_, errMerge := Merge(t.Context(), o, nil)
		if !errors.Is(errRun, want) || !errors.Is(errMerge, want) {
			t.Errorf("%s: a search gives %v and a merge %v, want %v", content, errRun, errMerge, want)
		}
		if now, _ := os.ReadFile(path); (string(now) == content) != (want != nil) {
			t.Errorf("%s has become %s", content, now)
		}
	}
}
