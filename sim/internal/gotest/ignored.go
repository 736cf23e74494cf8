package gotest

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// warnIgnored logs the flags and the entries of Accept that have no effect on a test. inRun names its
// scenarios, and unused the flags that this kind of test does not read.
func warnIgnored(t *testing.T, s strategy.Strategy, inRun []string, unused ...string) {
	t.Helper()
	for _, w := range flagWarnings(startArgs[1:], unused) {
		t.Logf("simrun: warning: %s", w)
	}
	for _, w := range lockinfo.AcceptWarnings(s.Accept, inRun) {
		t.Logf("simrun: warning: in Accept, %s", w)
	}
}

// flagWarnings returns a warning for each value of a -simrun flag that does not count.
func flagWarnings(args, unused []string) (warnings []string) {
	given := simrunFlags(args)
	isOn := func(name string) bool { return len(given[name]) > 0 && given[name][len(given[name])-1] != "0" }
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if w := text.Overridden(name, given[name]); w != "" {
			warnings = append(warnings, w)
		}
		switch {
		case !isOn(name):
		case slices.Contains(unused, name):
			warnings = append(warnings, "-"+name+" has no effect on this test")
		case name == "simrun.seeds" && isOn("simrun.seed"):
			warnings = append(warnings, "-simrun.seeds has no effect beside -simrun.seed, which runs one seed")
		}
	}
	return warnings
}

// simrunFlags returns all values of each -simrun flag. Package flag keeps only the last.
func simrunFlags(args []string) map[string][]string {
	given := map[string][]string{}
	for i, arg := range args {
		name, value, hasValue := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		if !strings.HasPrefix(arg, "-") || !strings.HasPrefix(name, "simrun.") {
			continue
		}
		if !hasValue && i+1 < len(args) {
			value = args[i+1]
		}
		given[name] = append(given[name], value)
	}
	return given
}
