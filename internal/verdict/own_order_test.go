package verdict

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
)

func TestLockOrderFailsOnlyIfTheTestedCodeChoseIt(t *testing.T) {
	for _, c := range []struct {
		rule, accept, forbidden string
		fails                   bool
	}{
		{rule: "wait"},
		{rule: "own-order", fails: true},
		{rule: "own-order", accept: "minor library unexplained:other", fails: true},
		{rule: "own-order", accept: "lock-order:sale", forbidden: "stuck"},
		{rule: "own-order", accept: "unexplained:sale", forbidden: "stuck", fails: true},
	} {
		v := check.Violation{Property: "stuck", Causes: []check.Attribution{{Name: "lock-order", RuleName: c.rule}}}
		terms := Terms{Lock: lockinfo.Lock{Accept: strings.Fields(c.accept)}, Scenario: "sale", Forbidden: strings.Fields(c.forbidden)}
		if got := Fails(Rule(v, terms)); got != c.fails {
			t.Errorf("%+v: fails = %v", c, got)
		}
	}
}
