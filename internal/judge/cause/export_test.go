package cause

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// LimitRule is one rule of a limit, which a test may replace until it ends.
type LimitRule struct{ *rule.Rule }

// LimitRules returns the rules by names such as cut-off/orphan. A limit's second rule for one type of
// question is cut-off/wait/2.
func LimitRules() map[string]LimitRule {
	all := map[string]LimitRule{}
	for _, entry := range Catalogue {
		if entry.Kind != Limit {
			continue
		}
		count := map[reflect.Type]int{}
		for i, r := range entry.Rules {
			name := entry.Name + "/" + strings.ToLower(r.About.Name()[:1]) + r.About.Name()[1:]
			if count[r.About]++; count[r.About] > 1 {
				name += fmt.Sprint("/", count[r.About])
			}
			all[name] = LimitRule{&entry.Rules[i]}
		}
	}
	return all
}

// Remove makes the rule match nothing.
func (r LimitRule) Remove(t *testing.T) {
	r.replace(t, func(question.Question) *rule.Clue { return nil })
}

// Widen makes the rule match each question of its type.
func (r LimitRule) Widen(t *testing.T) {
	r.replace(t, func(q question.Question) *rule.Clue { return rule.When(reflect.TypeOf(q).Elem() == r.About, "widened") })
}

func (r LimitRule) replace(t *testing.T, match func(question.Question) *rule.Clue) {
	original := r.Match
	r.Match = match
	t.Cleanup(func() { r.Match = original })
}

// Shuffled returns the catalogue in a random order that keeps only the declared relations.
func Shuffled(seed uint64) []*Entry {
	entries := slices.Clone(Catalogue)
	rand.New(rand.NewPCG(seed, 1)).Shuffle(len(entries), reflect.Swapper(entries))
	return byPrecedence(entries)
}

// Answer returns the name of a question's cause in the given catalogue, and of the defect that it suspects.
func Answer(catalogue []*Entry, q question.Question) string {
	why, _ := answer(catalogue, q)
	return why.Name + "?" + why.Suspected
}

// Winner returns the rule that answers a question, as ENTRY/RULE.
func Winner(catalogue []*Entry, q question.Question) string {
	why, _ := answer(catalogue, q)
	return why.Name + "/" + why.RuleName
}

// Attribute returns the whole answer to a question.
func Attribute(catalogue []*Entry, q question.Question) check.Attribution {
	why, _ := answer(catalogue, q)
	return why
}

// OnQuestion calls f with each question that any judge asks until the test ends.
func OnQuestion(t *testing.T, f func(q question.Question)) {
	original := Catalogue
	spy := &Entry{Rules: []rule.Rule{{Match: func(q question.Question) *rule.Clue {
		f(q)
		return nil
	}}}}
	Catalogue = append([]*Entry{spy}, original...)
	t.Cleanup(func() { Catalogue = original })
}

// Asked is a violation with its steps, and the questions that it has raised.
type Asked struct {
	check.Violation
	Questions []question.Question
	Replaced  []question.Question // asked first, if [Judge.explainByKey] has then found better causes
}

// OfWithQuestions is [Of]. It also returns the first violation of each signature and set of rules, and the findings
// that have a defect.
func OfWithQuestions(h history.Header, events []history.Event) (r check.Report, all []Asked) {
	j := NewJudge(h)
	for i := range events {
		j.Event(&events[i])
	}
	r = j.Report()
	seen := map[string]bool{}
	for _, v := range slices.Concat(r.Violations, r.Aborts) {
		kind := v.Signature()
		for _, why := range v.Causes {
			kind += " " + why.RuleName
		}
		if seen[kind] {
			continue
		}
		seen[kind] = true
		if !j.run.HasForgotten() {
			all = append(all, j.askAgain(v, r.Violations))
		} else if v.Outline != nil {
			all = append(all, Asked{Violation: v})
		}
	}
	for _, f := range r.Findings {
		if a := AskAbout(f); KindOf(a.Causes[0].Name) == Defect {
			all = append(all, a)
		}
	}
	return r, all
}

func (j *Judge) askAgain(v check.Violation, all []check.Violation) Asked {
	run := j.run
	// Only the first violation of a signature has steps, and a lock that declares BySections has two records.
	if v.Outline == nil || j.byKey != nil {
		again := v
		found := j.attribute(&again)
		clear(j.told)
		j.addProof(found, all)
		run, v.Outline = found.run, again.Outline
	}
	a := Asked{Violation: v, Questions: questionsOf(run, &v)}
	if run != j.run {
		a.Replaced = questionsOf(j.run, &v)
	}
	return a
}

func questionsOf(r *attempt.Run, v *check.Violation) (all []question.Question) {
	for _, q := range question.Of(r, v) {
		all = append(all, q)
		if origin := question.Origin(q); origin != nil {
			all = append(all, origin)
		}
	}
	return all
}

// AskAbout returns a finding as a violation, which has no steps.
func AskAbout(f check.Finding) Asked {
	why, _ := OfFinding(f)
	v := check.Violation{Property: f.Class, Text: f.Detail, Causes: []check.Attribution{why}}
	return Asked{Violation: v, Questions: []question.Question{&question.Misbehaviour{Finding: &f}}}
}
