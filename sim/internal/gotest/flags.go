package gotest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/secret"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest/testflags"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// FewSeeds and ManySeeds are the default numbers of seeds.
const FewSeeds, ManySeeds = testflags.FewSeeds, testflags.ManySeeds

const keepRestsFlag, processesFlag = "-simrun.keep-rests", "-simrun.processes"

// seeds returns the seeds of a scenario, and whether the user replays one.
func seeds(s strategy.Strategy, sc *scenarios.Scenario) (first uint64, count int, replay bool) {
	least := 1
	if slices.Contains(slices.Collect(maps.Values(sc.Expect[s.Name])), scenarios.Some) {
		least = verdict.EnoughForNever
	}
	switch {
	case testflags.Seed > 0:
		return testflags.Seed, 1, true
	case testflags.Seeds > 0:
		return 1, int(testflags.Seeds), false
	case sc.FitToLock, sc.Origin == scenarios.FromGuarantee, testing.Short(), limits.Race: // the race detector makes runs many times slower
		return 1, max(FewSeeds, least), false
	}
	return 1, max(ManySeeds, least), false
}

// repeatPercent returns the share of a scenario's runs that run twice, to see whether the lock repeats
// itself. That is one run in 20, but at least one unless there are very few.
func repeatPercent(seeds int) float64 { return 100 / float64(min(max(seeds, FewSeeds), ManySeeds)) }

// isGiven reports whether the user has set a flag.
func isGiven(name string) (given bool) {
	flag.Visit(func(f *flag.Flag) { given = given || f.Name == name })
	return given
}

func testFlag(name string) string { return flag.Lookup("test." + name).Value.String() }

// filtersSubtests reports whether go test may leave out subtests of t.
func filtersSubtests(t *testing.T) bool {
	return strings.Count(testFlag("run")+testFlag("skip"), "/") > strings.Count(t.Name(), "/")
}

// givenFlags repeats those of the named flags that the user has set.
func givenFlags(names ...string) (words []string) {
	for _, name := range names {
		if isGiven(name) {
			words = append(words, "-"+name+"="+flag.Lookup(name).Value.String())
		}
	}
	return words
}

// replayer returns a function that writes a subtest's replay command.
func (c call) replayer(subtest string) func(runner.Input, string, string, uint64) string {
	return func(_ runner.Input, _, name string, n uint64) string {
		return c.command(subtest, fmt.Sprintf("-simrun.%s=%d", name, n))
	}
}

// command returns the command that runs one test with some of simrun's flags. It keeps the user's own flags,
// because they may select the lock.
func (c call) command(test string, flags ...string) string {
	words := []string{"go", "test"}
	pkg, tags := tested()
	if tags != "" {
		words = append(words, "-tags="+tags)
	}
	words = append(words, "-run", only(test), pkg)
	return commandLine(slices.Concat(words, flags, c.choice(), secret.MaskArguments(testsOwn(startArgs[1:], flag.CommandLine))))
}

// choice returns the flag with which a replay keeps the choice between the bubble and processes, if it needs one.
func (c call) choice() []string {
	switch {
	case c.processes != "":
		return []string{processesFlag}
	case c.overridesProcesses:
		return []string{processesFlag + "=false"}
	}
	return nil
}

func commandLine(words []string) string {
	var quoted []string
	for _, w := range words {
		quoted = append(quoted, text.Quote(w))
	}
	return strings.Join(quoted, " ")
}

// testsOwn returns the flags that belong neither to go test nor to simrun.
func testsOwn(args []string, known *flag.FlagSet) (own []string) {
	for i := 0; i < len(args); i++ {
		name, _, whole := strings.Cut(strings.TrimLeft(args[i], "-"), "=")
		if !strings.HasPrefix(args[i], "-") || name == "" {
			break // an argument, or -- before them
		}
		words := args[i : i+1]
		if f := known.Lookup(name); f != nil && !whole && i+1 < len(args) {
			if b, ok := f.Value.(interface{ IsBoolFlag() bool }); !ok || !b.IsBoolFlag() {
				words = args[i : i+2]
				i++
			}
		}
		if !strings.HasPrefix(name, "test.") && !strings.HasPrefix(name, "simrun.") {
			own = append(own, words...)
		}
	}
	return own
}

// only returns the -run pattern that matches only this test.
func only(test string) string {
	var parts []string
	for part := range strings.SplitSeq(test, "/") {
		parts = append(parts, "^"+regexp.QuoteMeta(part)+"$")
	}
	return strings.Join(parts, "/")
}

// tested returns the import path and the build tags of the package under test.
func tested() (path, tags string) {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ".", ""
	}
	for _, s := range info.Settings {
		if s.Key == "-tags" {
			tags = s.Value
		}
	}
	if path = strings.TrimSuffix(info.Path, ".test"); path == "" || path == "command-line-arguments" {
		path = "."
	}
	return path, tags
}

var errNoTime = errors.New("ran out of time")

// beforeTimeout returns a context that ends with errNoTime shortly before go test's -timeout,
// which would print nothing but goroutines. Tests replace it.
var beforeTimeout = func(t *testing.T) (context.Context, context.CancelFunc) {
	deadline, ok := t.Deadline()
	if !ok {
		return context.WithCancel(t.Context())
	}
	timeout, _ := time.ParseDuration(testFlag("timeout")) // testing has parsed it
	return context.WithDeadlineCause(t.Context(), deadline.Add(-reserve(timeout)), errNoTime)
}

// reserve is the part of the timeout that is left to end the children and write the report.
func reserve(timeout time.Duration) time.Duration {
	return min(max(timeout/10, 3*time.Second), 20*time.Second, timeout/2)
}
