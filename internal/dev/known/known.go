// Package known lists what each reference lock violates in each built-in scenario. The tables of
// the manual are made from it; no verdict depends on it.
package known

import (
	_ "embed"
	"strconv"
	"strings"
	"sync"
)

// knownText has a line for each cell of the built-in scenarios and the reference
// locks: "scenario strategy property=seed …". The tests in sim/internal/suites/library
// check it and, with -update, write it.
//
//go:embed known.txt
var knownText string

type knownCell struct{ scenario, strategy string }

var known = sync.OnceValue(func() map[knownCell]map[string]uint64 {
	cells := map[knownCell]map[string]uint64{}
	for line := range strings.Lines(knownText) {
		words := strings.Fields(line)
		breached := map[string]uint64{}
		for _, w := range words[2:] {
			property, seed, _ := strings.Cut(w, "=")
			breached[property], _ = strconv.ParseUint(seed, 10, 64) // the test reads every seed
		}
		cells[knownCell{words[0], words[1]}] = breached
	}
	return cells
})

// Violations maps each property that a reference lock breaches in a built-in scenario to the
// smallest seed that shows it. For other locks and scenarios, ok is false.
func Violations(scenario, strategy string) (breached map[string]uint64, ok bool) {
	breached, ok = known()[knownCell{scenario, strategy}]
	return breached, ok
}
