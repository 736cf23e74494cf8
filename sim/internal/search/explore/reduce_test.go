package explore

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// Without time, kinds are reported as they were seen: defects first, and nothing that fewer faults show.
func TestReportsWhatItCannotReduce(t *testing.T) {
	seen := map[string]*sighting{}
	for i, k := range []kind{
		{Property: "orphan", Causes: []string{"crash"}},
		{Property: "overlap", Causes: []string{"pause", "reset"}},
		{Property: "overlap", Causes: []string{"pause"}},
		{Property: "stuck", Causes: []string{"refuse"}, Defect: "long-backoff"},
	} {
		seen[k.String()] = &sighting{kind: k, First: example{Seed: uint64(10 + i)}}
	}
	ended, end := context.WithCancel(t.Context())
	end()
	j := &reducer{session: &session{}}
	if err := j.all(ended, seen, 0); err != nil {
		t.Fatal(err)
	}
	var got []uint64
	for _, f := range j.found {
		got = append(got, f.Seed)
	}
	if v, why := (&Result{Runs: 4, Found: j.found}).Verdict(); v != results.Fail || !slices.Equal(got, []uint64{13, 12, 10}) {
		t.Errorf("%s: %s: %+v", v, why, j.found)
	}
}

// judged searches with a number of runs, first those of the corpus, and judges within limit.
func judged(t *testing.T, lock string, runs int, limit time.Duration, corpus string) Result {
	t.Helper()
	o := Search{Seed: 1, Runs: runs, Dir: t.TempDir()}
	o.Strategy, _ = strategy.LookupInfo(lock)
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
		{"only fencing helps, and no time", "guarded", lateWrite, noTime, results.Pass, "fenced"},
		{"the same below the best lock", "watchdog", lateWrite, noTime, results.Pass, "fenced"},
		{"a key that is gone early", "token", "clients: 2\nlease: 3s\nwork: 2s\nfaults:\n  - clock-jump: {by: +2s, on: entered}\n", noTime, results.Pass, "fenced"},
		{"a plain DEL is no cure", entersOnSignal, "clients: 3\nwork: 5s\n", 0, results.Fail, "token"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if tt.limit != noTime { // reducing takes many runs
				testneeds.InCI(t)
			}
			r := judged(t, tt.lock, 1, tt.limit, tt.corpus)
			if v, why := r.Verdict(); v != tt.want || len(r.Found) == 0 {
				t.Fatalf("%s: %s: %+v", v, why, r.Found)
			}
			if f := r.Found[0]; f.AvoidableBy != tt.cure || (f.Fails() && len(f.Faults) > 0) {
				t.Errorf("want the cure %q, and no fault as its cause: %+v", tt.cure, f)
			}
		})
	}
}

func TestFreshSeeds(t *testing.T) {
	if got := fresh(2, 3); !slices.Equal(got, []uint64{2, 1, 3}) {
		t.Errorf("got %v", got)
	}
}
