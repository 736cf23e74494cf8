package verdict

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

func TestTheRule(t *testing.T) {
	const inherited = "expect: {guarded: {overlap: none}, token: {overlap: none}}\n"
	for _, tt := range []struct {
		name, keys, like, accept string
		causes                   string // of one overlap; empty: the run is unknown
		want                     results.Verdict
	}{
		{"a limit", "", "", "", "paused-holder", results.Pass},
		{"a defect", "", "", "", "no-renewal", results.Fail},
		{"a defect beside a limit", "", "", "", "paused-holder no-deadline", results.Fail},
		{"an accepted defect", "", "", "no-renewal", "no-renewal", results.Pass},
		{"one of two is accepted", "", "", "no-renewal", "no-renewal loss-not-reported", results.Fail},
		{"like a reference", "", "token", "", "no-renewal loss-not-reported", results.Pass},
		{"worse than it", "", "token", "", "unchecked-release", results.Fail},
		{"unexplained", "", "naive", "", "unexplained", results.Fail},
		{"unexplained, accepted here", "", "", "unexplained:here", "unexplained", results.Pass},
		{"unexplained, accepted elsewhere", "", "", "unexplained:there", "unexplained", results.Fail},
		{"unknown", "", "", "unknown:there", "", results.Unknown},
		{"unknown, accepted", "", "", "unknown:here", "", results.Pass},
		{"an inherited none", inherited, "", "", "paused-holder", results.Fail},
		{"it binds Like too", inherited, "token", "", "no-renewal", results.Fail},
		{"Accept lifts it", inherited, "", "no-renewal", "no-renewal", results.Pass},
		{"allow lifts it", inherited + "allow: [paused-holder]", "", "", "paused-holder", results.Pass},
		{"allow excuses no defect", inherited + "allow: [paused-holder]", "", "", "paused-holder no-deadline", results.Fail},
		{"an expected defect", "expect: {mine: {overlap: every}}", "", "", "no-renewal", results.Pass},
		{"an unexpected limit", "expect: {mine: {overlap: none}}", "", "", "paused-holder", results.Fail},
	} {
		sc, err := scenarios.Parse("here.yaml", []byte("name: here\nsummary: A test.\nwork: 1s\n"+tt.keys))
		if err != nil {
			t.Fatal(err)
		}
		report := check.Report{Unknown: "too short"}
		if tt.causes != "" {
			v := check.Violation{Property: "overlap"}
			for name := range strings.FieldsSeq(tt.causes) {
				v.Causes = append(v.Causes, check.Attribution{Name: name})
			}
			report = check.Report{Violations: []check.Violation{v}}
		}
		lock := lockinfo.Lock{Name: "mine", Like: tt.like, Accept: strings.Fields(tt.accept)}
		if got := judgeOne(sc, lock, NewRun(1, report)); got != tt.want {
			t.Errorf("%s: %s, want %s", tt.name, got, tt.want)
		}
	}
}

func TestAPassNeedsFinishedWork(t *testing.T) {
	for _, tt := range []struct {
		keys              string
		aborted, finished int
		want              results.Verdict
	}{
		{"clients: 2", 1, 1, results.Pass},
		{"clients: 2", 2, 0, results.Unknown},
		{"clients: 2", 0, 0, results.Unknown},
		{"clients: 2\nexpect: {mine: {overlap: none}}", 2, 0, results.Unknown},
		{"clients: 2\nexpect: {mine: {aborted: every}}", 2, 0, results.Pass},
		{"clients: 2\nclient: {close: inside}", 2, 0, results.Pass},
		{"clients: 1", 1, 0, results.Unknown},
		{"clients: 1", 0, 0, results.Pass},
	} {
		sc, err := scenarios.Parse("here.yaml", []byte("name: here\nsummary: A test.\nwork: 1s\nsections: 1\n"+tt.keys))
		if err != nil {
			t.Fatal(err)
		}
		sc.File = "here.yaml"
		run := NewRun(1, check.Report{Sections: sc.Clients, Aborted: tt.aborted, Finished: tt.finished, Work: 1e9})
		if got := judgeOne(sc, lockinfo.Lock{Name: "mine"}, run); got != tt.want {
			t.Errorf("%+v: got %s", tt, got)
		}
	}
}

func TestAKnownRiskExcusesOnlyWhatNeedsTheFault(t *testing.T) {
	overlap := func(cause string) *Run {
		return NewRun(1, check.Report{Violations: []check.Violation{{Property: "overlap", Causes: []check.Attribution{{Name: cause}}}}})
	}
	sc, err := scenarios.Load("planned-failover")
	if err != nil {
		t.Fatal(err)
	}
	for withoutFault, want := range map[string]results.Verdict{"unchecked-renewal": results.Unknown, "no-renewal": results.Pass, "fixed-lease": results.Pass} {
		c := Cell{
			Scenario: sc, Strategy: lockinfo.Lock{Name: "mine", Accept: []string{"no-renewal"}}, Planned: 1, Sum: NewSum(),
			Replay: func(string, uint64) string { return "" }, WithoutFaults: &results.Control{}, FaultFreeRun: overlap(withoutFault),
		}
		c.Add(overlap("lost-key"))
		if got := c.Judge().Verdict; got != want {
			t.Errorf("%s without the fault: %s, want %s", withoutFault, got, want)
		}
	}
}

func judgeOne(sc *scenarios.Scenario, lock lockinfo.Lock, run *Run) results.Verdict {
	c := Cell{Scenario: sc, Strategy: lock, Planned: 1, Sum: NewSum(), Replay: func(string, uint64) string { return "" }}
	c.Add(run)
	return c.Judge().Verdict
}

func TestOlderShardsKeepTheirVerdicts(t *testing.T) {
	for _, tt := range []struct {
		scenario, like, property string
		counters                 check.Counters
		want                     results.Verdict
	}{
		{"gc-pause", "", "overlap", check.Counters{}, results.Pass},
		{"gc-pause", "", "stale-write", check.Counters{}, results.Fail},
		{"gc-pause", "", "orphan", check.Counters{}, results.Fail},
		{"gc-pause", "token", "ignored-loss", check.Counters{}, results.Pass},
		{"eviction", "", "stale-write", check.Counters{Stale: 1, Unwarned: 1}, results.Pass},
		{"eviction", "", "stale-write", check.Counters{Stale: 2, Unwarned: 1}, results.Fail},
		{"drift", "", "overlap", check.Counters{Outstayed: 1, CutShort: 1}, results.Pass},
		{"expiry", "", "overlap", check.Counters{Outstayed: 1}, results.Fail},
	} {
		sc, err := scenarios.Load(tt.scenario)
		if err != nil {
			t.Fatal(err)
		}
		run := NewRun(1, check.Report{Counters: tt.counters, Violations: []check.Violation{{Property: tt.property}}})
		run.Explained = nil
		if got := judgeOne(sc, lockinfo.Lock{Name: "mine", Like: tt.like}, run); got != tt.want {
			t.Errorf("%+v: %s", tt, got)
		}
	}
}
