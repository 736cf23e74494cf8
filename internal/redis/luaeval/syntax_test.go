package luaeval

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// Each small expression of and and or has Lua's value, wherever it stands.
func TestLogicalOperators(t *testing.T) {
	type expr struct{ text, value string }
	operands := []expr{{"x", "7"}, {"no", "false"}, {"not x", "false"}, {"id(nil)", "nil"}, {"id(2)", "2"}, {"x == 7", "true"}, {"x < 1", "false"}, {"3", "3"}, {"nil", "nil"}, {"true", "true"}}
	join := func(left, right []expr) (all []expr) {
		for _, a := range left {
			for _, b := range right {
				and, or := b.value, a.value
				if a.value == "nil" || a.value == "false" {
					and, or = or, and
				}
				all = append(all, expr{"(" + a.text + " and " + b.text + ")", and}, expr{"(" + a.text + " or " + b.text + ")", or})
			}
		}
		return all
	}
	pairs := join(operands, operands)
	triples := append(join(pairs, operands), join(operands, pairs)...)
	for _, place := range []string{"x = E", "local x = E", "x = id(E)", "t.k = E; x = t.k", "x = ({E})[1]", "x = (function() return E end)()", "id(function() x = E end)()"} {
		for _, e := range append(testneeds.Sample(t, 101, triples), pairs...) {
			statement := strings.Replace(place, "E", e.text, 1)
			s, err := Compile("local x, no, t = 7, false, {}; local function id(v) return v end; " + statement + "; return tostring(x)")
			if err != nil {
				t.Fatal(err)
			}
			if got := s.Run(testEnv("")); got != fmt.Sprintf("$%d\r\n%s\r\n", len(e.value), e.value) {
				t.Errorf("%s gives %q, want %s", statement, got, e.value)
				break
			}
		}
	}
}
