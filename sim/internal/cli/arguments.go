package cli

import (
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

// This file distinguishes locks from scenarios among the arguments that have no flag.

// takeLocks gives the arguments that name locks to -strategy, and returns the others.
func (f *flags) takeLocks(verb string, args []string) (rest []string) {
	if !f.accepts(verb, "strategy") || verb == verbWorkerCheck { // its argument is a command
		return args
	}
	isOther := func(name string) bool { return !isLock(name) }
	if verb == verbTest { // it takes nothing else, so a misspelt name gets the advice for a lock
		isOther = isScenario
	}
	for _, arg := range args {
		if names := splitPaths(arg); len(names) == 0 || slices.ContainsFunc(names, isOther) {
			rest = append(rest, arg)
			continue
		}
		f.strategy = arg
		f.note("strategy", arg)
	}
	return rest
}

// takeScenarios gives the arguments to -scenario, if the verb has that flag, and otherwise returns them.
// A run that names only locks gets all scenarios.
func (f *flags) takeScenarios(verb string, args []string) (rest []string, err error) {
	switch {
	case !f.accepts(verb, "scenario"):
		return args, nil
	case f.given("scenario") && len(args) > 0:
		return nil, usagef("unexpected %q; see %s help %s", args[0], program(), verb)
	case len(args) > 0:
		f.scenario = strings.Join(args, ",")
	case verb == verbRun && f.strategy != "" && !f.given("scenario"):
		f.scenario = "all"
	default:
		return nil, nil
	}
	f.values["scenario"] = f.scenario
	return nil, nil
}

// isLock reports whether a word names a lock, and no scenario.
func isLock(word string) bool {
	_, registered := strategy.Lookup(word)
	switch {
	case word == "all", scenarios.Text(word) != nil:
		return false
	case lockinfo.IsPath(word):
		return isAdapter(word) || isLockSpec(word)
	}
	return (registered || slices.Contains(presetNames(), word)) && !isFile(word)
}

// These keys show what a YAML file is meant to be, even if it has a mistake.
var (
	lockSpecKey = regexp.MustCompile(`(?m)^(acquire|release) *:`)
	scenarioKey = regexp.MustCompile(`(?m)^(work|clients|faults) *:`)
)

func isLockSpec(path string) bool {
	src := peekYAML(path)
	_, err := lockspec.Parse(path, src)
	return err == nil || lockSpecKey.Match(src) && !scenarioKey.Match(src)
}

func isScenario(word string) bool {
	src := peekYAML(word)
	return scenarios.Text(word) != nil || scenarioKey.Match(src) && !lockSpecKey.Match(src)
}

// peekYAML returns the start of a YAML file, or nil. It does not open a pipe, which can be read only once.
func peekYAML(path string) []byte {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || !lockinfo.IsSpecPath(path) {
		return nil
	}
	src, _ := lockspec.Read(path) // the reader of the whole file reports the error
	return text.Decode(src)
}
