package picture

import (
	"fmt"
	"image"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/reports/results"
)

// textsOf returns the texts of a picture in drawing order, each between bars. It fails
// if a text leaves the picture or covers another.
func textsOf(t *testing.T, c *canvas.Canvas) string {
	t.Helper()
	all, boxes := "|", map[image.Rectangle]string{}
	var shapes []canvas.Shape
	for _, shape := range c.Shapes {
		shapes = append(shapes, shape)
		if b, ok := shape.(canvas.Bars); ok {
			for _, bar := range b.Bars {
				shapes = append(shapes, b.Label(bar))
			}
		}
	}
	for _, shape := range shapes {
		s, ok := shape.(canvas.Text)
		if !ok || s.Turn != 0 {
			continue
		}
		left := s.X - s.Align*s.Width(s.Text)
		box := image.Rect(int(left), int(s.Y-0.7*s.Size), int(left+s.Width(s.Text)), int(s.Y))
		if !box.In(image.Rect(0, 0, int(c.Width), int(c.Height))) {
			t.Errorf("%q at %v is outside the picture", s.Text, box)
		}
		for other, covered := range boxes {
			if box.Overlaps(other) {
				t.Errorf("%q covers %q", s.Text, covered)
			}
		}
		all, boxes[box] = all+s.Text+"|", s.Text
	}
	return all
}

func mustSay(t *testing.T, p *Picture, wants ...string) string {
	t.Helper()
	got := textsOf(t, p.File())
	for _, want := range wants {
		if !strings.Contains(got, want) {
			t.Errorf("the picture lacks %q: %s", want, got)
		}
	}
	return got
}

// matrix has two scenarios and locks of every result.
func matrix() results.Results {
	cell := func(name string, runs, broken int, property string) results.Strategy {
		s := results.Strategy{Name: name, Runs: runs, BrokenRuns: broken}
		if property != "" {
			s.Violations = map[string]results.Breach{property: {Runs: broken, Count: 7 * broken}}
		}
		s.JudgeGuarantee(true)
		return s
	}
	thin := cell("fenced", 200, 0, "")
	thin.Guarantee = results.Unclear
	return results.Results{
		Mode: "sim", Made: &results.Made{Command: "simrun -scenario all"},
		Scenarios: []results.Scenario{
			{Name: "expiry", LeaseMS: 30000, Strategies: []results.Strategy{
				cell("naive", 200, 199, "stale-write"), cell("watchdog", 200, 0, ""), cell("capped", 20, 1, "overlap"), thin}},
			{Name: "crash", LeaseMS: 1500, Strategies: []results.Strategy{
				cell("naive", 200, 1, "stuck"), cell("watchdog", 200, 100, "late-notice")}},
		},
	}
}

func TestSummaryGroupsScenarios(t *testing.T) {
	r := matrix()
	r.Scenarios = append(r.Scenarios, results.Scenario{Name: "overrun", Strategies: r.Scenarios[0].Strategies})
	mustSay(t, Summary(r), "|naive has wrong data in 2 of 3 scenarios", "20 to 200 runs per scenario, in virtual time.", "of 3 scenarios|2|0|0|0|",
		"|expiry, overrun|wrong data *|ok|two holders *|unknown|", "|crash|locked out *|other flaw *|not run|not run|", "|simrun -scenario all|")
	r.Mode, r.Interrupted = "live", true
	mustSay(t, Summary(r), "live. Interrupted")
}

func TestSummaryOfOwnLockListsItsDefects(t *testing.T) {
	r := matrix()
	s := &r.Scenarios[0].Strategies[0]
	s.Name, s.Verdict, s.AvoidableBy = "ours", results.Fail, "watchdog"
	r.Scenarios[1].Strategies[0] = results.Strategy{Name: "ours", Verdict: results.Pass, Guarantee: results.NotApplicable, NotApplicable: "the lock never renews"}
	mustSay(t, Summary(r), "|Fails|watchdog avoids this|expiry|wrong data|", "|the lock never renews|crash|does not apply|")
	s.Explained = []results.Explanation{{Property: "orphan", Causes: []results.Cause{{Name: "release-not-retried", Kind: "defect", Fails: true}}}}
	mustSay(t, Summary(r), "|Defects, and their fixes|release-not-retried: ", "|locked out|")
}

