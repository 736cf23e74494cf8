//go:build ci

package explore

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
)

func TestSweepPassesWhatIsSoundOrAccepted(t *testing.T) {
	for lock, want := range map[string]string{"guarded": ": no defect", forgetsFailedTry: ": no new defect"} {
		r, sweep := swept(t, tinySweep(t, lock, "acquire-leaves-key"))
		if bound := wording.SweepBound(sweep); r.Verdict != results.Pass || !strings.HasPrefix(bound, "all ") || !strings.HasSuffix(bound, want) {
			t.Errorf("%s: %s: %s", lock, r.Verdict, wording.SweepText(sweep))
		}
		if gone := wording.ReviewOf(r, lock).Gone; (len(gone) == 0) != (lock != "guarded") {
			t.Errorf("%s: the accepted defects that did not show are %v", lock, gone)
		}
	}
}

func TestSweepEndsWithALivelock(t *testing.T) {
	r, sweep := swept(t, tinySweep(t, livelocks))
	if r.Verdict != results.Fail || !slices.Contains(sweep.Defects, "livelock") || sweep.Workloads[0].GivenUp == "" {
		t.Errorf("%s: %s", r.Verdict, wording.SweepText(sweep))
	}
}

func TestSweepEndsWithAFlood(t *testing.T) {
	testneeds.OnlyAtNight(t)
	r, sweep := swept(t, tinySweep(t, floodsAfterError))
	if said := wording.SweepText(sweep); r.Verdict == results.Pass || !strings.Contains(said, "commands without end") || sweep.Singles()[results.SweptNotReached] == 0 {
		t.Errorf("%s: %s", r.Verdict, said)
	}
	if entries := wording.ReviewOf(r, floodsAfterError).ToAccept(); !slices.Contains(entries, "unknown:sweep-tiny") {
		t.Errorf("to accept it takes %v", entries)
	}
}

// A budget of one run ends the pairs after one first fault.
func TestPairsResumeAndShardsAddUp(t *testing.T) {
	s := tinySweep(t, "guarded")
	s.Options.Pool = pool.New(s.Options.Options)
	defer s.Options.Pool.Close()
	s.Pairs, s.Runs, s.Head = true, 1, shard.Header{Verb: "explore"}
	dir := t.TempDir()

	s.Log = filepath.Join(dir, "whole")
	_, first := swept(t, s)
	_, resumed := swept(t, s)
	if first.Pairs.Done != 1 || resumed.Pairs.Done != 2 || cmp.Equal(first.Pairs.Outcomes, resumed.Pairs.Outcomes) {
		t.Fatalf("first %+v, then %+v", first.Pairs, resumed.Pairs)
	}
	if said := wording.SweepText(resumed); !strings.Contains(said, "only 2 of ") {
		t.Errorf("the bound hides the rest: %s", said)
	}

	var files []string
	for n := range 2 {
		s.Shard = shard.Shard{Number: n + 1, Of: 2}
		s.Log = filepath.Join(dir, s.Shard.File())
		files = append(files, s.Log)
		swept(t, s)
	}
	parts, err := shard.Open(files, s.Head)
	if err != nil {
		t.Fatal(err)
	}
	merge, isSweep, err := Swept(parts)
	if !isSweep || err != nil {
		t.Fatalf("the shards are not those of a sweep: %v", err)
	}
	merge.Options = s.Options
	if _, merged := swept(t, merge); !cmp.Equal(merged, resumed) {
		t.Errorf("the shards give other results:\n%s", cmp.Diff(resumed, merged))
	}

	s.Seeds = 2
	if _, err := s.Run(t.Context()); !errors.Is(err, shard.ErrForeign) {
		t.Errorf("another sweep resumed from the file: %v", err)
	}
}

func TestOurLocksPassEverySingleFault(t *testing.T) {
	for _, lock := range testneeds.Size([]string{"fenced"}, testneeds.Sample(t, 4, []string{"guarded", "fenced", "fair", "redlock"})) {
		s := tinySweep(t, lock)
		s.First, s.Workloads = testneeds.FirstSeed(), testneeds.Size(s.Workloads, nil)
		r, sweep := swept(t, s)
		t.Logf("%s: %s", lock, wording.SweepText(sweep))
		if r.Verdict != results.Pass || sweep.Singles()[results.SweptUnknown] > 0 {
			t.Errorf("%s: %s: %+v", lock, r.Verdict, r.Defects)
		}
	}
}

func TestOurLocksPassEveryPairOfFaults(t *testing.T) {
	for _, lock := range testneeds.Sample(t, 3, []string{"guarded", "fenced", "fair"}) {
		s := tinySweep(t, lock)
		s.Pairs, s.First = true, testneeds.FirstSeed()
		s.Shard = testneeds.Size(shard.Shard{Number: 1, Of: 40}, shard.Shard{})
		r, sweep := swept(t, s)
		t.Logf("%s: %s", lock, wording.SweepText(sweep))
		if p := sweep.Pairs; r.Verdict != results.Pass || p.Done < p.Firsts/max(s.Shard.Of, 1) || p.Done == 0 {
			t.Errorf("%s: %s: %+v", lock, r.Verdict, r.Defects)
		}
	}
}

func TestSweepNamesThePropertiesThatItCannotJudge(t *testing.T) {
	s := tinySweep(t, "token")
	s.Workloads, s.Strategy.SilentRelease = []string{"threads"}, true
	if _, sweep := swept(t, s); len(sweep.Workloads[0].NotJudged) > 0 {
		t.Errorf("threads cannot check %q", sweep.Workloads[0].NotJudged)
	}
	s.Strategy.BySections = true
	if got := (&sweeper{Sweep: s}).unjudged(); !slices.Contains(got, "orphan") || slices.Contains(got, "false-release") {
		t.Errorf("got %q; want orphan, but not the property that SilentRelease rules out", got)
	}
}
