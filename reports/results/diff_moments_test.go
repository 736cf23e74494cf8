package results

import (
	"testing"

	"github.com/lockchaos/simrun/internal/history"
)

// gated returns the test of a user's scenario in which only worst moments do harm.
func gated(moments ...WorstMoment) Results {
	s := Strategy{Name: "mine", Runs: 5, Verdict: Pass, Guarantee: Holds, Violations: map[string]Breach{}, WorstMoments: moments}
	for _, m := range moments {
		for _, name := range m.Showed {
			s.Violations[name], s.Guarantee = Breach{}, Broken
		}
	}
	return Results{Scenarios: []Scenario{{Name: "gate", File: "gate.yaml", Strategies: []Strategy{s}}}}
}

func at(moment string, seed uint64, showed ...string) WorstMoment {
	return WorstMoment{Moment: moment, Seed: seed, Showed: showed}
}

const momentSeed = 1_000_000_000_001

func TestOnlyAMomentThatBothTriedGetsWorse(t *testing.T) {
	const entry, renewal, check = string(history.AtEntry), "just before its first EVAL", "just after its last check"
	older := []WorstMoment{at(entry, history.FirstWorstSeed), at(renewal, momentSeed)}
	for name, m := range map[string]struct {
		is    WorstMoment
		worse bool
	}{
		"a fixed seed":                  {at(entry, history.FirstWorstSeed), true},
		"the same moment and seed":      {at(renewal, momentSeed), true},
		"the same moment, another seed": {at(renewal, momentSeed+1), true},
		"another moment, the same seed": {at(check, momentSeed), false},
		"another moment, another seed":  {at(check, momentSeed+1), false},
		"only the text of a fixed seed": {at(entry, momentSeed+1), false},
	} {
		for harm, add := range map[string]func(*Strategy){
			"a violation": func(s *Strategy) {
				s.Violations["overlap"], s.WorstMoments[0].Showed, s.Guarantee = Breach{}, []string{"overlap"}, Broken
			},
			"a missed expectation": func(s *Strategy) {
				s.WorstMoments[0].Showed, s.Expectation, s.Verdict = []string{"aborted"}, Changed, Fail
				s.Mismatches = []Mismatch{{Property: "aborted", Want: "none", Seed: m.is.Seed}}
			},
			"a defect":    func(s *Strategy) { s.Explained = []Explanation{{Seed: m.is.Seed, Causes: []Cause{{Fails: true}}}} },
			"a finding":   func(s *Strategy) { s.Findings = []Finding{{Class: "panic", Seed: m.is.Seed}} },
			"no evidence": func(s *Strategy) { s.WorstMoments[0].Unknown, s.Guarantee = true, Unclear },
		} {
			was, is := gated(older...), gated(m.is)
			if harm == "a missed expectation" {
				for _, r := range []Results{was, is} {
					s := &r.Scenarios[0].Strategies[0]
					s.Expected, s.Expectation = map[string]string{"aborted": "none"}, AsExpected
				}
			}
			add(&is.Scenarios[0].Strategies[0])
			if got := Compare(was, is).Cells[0].Change; (got == Worse) != m.worse {
				t.Errorf("%s at %s: the change is %d, want worse: %t", harm, name, got, m.worse)
			}
		}
	}
}

func TestHarmAtOneMomentHidesNoneAtAnother(t *testing.T) {
	always := at("just after its last check", momentSeed, "lost-update", "overlap")
	safe, broken := gated(always, at("at entry", momentSeed+1)), gated(always, at("at entry", momentSeed+1, "overlap"))
	for want, d := range map[Change]Diff{Worse: Compare(safe, broken), Better: Compare(broken, safe), Unchanged: Compare(broken, broken)} {
		if got := d.Cells[0].Change; got != want {
			t.Errorf("the change is %d, want %d", got, want)
		}
	}
}
