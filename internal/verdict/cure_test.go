package verdict

import (
	"testing"

	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/reports/results"
)

// cells makes a scenario from a file in which the locks breach what is given.
func cells(breaches map[string][]string) *results.Scenario {
	s := &results.Scenario{Name: "mine", File: "mine.yaml"}
	for _, name := range []string{"own", "naive", "token", "watchdog", "capped", "guarded", "fenced", "redlock"} {
		properties, ran := breaches[name]
		if !ran {
			continue
		}
		c := results.Strategy{Name: name, Runs: 1, Violations: map[string]results.Breach{}}
		for _, p := range properties {
			c.Violations[p] = results.Breach{Count: 1, Runs: 1}
		}
		c.JudgeGuarantee(true)
		s.Strategies = append(s.Strategies, c)
	}
	return s
}

func TestWhatItTakes(t *testing.T) {
	all := func(own, upToGuarded, fenced []string) map[string][]string {
		return map[string][]string{"own": own, "naive": own, "token": own, "watchdog": upToGuarded, "capped": upToGuarded, "guarded": upToGuarded, "fenced": fenced}
	}
	overlap, corrupt := []string{"overlap"}, []string{"overlap", "stale-write"}
	for _, tt := range []struct {
		name           string
		breaches       map[string][]string
		rung, inherent string // of own
	}{
		{"the lowest rung that holds", all(corrupt, nil, nil), "watchdog", ""},
		{"the fence alone holds", all(corrupt, corrupt, nil), "fenced", ""},
		{"a lower rung lessens the harm", all(corrupt, overlap, overlap), "", "inherent to leases, but watchdog keeps it to overlap"},
		{"only the fence prevents the harm", all(corrupt, corrupt, overlap), "", results.InherentInLeases},
		{"the overlap is inherent", all(overlap, overlap, overlap), "", results.InherentInLeases},
		{"even the fence fails", all(corrupt, corrupt, []string{"stale-write", "old-fence"}), "", results.NoLockHolds},
		{"nobody gets in", all([]string{"stuck"}, []string{"stuck"}, []string{"stuck"}), "", results.NoLockHolds},
		{"the ladder did not run", map[string][]string{"own": corrupt}, "", ""},
		{"a part of the ladder did not run", map[string][]string{"own": corrupt, "watchdog": nil}, "watchdog", ""},
		{"a plain DEL is no cure", map[string][]string{"guarded": {"orphan"}, "own": {"orphan"}, "naive": nil}, "", ""},
		{"not even if all hold", map[string][]string{"own": overlap, "naive": nil, "token": nil}, "token", ""},
		{"a rung below a broken one was lucky", map[string][]string{"own": {"orphan"}, "token": nil, "guarded": {"orphan"}}, "", ""},
		{"giving no tokens mends no tokens", all([]string{"old-fence"}, nil, nil), "fenced", ""},
		{"it holds", all(nil, nil, nil), "", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := cells(tt.breaches)
			explainHarm(s)
			if got := s.Strategies[0]; got.AvoidableBy != tt.rung || got.Inherent != tt.inherent {
				t.Errorf("avoidable by %q, inherent %q; want %q, %q", got.AvoidableBy, got.Inherent, tt.rung, tt.inherent)
			}
		})
	}
}

// Of a lock that gives fences it is not said that a fence would be better.
func TestWhatItTakesOfALockWithAFence(t *testing.T) {
	overlap := []string{"overlap"}
	s := cells(map[string][]string{"own": overlap, "naive": overlap, "token": overlap, "watchdog": overlap, "capped": overlap, "guarded": overlap, "fenced": overlap})
	s.Strategies[0].HeldTo = "fenced"
	explainHarm(s)
	for _, c := range s.Strategies {
		want := results.InherentInLeases
		if c.Name == "own" || c.Name == "fenced" {
			want = results.InherentButFenced
		}
		if c.Inherent != want {
			t.Errorf("%s: %q, want %q", c.Name, c.Inherent, want)
		}
	}
}

func TestWhatItTakesInABuiltInScenario(t *testing.T) {
	for name, want := range map[string]string{"partition": "guarded", "flash-sale": "token", "reentrant": "watchdog"} {
		s := cells(map[string][]string{"own": {"overlap"}})
		s.Name, s.File = name, ""
		explainHarm(s)
		if got := s.Strategies[0].AvoidableBy; got != want {
			t.Errorf("%s: avoidable by %q, want %s", name, got, want)
		}
	}
}

func TestACureIsOfTheSameKind(t *testing.T) {
	for _, tt := range []struct {
		own     strategy.Strategy
		redlock []string
		want    string
	}{
		{strategy.Strategy{Name: "own", Quorum: true}, nil, "redlock"},
		{strategy.Strategy{Name: "own", Quorum: true}, []string{"overlap"}, ""},
		{strategy.Strategy{Name: "own", Permits: 2}, nil, ""},
	} {
		s := cells(map[string][]string{"own": {"overlap"}, "guarded": nil, "redlock": tt.redlock})
		explainHarm(s, tt.own)
		if own, redlock := s.Strategies[0].AvoidableBy, s.Strategies[2].AvoidableBy; own != tt.want || redlock != "" {
			t.Errorf("%+v: the cure is %q, and that of redlock %q", tt, own, redlock)
		}
	}
}

func TestAMistakeBesideALimitOfLeasesHasACure(t *testing.T) {
	s := cells(map[string][]string{
		"own": {"overlap", "foreign-release"}, "token": {"overlap", "stale-write"}, "watchdog": {"overlap"}, "guarded": {"overlap"},
	})
	own := &s.Strategies[0]
	own.HeldTo, own.Mismatches = "guarded", []results.Mismatch{{Property: "foreign-release"}}
	if explainHarm(s); own.AvoidableBy != "watchdog" || own.Inherent != "" {
		t.Errorf("avoidable by %q, inherent %q", own.AvoidableBy, own.Inherent)
	}
}

func TestNoLockCuresAPanic(t *testing.T) {
	for _, name := range []string{"expiry", "gc-pause"} {
		s := results.Scenario{Name: name, Strategies: []results.Strategy{{Name: "own", Guarantee: results.Broken, Harm: "panic"}}}
		explainHarm(&s)
		if own := s.Strategies[0]; own.AvoidableBy != "" || own.Inherent != "" {
			t.Errorf("%s: avoidable by %q, inherent %q", name, own.AvoidableBy, own.Inherent)
		}
	}
}
