package cause_test

import (
	"reflect"
	"slices"
	"sync"
	"testing"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// coverage notes which rules and relations the recorded questions test. A rule has a name such as zero-lease/acquire.
type coverage struct {
	catalogue []*cause.Entry

	mu         sync.Mutex
	wins       map[string]bool
	nearMisses map[string]bool
	together   map[[2]string]bool // entries that match one question, in both orders
}

func newCoverage(catalogue []*cause.Entry) *coverage {
	return &coverage{catalogue: catalogue, wins: map[string]bool{}, nearMisses: map[string]bool{}, together: map[[2]string]bool{}}
}

// add takes a question, and the entries that match it.
func (c *coverage) add(q question.Question, matches []*cause.Entry) {
	winner, declined := c.ask(q)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.wins[winner] = true
	for _, name := range declined {
		c.nearMisses[name] = true
	}
	for _, a := range matches {
		for _, b := range matches {
			c.together[[2]string{a.Name, b.Name}] = true
		}
	}
}

func (c *coverage) addNearMiss(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nearMisses[name] = true
}

// ask returns the rule that answers a question, and the rules of its type that have declined before.
// Each of those would change the answer if it were widened.
func (c *coverage) ask(q question.Question) (winner string, declined []string) {
	winner = cause.Winner(c.catalogue, q)
	for _, e := range c.catalogue {
		for _, r := range e.Rules {
			name := e.Name + "/" + r.Name
			if name == winner {
				return winner, declined
			}
			if r.About != reflect.TypeOf(q).Elem() {
				continue
			}
			declined = append(declined, name)
			if clue := r.Match(q); clue != nil && clue.Doubt == rule.Undecided {
				return winner, declined
			}
		}
	}
	return winner, declined
}

// checkRules demands a case and a near miss for each rule of a defect. TestRulesOfLimits has the other rules.
func (c *coverage) checkRules(t *testing.T) {
	for _, e := range c.catalogue {
		if e.Kind != cause.Defect {
			continue
		}
		for _, r := range e.Rules {
			name := e.Name + "/" + r.Name
			if !c.wins[name] {
				t.Errorf("the rule %s wins in no case; record one, or delete the rule", name)
			}
			if !c.nearMisses[name] {
				t.Errorf("the rule %s has no near miss; record one, or add one to editedNearMisses", name)
			}
		}
	}
}

// checkRelations demands for each relation a question that both of its entries match.
func (c *coverage) checkRelations(t *testing.T) {
	for _, e := range c.catalogue {
		for _, other := range slices.Concat(e.Overrides, e.YieldsTo) {
			// AllLimits says that nothing excuses the defect, not even a limit that is added later.
			if other != rule.AllLimits && !c.together[[2]string{e.Name, other}] {
				t.Errorf("no question matches both %s and %s; record one, or delete their relation", e.Name, other)
			}
		}
	}
}
