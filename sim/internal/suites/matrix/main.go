// Command matrix measures what simrun finds. It plants well-known mistakes in sound locks of
// many styles, and judges each lock as simtest.Test does.
//
//	go run ./sim/internal/suites/matrix -style third,watch -mistake none,plain-delete -seeds 2
//	go run ./sim/internal/suites/matrix simrun -scenario eviction -strategy third/plain-delete -seed 1
//
// The second form is simrun itself, with the locks of the matrix and the subtle pairs.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
	"github.com/lockchaos/simrun/sim/internal/suites/kit/subtle"
)

func main() {
	serveIfChild(func(lock string) { kit.Register(lock) })
	register()
	if len(os.Args) > 1 && !strings.HasPrefix(os.Args[1], "-") {
		args := os.Args[1:]
		if args[0] == "simrun" {
			args = args[1:]
		}
		os.Exit(sim.Main(args, os.Stdout, os.Stderr))
	}
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "matrix:", err)
		os.Exit(1)
	}
}

// register makes the locks known.
func register() {
	for _, c := range allCells() {
		kit.Register(c.name())
	}
	kit.Register(slices.Sorted(maps.Keys(subtle.Locks()))...)
}

// serveIfChild never returns in a child. Each probe has a new child, and to register all locks costs more than a probe.
func serveIfChild(onDemand func(lock string)) {
	if pool.IsChild() {
		pool.TestHooks.Register = onDemand
		pool.Child()
	}
}

func run() error {
	var t trial
	style := flag.String("style", "", "only these styles, separated by commas")
	mistake := flag.String("mistake", "", "only these mistakes; none is the sound lock")
	scenario := flag.String("scenario", "", "only these built-in scenarios")
	verbose := flag.Bool("v", false, "also print the cells on which simrun is right")
	findings := flag.Bool("findings", false, "run each broken lock in all scenarios, and count its findings")
	stages := flag.Bool("stages", false, "test each broken lock in stages, and count where the tests stop")
	flag.IntVar(&t.seeds, "seeds", gotest.FewSeeds, "seeds of each scenario")
	flag.IntVar(&t.procs, "procs", 0, "child processes at once; 0: one for each core")
	flag.DurationVar(&t.maxWork, "max-work", 0, "the longest work that each lock declares")
	flag.BoolVar(&t.onlyLikely, "likely", false, "try a mistake only in the scenarios that are likely to catch it")
	flag.Parse()

	cells, badStyle := only(allCells(), *style, func(c *cell) string { return c.style.Name })
	cells, badMistake := only(cells, *mistake, func(c *cell) string { return c.mistake.Name })
	var badScenario error
	t.scenarios, badScenario = only(played(), *scenario, func(s *scenarios.Scenario) string { return s.Name })
	if err := errors.Join(badStyle, badMistake, badScenario); err != nil {
		return err
	}
	if t.seeds < 1 || t.procs < 0 {
		return errors.New("-seeds must be at least 1, and -procs at least 0")
	}
	if *stages {
		return t.countStops(context.Background(), cells, *verbose)
	}
	if *findings {
		return t.countFindings(context.Background(), cells, *verbose)
	}
	err := t.judge(context.Background(), cells, func(c *cell) {
		if *verbose || !c.right() {
			fmt.Println(c)
		}
	})
	if err != nil {
		return err
	}
	fmt.Println(summary(cells))
	return nil
}

// played lists the scenarios that simtest.Test plays to a lock on one server.
func played() []*scenarios.Scenario {
	return slices.DeleteFunc(scenarios.Builtin(), func(s *scenarios.Scenario) bool { return !gotest.About(strategy.Strategy{}, s) })
}

// only keeps the items that a list names. An empty list names all.
func only[T any](items []T, list string, name func(T) string) ([]T, error) {
	if list == "" {
		return items, nil
	}
	wanted := strings.Split(list, ",")
	var names []string
	for _, item := range items {
		names = append(names, name(item))
	}
	for _, w := range wanted {
		if !slices.Contains(names, w) {
			return items, fmt.Errorf("%q matches nothing; %s", w, text.Suggest(w, names))
		}
	}
	return slices.DeleteFunc(items, func(item T) bool { return !slices.Contains(wanted, name(item)) }), nil
}
