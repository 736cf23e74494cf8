// Command habits checks that the other code of a service does not change what simrun says of its lock. It tests locks
// of the kit with and without a habit, and prints each difference.
//
//	go run ./sim/internal/suites/habits -n 500 -sweep 50
//	go run ./sim/internal/suites/habits -lock third/none -habit counter -scenario expiry -out /tmp/histories
//	go run ./sim/internal/suites/habits simrun expiry -strategy third/none+counter -seed 1
//
// The last form is simrun itself, with any lock of the kit.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/sim"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/suites/habits/compare"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

func main() {
	serveIfChild()
	if i := slices.Index(os.Args, "-strategy"); i > 0 && i+1 < len(os.Args) {
		kit.Register(list(os.Args[i+1])...)
		args := os.Args[1:]
		if args[0] == "simrun" { // replay commands lack it
			args = args[1:]
		}
		os.Exit(sim.Main(args, os.Stdout, os.Stderr))
	}
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "habits:", err)
		os.Exit(1)
	}
}

// serveIfChild never returns in a child.
func serveIfChild() {
	if pool.IsChild() {
		pool.TestHooks.Register = func(lock string) { kit.Register(lock) }
		pool.Child()
	}
}

func list(names string) []string {
	return strings.FieldsFunc(names, func(r rune) bool { return r == ',' })
}

func run() error {
	var t trial
	n := flag.Int("n", len(kit.Habits()), "combinations to draw")
	swept := flag.Int("sweep", 0, "how many of the combinations get the sweep")
	locks := flag.String("lock", "", "instead of a draw, combine these locks with each habit; separated by commas")
	habits := flag.String("habit", strings.Join(kit.Habits(), ","), "only these habits")
	only := flag.String("scenario", "", "only these scenarios; a case of the sweep stands for its workload")
	verbose := flag.Bool("v", false, "also print the equal combinations and the exceptions")
	flag.Uint64Var(&t.seed, "seed", 1, "of the draw and of the runs")
	flag.StringVar(&t.dir, "out", "", "folder for the histories")
	flag.IntVar(&t.procs, "procs", 0, "child processes at once; 0: one for each core")
	flag.Parse()
	if *n < 1 || t.seed < 1 || t.procs < 0 || flag.NArg() > 0 {
		return errors.New("-n and -seed must be at least 1, -procs at least 0, and simrun needs -strategy LOCK")
	}
	for habit := range strings.SplitSeq(*habits, ",") {
		if !slices.Contains(kit.Habits(), habit) {
			return fmt.Errorf("%q is no habit; %s", habit, text.Suggest(habit, kit.Habits()))
		}
	}
	var all []combination
	for _, lock := range list(*locks) {
		for _, habit := range list(*habits) {
			all = append(all, combination{lock: lock, habit: habit})
		}
	}
	if len(all) == 0 {
		all = draw(t.seed, *n, list(*habits))
	}
	t.scenarios = list(*only)
	return t.report(withSweep(all, *swept), *verbose)
}

// report prints each difference as soon as it is found, and fails if one is no exception.
func (t trial) report(all []combination, verbose bool) error {
	differing, excepted := 0, 0
	err := t.compareAll(context.Background(), all, func(c combination, differences []compare.Difference) {
		differs := false
		for _, d := range differences {
			if reason := excuse(exceptions, c, d); reason == "" {
				differs = true
				fmt.Println(t.describe(c, d))
			} else if verbose {
				fmt.Printf("exception: %s+%s %s: %s\n", c.lock, c.habit, d, reason)
			}
		}
		switch {
		case differs:
			differing++
		case len(differences) > 0:
			excepted++
		case verbose:
			fmt.Printf("equal: %s+%s\n", c.lock, c.habit)
		}
	})
	if err != nil {
		return err
	}
	fmt.Printf("%d of %d combinations differ, and %d more by listed exceptions.\n", differing, len(all), excepted)
	if differing > 0 {
		return errors.New("a habit changes what simrun says of a lock")
	}
	return nil
}
