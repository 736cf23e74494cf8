// Command refute tries to refute guarantees. It tests locks of the kit, reads each guarantee from results.json, and
// draws single faults. It prints each run that does more harm than stated, and each limit that is not tight.
//
//	go run ./sim/internal/suites/refute -runs 20000
//	go run ./sim/internal/suites/refute -locks 5 -runs 500 -out /tmp/refute
//	go run ./sim/internal/suites/refute -lock half/none -seed 1 -draw 17 -v
//
// It writes its own scenarios and reads their histories itself, so that it shares no blind spot with package measure.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

func main() {
	serveIfChild()
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "refute:", err)
		os.Exit(1)
	}
}

// serveIfChild never returns in a child.
func serveIfChild() {
	if pool.IsChild() {
		pool.TestHooks.Register = func(lock string) { register(lock) }
		pool.Child()
	}
}

func run() (err error) {
	var t trial
	n := flag.Int("locks", len(locks), "how many locks to draw")
	only := flag.String("lock", "", "only these locks of the kit; separated by commas")
	runs := flag.Int("runs", 4000, "draws of all locks together")
	draw := flag.Int("draw", 0, "only this draw of each lock")
	verbose := flag.Bool("v", false, "print the scenario and the history of each draw")
	procs := flag.Int("procs", 0, "child processes at once; 0: one for each core")
	flag.Uint64Var(&t.seed, "seed", 1, "of the draws")
	flag.BoolVar(&t.sweep, "sweep", false, "include the sweep in the test of each lock")
	flag.StringVar(&t.dir, "out", "", "folder for the results")
	flag.Parse()
	if *n < 1 || *runs < 1 || *draw < 0 || *procs < 0 || flag.NArg() > 0 {
		return errors.New("-locks and -runs must be at least 1, -draw and -procs at least 0, and there are no other arguments")
	}
	chosen := drawLocks(t.seed, *n)
	if *only != "" {
		chosen = slices.Compact(slices.Sorted(strings.SplitSeq(*only, ",")))
	}
	t.first, t.runs = 1, (*runs+len(chosen)-1)/len(chosen)
	if *draw > 0 {
		t.first, t.runs = *draw, 1
	}
	if *verbose {
		t.show = os.Stdout
	}
	if t.dir == "" {
		if t.dir, err = os.MkdirTemp("", "refute"); err != nil {
			return err
		}
		defer func() { _ = os.RemoveAll(t.dir) }()
	}
	if t.dir, err = filepath.Abs(t.dir); err != nil {
		return err
	}
	t.children = pool.New(pool.Options{Stateless: true, Procs: *procs})
	defer t.children.Close()
	return t.report(chosen)
}

func drawLocks(seed uint64, n int) (some []string) {
	for _, i := range newDice(seed, "", "locks", 0).Perm(len(locks))[:min(n, len(locks))] {
		some = append(some, locks[i])
	}
	return some
}

// checkAll checks one lock for each child at a time. It never calls done concurrently.
func (t trial) checkAll(ctx context.Context, locks []string, done func(lock string, sum tally, err error)) {
	for _, lock := range locks {
		register(lock)
	}
	var all sync.WaitGroup
	var mu sync.Mutex
	busy := make(chan struct{}, t.children.Procs())
	for _, lock := range locks {
		busy <- struct{}{}
		all.Go(func() {
			sum, err := t.check(ctx, lock)
			<-busy
			mu.Lock()
			defer mu.Unlock()
			done(lock, sum, err)
		})
	}
	all.Wait()
}

// report prints the refutations of each lock as soon as it is done.
func (t trial) report(locks []string) error {
	var runs, fired, refutations, refuted, unchecked int
	t.checkAll(context.Background(), locks, func(lock string, sum tally, err error) {
		for _, r := range sum.refutations {
			fmt.Println(r)
		}
		if err != nil {
			unchecked++
			fmt.Printf("%s: not checked: %v\n", lock, err)
		}
		runs, fired = runs+sum.runs, fired+sum.fired
		refutations, refuted = refutations+len(sum.refutations), refuted+min(len(sum.refutations), 1)
	})
	fmt.Printf("%d of %d guarantees are refuted, %d times in %d runs. The fault took effect in %d runs.\n", refuted, len(locks), refutations, runs, fired)
	if refuted+unchecked > 0 {
		return fmt.Errorf("%d refuted, %d not checked", refuted, unchecked)
	}
	return nil
}
