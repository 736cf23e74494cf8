package cause_test

import (
	"slices"
	"sync"
	"testing"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// TestRecorded judges each stored history. For each of its questions, it also checks that the entries which
// match have declared their relations, and that a shuffled catalogue gives the same answer. On a push, it
// checks that the histories test each rule and each relation, and that the examples beside the entries are current.
func TestRecorded(t *testing.T) {
	catalogue := cause.Catalogue
	var shuffled [][]*cause.Entry
	for seed := range uint64(8) {
		shuffled = append(shuffled, cause.Shuffled(seed))
	}
	var reported sync.Map
	report := func(format string, a, b string) {
		if _, again := reported.LoadOrStore(format+a+b, true); !again {
			t.Errorf(format, a, b)
		}
	}
	covered := newCoverage(catalogue)
	cause.OnQuestion(t, func(q question.Question) {
		matches := matching(catalogue, q)
		covered.add(q, matches)
		for i, a := range matches {
			for _, b := range matches[i+1:] {
				if !a.Beats(b) && !b.Beats(a) {
					report("%s and %s match one question; add one to the other's Overrides or YieldsTo", a.Name, b.Name)
				}
			}
		}
		if len(matches) < 2 {
			return
		}
		want := cause.Answer(catalogue, q)
		for _, other := range shuffled {
			if got := cause.Answer(other, q); got != want {
				report("in another order, the answer %s becomes %s", want, got)
			}
		}
	})
	found := &examples{covered: covered}
	judgeEdited(t, covered, found)
	judged := judgeAll(t, found)
	t.Cleanup(func() { // after the parallel subtests
		if int(judged.Load()) == len(cases()) {
			covered.checkRules(t)
			covered.checkRelations(t)
			found.checkFiles(t)
		} else if *update {
			t.Error("-update needs all cases, so it has written nothing")
		}
		checkNamesOfFiles(t, catalogue)
	})
}

func matching(catalogue []*cause.Entry, q question.Question) []*cause.Entry {
	return slices.DeleteFunc(slices.Clone(catalogue), func(e *cause.Entry) bool {
		return !slices.ContainsFunc(e.Rules, func(r rule.Rule) bool { return r.Match(q) != nil })
	})
}

func TestRelationsNameEntriesWithACommonQuestion(t *testing.T) {
	for _, e := range cause.Catalogue {
		for _, name := range slices.Concat(e.Overrides, e.YieldsTo) {
			other, _ := cause.Lookup(name)
			common := slices.ContainsFunc(e.Rules, func(a rule.Rule) bool {
				return slices.ContainsFunc(other.Rules, func(b rule.Rule) bool { return a.About == b.About })
			})
			if !common && name != rule.AllLimits {
				t.Errorf("%s declares a relation to %q, which answers none of its questions", e.Name, name)
			}
		}
	}
}

func TestEachRuleHasItsOwnName(t *testing.T) {
	for _, e := range cause.Catalogue {
		seen := map[string]bool{"": true}
		for _, r := range e.Rules {
			if seen[r.Name] {
				t.Errorf("%s: the name %q of a rule is empty or taken", e.Name, r.Name)
			}
			seen[r.Name] = true
		}
	}
}
