package cause

import (
	"fmt"
	"reflect"
	"testing"
)

// LimitRule is one rule of a limit, which a test may replace until it ends.
type LimitRule struct{ *rule }

// LimitRules returns the rules by names such as cut-off/orphan. A limit's second rule for one type of
// question is cut-off/wait/2.
func LimitRules() map[string]LimitRule {
	all := map[string]LimitRule{}
	for _, entry := range Catalogue {
		if entry.Kind != Limit {
			continue
		}
		count := map[reflect.Type]int{}
		for i, r := range entry.rules {
			name := entry.Name + "/" + r.about.Name()
			if count[r.about]++; count[r.about] > 1 {
				name += fmt.Sprint("/", count[r.about])
			}
			all[name] = LimitRule{&entry.rules[i]}
		}
	}
	return all
}

// Remove makes the rule match nothing.
func (r LimitRule) Remove(t *testing.T) { r.replace(t, func(any) *clue { return nil }) }

// Widen makes the rule match each question of its type.
func (r LimitRule) Widen(t *testing.T) {
	r.replace(t, func(question any) *clue { return when(reflect.TypeOf(question).Elem() == r.about, "widened") })
}

func (r LimitRule) replace(t *testing.T, match func(any) *clue) {
	original := r.match
	r.match = match
	t.Cleanup(func() { r.match = original })
}
