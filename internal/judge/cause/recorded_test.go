package cause_test

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/recorded"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
)

var cases = sync.OnceValue(recorded.Cases)

// judge returns the diagnosis of a stored history, and the one that it must get.
func judge(t *testing.T, c recorded.Case, file string) (got, want recorded.Diagnosis) {
	t.Helper()
	return judgeBy(t, cause.Of, c, file)
}

type judgeFunc = func(history.Header, []history.Event) check.Report

func judgeBy(t *testing.T, of judgeFunc, c recorded.Case, file string) (got, want recorded.Diagnosis) {
	t.Helper()
	h, events, err := recorded.Read(file)
	if err != nil {
		t.Fatal(err)
	}
	return c.JudgeBy(of, h, events), c.Want(h.Version)
}

// judgeAll checks the diagnosis of each stored history, or of a sample in a plain go test.
// It counts the cases that are done, and adds the violations of their newest histories to the examples.
func judgeAll(t *testing.T, found *examples) *atomic.Int64 {
	var done atomic.Int64
	some := testneeds.AllInCI(t, 4, cases())
	if *update {
		some = cases()
	}
	for _, c := range some {
		if c.Dies {
			done.Add(1)
			continue
		}
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			newest := c.File()
			for _, file := range slices.Compact(append(c.Files(), newest)) {
				of := cause.Of
				if file == newest {
					of = found.judge(source{Case: c})
				}
				got, want := judgeBy(t, of, c, file)
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("%s (-want +got):\n%s", file, diff)
				}
			}
			done.Add(1)
		})
	}
	return &done
}

func TestEachHistoryHasACase(t *testing.T) {
	used := map[string]bool{}
	for _, c := range cases() {
		for _, file := range c.Files() {
			used[file] = true
		}
	}
	for _, file := range recorded.AllFiles() {
		if !used[file] {
			t.Errorf("no case has the history %s; remove it", file)
		}
	}
}

func TestEachEntryIsComplete(t *testing.T) {
	for _, entry := range cause.Catalogue {
		isDefect := entry.Kind == cause.Defect
		if entry.Harm == "" || entry.Evidence == "" || entry.Fix.Summary == "" || isDefect && entry.Mistake == "" {
			t.Errorf("%s lacks a text", entry.Name)
		}
		for _, step := range append([]string{entry.Fix.SpecStep}, entry.Fix.Steps...) {
			if strings.HasPrefix(step, entry.Fix.Summary) {
				t.Errorf("a step of %s repeats its summary: %s", entry.Name, step)
			}
		}
		if !isDefect {
			continue
		}
		wrong, hasWrong := caseWhere(func(c recorded.Case) bool { return c.Name == "forms/"+entry.Name })
		right, hasRight := caseWhere(func(c recorded.Case) bool { return c.Name == "forms/"+entry.Name+"_fixed" })
		switch {
		case !hasWrong || !hasRight:
			t.Errorf("%s: add its wrong form to examples/forms, and the diagnoses of both forms to internal/dev/recorded/cases/forms.yaml", entry.Name)
		case !slices.ContainsFunc(wrong.Causes(), func(why string) bool { return why == entry.Name || strings.HasPrefix(why, entry.Name+"?") }):
			t.Errorf("the wrong form of %s has the defects %q", entry.Name, wrong.Defects)
		case right.Defects != "" || right.Doubt != "" || right.Scenario != wrong.Scenario:
			t.Errorf("the right form of %s must pass the scenario of the wrong one", entry.Name)
		}
	}
}

func caseWhere(is func(recorded.Case) bool) (recorded.Case, bool) {
	if i := slices.IndexFunc(cases(), is); i >= 0 {
		return cases()[i], true
	}
	return recorded.Case{}, false
}

// Any rule of a limit can let a lock pass, so each has a history on either side of it.
func TestRulesOfLimits(t *testing.T) {
	rules := cause.LimitRules()
	needs, nearMisses := map[string][]recorded.Case{}, map[string][]recorded.Case{}
	for _, c := range cases() {
		for name := range strings.FieldsSeq(c.Needs) {
			needs[name] = append(needs[name], c)
		}
		for name := range strings.FieldsSeq(c.NearMiss) {
			nearMisses[name] = append(nearMisses[name], c)
		}
		for name := range strings.FieldsSeq(c.Needs + " " + c.NearMiss) {
			if _, known := rules[name]; !known {
				t.Errorf("%s: no limit has the rule %s", c.Name, name)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(rules)) {
		if len(needs[name]) == 0 || len(nearMisses[name]) == 0 {
			t.Errorf("internal/dev/recorded/cases needs one case with \"needs: %s\", and one with \"near-miss: %[1]s\"", name)
		}
		t.Run(name+"/removed", func(t *testing.T) {
			rules[name].Remove(t)
			wantOtherDiagnosis(t, needs[name])
		})
		t.Run(name+"/widened", func(t *testing.T) {
			if slices.ContainsFunc(nearMisses[name], func(c recorded.Case) bool { return c.Defects == "" }) {
				t.Error("a near miss must have a defect")
			}
			// This rule has no condition. The near miss of its question is a mutant's test.
			if name != "lost-key/twoPrimaries" {
				rules[name].Widen(t)
				wantOtherDiagnosis(t, nearMisses[name])
			}
		})
	}
}

func wantOtherDiagnosis(t *testing.T, cases []recorded.Case) {
	t.Helper()
	for _, c := range cases {
		if got, want := judge(t, c, c.File()); got == want {
			t.Errorf("%s keeps its diagnosis, so it does not test the rule", c.Name)
		}
	}
}

// The rule chooses the fix, and a diagnosis does not show it.
func TestASilenceAfterALostRequestHasItsOwnRule(t *testing.T) {
	for name, want := range map[string]string{
		"failures/a_lost_try_that_is_resent_after_20s":  "late-retry",
		"failures/a_reset_try_that_is_resent_after_20s": "late-retry",
		"senders/one_key": "asleep",

		"sends/a_try_that_never_arrives_and_is_resent_after_20s": "late-retry",
		"sends/a_release_within_5ns":                             "timed-out-unsent",
	} {
		c, _ := caseWhere(func(c recorded.Case) bool { return c.Name == name })
		h, events, err := recorded.Read(c.File())
		if err != nil {
			t.Fatal(err)
		}
		if got := cause.Of(h, events).Violations; len(got) == 0 || got[0].Causes[0].RuleName != want {
			t.Errorf("%s: got %+v, want the rule %s", name, got, want)
		}
	}
}