func TestBrokenTellsHarmsApart(t *testing.T) {
	r := matrix()
	mustSay(t, Broken(r), "|wrong data, > 99 %|locked out, < 1 %|naive|ok|other flaw, 50 %|watchdog|two holders, 5 %|capped|unknown|fenced|")
	locks := r.Scenarios[0].Strategies
	locks[0].Violations = map[string]results.Breach{"overlap": {Runs: 199}, "lost-update": {Runs: 20}}
	locks[1].Sections, locks[1].Price = 3, &results.Price{}
	mustSay(t, Broken(r), "|wrong data, 10 %|", "|finishes nothing|")
	column := panels(Broken(r).File())
	if wrongData, twoHolders := column[0].Bars[0].Fill, column[2].Bars[0].Fill; wrongData == twoHolders {
		t.Error("wrong data and two holders have the same colour")
	}
}

func TestViolationsOfFewAndManyScenarios(t *testing.T) {
	for _, n := range []int{1, 6, 60} {
		var r results.Results
		for i := range n {
			sc := matrix().Scenarios[0]
			sc.Name = fmt.Sprint("job-", i)
			sc.Strategies[1].Sections, sc.Strategies[1].Price = 15, &results.Price{LockOutMS: 633000, ExcessLockOutMS: new(618000.0)}
			r.Scenarios = append(r.Scenarios, sc)
		}
		got := mustSay(t, Violations(r), fmt.Sprint("job-", n-1), "|7|", "|?|", "|10.3 min|")
		if sum := 7 * n; n > 1 && (strings.Contains(got, fmt.Sprint("|", sum, "|")) || strings.Contains(got, fmt.Sprint(sum, " times"))) {
			t.Errorf("the picture adds up %d scenarios: %s", n, got)
		}
		if n > results.FewScenarios {
			continue
		}
		if narrow := textsOf(t, Counts(r).Chart(350)); !strings.Contains(narrow, "|100 %|") {
			t.Errorf("the narrow chart hides that watchdog finished nothing: %s", narrow)
		}
	}
}

func TestLongNamesFit(t *testing.T) {
	r := matrix()
	long := strings.Repeat("long", 40)
	for i := range r.Scenarios {
		r.Scenarios[i].Name += long
		for j := range r.Scenarios[i].Strategies {
			s := &r.Scenarios[i].Strategies[j]
			s.Name, s.InsideMS, s.LostMS, s.Wait.P99 = s.Name+long, 2, 1, 5
		}
	}
	for _, p := range []*Picture{Summary(r), Violations(r), Waits(r.Scenarios[0], nil), LostTime(r.Scenarios[0], nil)} {
		mustSay(t, p, "naivelong")
	}
	mustSay(t, Broken(r), "expirylong")
}

func TestDamageShowsFaultClientsAndWrites(t *testing.T) {
	dir := t.TempDir()
	r := reporttest.Results(t, dir, "gc-pause")
	runs, err := evidence.Load(dir, r)
	if err != nil {
		t.Fatal(err)
	}
	sc, e := r.Scenarios[0], runs[store.Cell{Scenario: "gc-pause", Strategy: "token"}]
	p := Damage(sc, sc.Strategies[1], e)
	mustSay(t, p, "|Scenario gc-pause, lock token.", "stock down by one|", "|pause hits B|", "|B reads stock 99|B|", "lock expired|", "|B writes 98|",
		"|simrun -scenario gc-pause -strategy token -seed 1|")
	textsOf(t, p.Chart(366))
}

func TestDamageOfOddHistories(t *testing.T) {
	one := []history.Event{{Seq: 1, At: 5, Kind: history.End}}
	for _, events := range [][]history.Event{nil, one} {
		for _, v := range []check.Violation{{}, {Events: []int{1}}, {At: 1e12, Events: []int{77}}} {
			mustSay(t, Damage(results.Scenario{Name: "x"}, results.Strategy{Name: "y"}, evidence.New(history.Header{}, events, &v)), "x, lock y")
		}
	}
}

