package explore

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// What time does not allow to judge is reported as the search saw it: first what the reference lock avoided,
// then what is most severe, and nothing that fewer faults already show.
func TestReportsWhatItCannotJudge(t *testing.T) {
	seen := map[string]*sighting{}
	for i, k := range []kind{
		{"orphan", []string{"crash"}},
		{"overlap", []string{"pause", "reset"}},
		{"overlap", []string{"pause"}},
		{"stuck", []string{"refuse"}},
	} {
		s := &sighting{kind: k, First: example{Seed: uint64(10 + i), Text: "seen"}}
		if k.Property == "stuck" {
			s.Differs = &example{Seed: 99, Text: "seen"}
		}
		seen[k.String()] = s
	}
	ended, end := context.WithCancel(t.Context())
	end()
	j := &judge{session: &session{Search: Search{Strategy: strategy.Strategy{Name: "mine"}}}}
	if err := j.all(ended, seen, 0); err != nil {
		t.Fatal(err)
	}
	want := []Found{
		{Property: "stuck", AvoidableBy: "guarded", Seed: 99},
		{Property: "overlap", Seed: 12},
		{Property: "orphan", Seed: 10},
	}
	for i, f := range j.found {
		if i >= len(want) || f.Verdict != NotJudged || f.Text != "seen" || f.Property != want[i].Property || f.AvoidableBy != want[i].AvoidableBy || f.Seed != want[i].Seed {
			t.Errorf("%d: unexpected %+v", i, f)
		}
	}
	if len(j.found) != len(want) {
		t.Errorf("found %d kinds, want %d", len(j.found), len(want))
	}
	r := Result{Runs: 4, Found: j.found}
	if v, why := r.Verdict(); v != results.Unknown {
		t.Errorf("one run of the reference lock decides: %s: %s", v, why)
	}
}

// judged searches with a number of runs, first those of the corpus, and judges within limit.
func judged(t *testing.T, lock string, runs int, limit time.Duration, corpus string) Result {
	t.Helper()
	o := Search{Seed: 1, Runs: runs, Dir: t.TempDir()}
	o.Strategy, _ = strategy.Lookup(lock)
	if err := os.WriteFile(filepath.Join(o.Dir, "a.yaml"), []byte("name: a\nsummary: A test.\nsections: 1\n"+corpus), 0o600); err != nil {
		t.Fatal(err)
	}
	s := newSearch(o)
	defer s.close()
	if err := s.corpus.read(); err != nil {
		t.Fatal(err)
	}
	if err := s.work(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.For = limit
	r, err := s.judge(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

const (
	noTime    = time.Nanosecond
	longWork  = "clients: 2\nlease: 2s\nwork: 3s\n"
	lateWrite = "clients: 2\nlease: 2s\nwork: 1s\nfaults:\n  - delayed-write: {by: 20s, on: entered}\n"
)

func TestBlame(t *testing.T) {
	for _, tt := range []struct {
		name, lock, corpus string
		limit              time.Duration
		want               results.Verdict
		cure               string
	}{
		{"a fault after the end", "token", longWork + "faults:\n  - delayed-write: {client: all, by: 1s, at: 1h}\n", 0, results.Fail, "watchdog"},
		{"a fault at no event, and no time", "token", longWork + "faults:\n  - crash: {on: renewed}\n", noTime, results.Fail, "watchdog"},
		{"only fencing helps, and no time", "guarded", lateWrite, noTime, results.Pass, ""},
		{"the same below the best lock", "watchdog", lateWrite, noTime, results.Pass, ""},
		{"a key that is gone early", "token", "clients: 2\nlease: 3s\nwork: 2s\nfaults:\n  - clock-jump: {by: +2s, on: entered}\n", noTime, results.Pass, ""},
		{"a plain DEL is no cure", "heir", "clients: 3\nwork: 5s\n", 0, results.Fail, "token"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := judged(t, tt.lock, 1, tt.limit, tt.corpus)
			if v, why := r.Verdict(); v != tt.want || len(r.Found) == 0 {
				t.Fatalf("%s: %s: %+v", v, why, r.Found)
			}
			if f := r.Found[0]; f.AvoidableBy != tt.cure || f.Fails() && len(f.Faults) > 0 {
				t.Errorf("want the cure %q, and no fault as its cause: %+v", tt.cure, f)
			}
		})
	}
}

func TestTheVerdictDoesNotDependOnTheTimeToJudge(t *testing.T) {
	testneeds.Nightly(t)
	for lock, want := range map[string]results.Verdict{
		"guarded": results.Pass, "fenced": results.Pass, "redlock": results.Pass,
		"careless-release": results.Fail, "blind-renewal": results.Fail, "yes-man": results.Fail,
	} {
		t.Run(lock, func(t *testing.T) {
			r := judged(t, lock, 300, noTime, lateWrite)
			if v, why := r.Verdict(); v != want {
				t.Errorf("%s: %s: %s", v, why, Tally(r.Found))
			}
		})
	}
}

func TestWhatNeedsFencingHidesNoMistake(t *testing.T) {
	j, k := &judge{}, kind{"stale-write", []string{"pause"}}
	if j.add(k, Found{Verdict: Avoidable, AvoidableBy: "fenced", ByFencing: true}); j.explained(k, true) {
		t.Error("a run in which guarded holds would not be judged")
	}
	if j.add(k, Found{Verdict: Avoidable, AvoidableBy: "guarded"}); len(j.found) != 1 || !j.found[0].Fails() {
		t.Errorf("found %+v", j.found)
	}
}

func TestFreshSeeds(t *testing.T) {
	own := map[uint64]pool.TrialResult{2: {}, 9: {}}
	for _, tt := range []struct {
		first uint64
		want  []uint64
	}{
		{1, []uint64{1, 3, 4}},
		{2, []uint64{1, 3, 4}},
		{3, []uint64{3, 1, 4}},
		{9, []uint64{1, 3, 4}},
		{10, []uint64{10, 1, 3}},
	} {
		if got := fresh(tt.first, own, 3); !slices.Equal(got, tt.want) {
			t.Errorf("fresh(%d) = %v, want %v", tt.first, got, tt.want)
		}
	}
}

func TestLowestRungFirst(t *testing.T) {
	ladder := []string{"a", "b", "c", "d"}
	for _, tt := range []struct {
		held []string
		own  string
		want []string
	}{
		{[]string{"b", "c", "d"}, "x", []string{"b", "c", "d"}},
		{[]string{"a", "c", "d"}, "b", []string{"c", "d"}}, // a holds by its timing
		{[]string{"a"}, "x", nil},
		{[]string{"b", "c"}, "d", []string{"b", "c"}},
		{nil, "x", nil},
	} {
		if got := lowestFirst(ladder, tt.held, tt.own); !slices.Equal(got, tt.want) {
			t.Errorf("%v hold, without %s: got %v, want %v", tt.held, tt.own, got, tt.want)
		}
	}
}
