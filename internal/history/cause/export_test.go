package cause

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/history/cause/question"
	"github.com/lockchaos/simrun/internal/history/cause/rule"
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
