package picture

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/historytest"
	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/timeline"
	"github.com/lockchaos/simrun/reports/results"
)

func TestTimelinesShowEachLockWithItsOwnHarm(t *testing.T) {
	dir := t.TempDir()
	r := reporttest.Results(t, dir, "expiry", "gc-pause")
	runs, err := evidence.Load(dir, r)
	if err != nil {
		t.Fatal(err)
	}
	for _, sc := range r.Scenarios {
		p := Timelines(r, sc, runs)
		got := mustSay(t, p, sc.Name)
		textsOf(t, p.Chart(350))
		for _, s := range sc.Strategies {
			want := "|" + s.Name + "|mutual exclusion holds"
			if s.Violations[results.Overlap].Count > 0 {
				want = "|" + s.Name + "|two holders"
			}
			if !strings.Contains(got, want) {
				t.Errorf("%s lacks %q: %s", sc.Name, want, got)
			}
			x, _ := newExcerpt(s.Name, runs.Of(sc, s))
			if faults := x.Lanes.Faults; len(faults) > 0 && (faults[0].Client != x.holder || faults[0].From < x.from || faults[0].To > x.from+x.length) {
				t.Errorf("%s, %s: the part from %d with holder %s misses %+v", sc.Name, s.Name, x.from, x.holder, faults[0])
			}
		}
	}
	sc, many := r.Scenarios[0], results.Results{Scenarios: slices.Repeat(r.Scenarios, results.FewScenarios)}
	if Timelines(r, sc, nil) != nil || Timelines(many, sc, runs) != nil {
		t.Error("there is a picture without runs, or among many scenarios")
	}
}

func TestAnExcerptShowsTheWorstHarmOfItsRun(t *testing.T) {
	h, events := historytest.Script(t, `
		1s  A entered
		1s  A read value=100
		2s  A wrote value=99
		2s  A left
		3s  B entered
		4s  B left
		20s A entered
		20s A read value=99 version=1
		21s C entered
		21s C read value=99 version=1
		22s A wrote value=98 version=1
		22s A left
		23s C wrote value=98 version=1
		23s C left
		24s - end value=98
	`)
	x, _ := newExcerpt("ours", evidence.New(h, events, nil))
	if caption := (&excerptChart{excerpt: x}).caption(); x.from+x.length < 23e9 || !strings.Contains(caption, "1 lost update") {
		t.Errorf("the excerpt ends at %d, with the label %q", x.from+x.length, caption)
	}
}

func TestAnExcerptBeginsNoLaterThanItsFault(t *testing.T) {
	stays := []stay{{"A", 10, 50}, {"B", 20, 30}, {"C", 60, 70}}
	for _, tt := range []struct {
		client   string
		at, from int64
		first    int
	}{{"A", 40, 10, 0}, {"", 25, 20, 1}, {"A", 5, 5, 0}, {"C", 55, 55, 2}, {"B", 40, 40, 0}, {"", 80, 80, 2}} {
		if first, from := startAt(timeline.Span{Client: tt.client, From: tt.at}, stays); first != tt.first || from != tt.from {
			t.Errorf("%+v: got stay %d from %d", tt, first, from)
		}
	}
}