func TestFeatured(t *testing.T) {
	sc := reporttest.Results(t, t.TempDir(), "expiry").Scenarios[0]
	want := func(lock string) {
		t.Helper()
		if s, _ := Featured(sc); s.Name != lock {
			t.Errorf("featured %q, want %q", s.Name, lock)
		}
	}
	want("naive")
	sc.Faults = []string{"pause"}
	want("token")
	sc.Strategies[0].Name = "ours"
	want("ours")
	sc.Strategies[0].Name, sc.Strategies[0].Verdict = "naive", results.Fail
	want("naive")
	sc.Strategies = sc.Strategies[2:]
	want("")
}

func TestALockThatFinishesNothingIsNotTheGoodOne(t *testing.T) {
	lock := func(name string, finished int, wait float64) results.Strategy {
		return results.Strategy{Name: name, Guarantee: results.Holds, Runs: 1, Sections: 3, Price: &results.Price{Finished: finished}, Wait: results.Quantiles{P50: wait, P99: wait}}
	}
	sc := results.Scenario{Name: "overrun", Strategies: []results.Strategy{lock("watchdog", 3, 120e3), lock("capped", 0, 60e3)}}
	mustSay(t, Waits(sc, nil), "for a lock that passes is 120 s|", "(no section finished)")
}

func TestCostsJoinEqualLocks(t *testing.T) {
	sc := reporttest.Results(t, t.TempDir(), "expiry").Scenarios[0]
	mustSay(t, LostTime(sc, nil), "|With naive, ", "|watchdog, capped, guarded, fenced|0 % without the lock|")
	mustSay(t, Waits(sc, nil), "for a lock that passes", "(wrong data)|", "is no gain")
	sc.Strategies = sc.Strategies[2:]
	if strings.Contains(mustSay(t, Waits(sc, nil)), "no gain") || LostTime(sc, nil) != nil {
		t.Error("a picture warns although every lock holds")
	}
}

// A margin is ok only between values that were measured as ok.
func TestMarginClaimsOnlyWhatWasMeasured(t *testing.T) {
	for _, tt := range []struct {
		points [][2]int // value, broken runs of 4
		want   string
	}{
		{[][2]int{{0, 0}, {100, 0}}, "|l|ok at every value tried|0|"},
		{[][2]int{{0, 0}, {40, 0}}, "|l|no failure seen up to 40|unknown|0|"},
		{[][2]int{{0, 0}, {25, 0}, {26, 1}, {60, 4}, {100, 4}}, "|l|no failure seen up to 25|two holders; some runs break|two holders; every run breaks|0|"},
		{[][2]int{{0, 0}, {25, 0}, {60, 4}, {100, 4}}, "|l|no failure seen up to 25|unknown|two holders; every run breaks|0|"},
		{[][2]int{{0, 4}, {49, 4}, {50, 0}, {100, 0}}, "|l|two holders; every run breaks|no failure seen from 50 to 100|0|"},
		{nil, "|l|unknown|0|"},
	} {
		l := results.MarginLock{Name: "l"}
		for _, p := range tt.points {
			l.Points = append(l.Points, results.MarginPoint{Values: []float64{float64(p[0])}, Runs: 4, BrokenRuns: p[1], Harm: "overlap"})
		}
		mustSay(t, Margin(results.Margin{Runs: 4, Parameters: []results.MarginParameter{{Name: "n", To: 100}}, Locks: []results.MarginLock{l}}), tt.want)
	}
}

func TestTicksAreRound(t *testing.T) {
	for ends, want := range map[[2]float64]string{
		{0, 55.2}: "0 10 20 30 40 50", {40.3, 107}: "50 60 70 80 90 100", {0.2, 1.3}: "0.2 0.4 0.6 0.8 1.0 1.2", {3, 3}: "",
	} {
		var got []string
		for _, tick := range ticks(ends[0], ends[1], 9) {
			got = append(got, tick.label)
		}
		if s := strings.Join(got, " "); s != want {
			t.Errorf("%v: %q, want %q", ends, s, want)
		}
	}
}
