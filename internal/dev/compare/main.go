// Command compare shows whether a change keeps simrun's behaviour. It builds this checkout and another version, runs
// the cases of cases.go and commands.go with both, and prints each difference in exit codes, subtests, output, warnings,
// cost and the written files: results, histories, pages, JUnit and SARIF. Real times and the paths of simrun's internal
// source do not count.
//
//	make compare AGAINST=main
//	make compare AGAINST=../other ARGS='-run ^gotest-'
//	make compare AGAINST=. ARGS=-fresh    two runs of one version must be equal
//
// It needs Git, a JDK, Maven, and the packages of .ci/packages. The output of each version stays in the folder
// simrun-compare of the user's cache. It is reused while the version's source, the subject, the case and Go's version
// stay the same. Remove that folder after you upgrade Python, Node or Java.
//
// The exit code is 1 for a difference, and 2 if the comparison has failed.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"syscall"
)

var errDiffers = errors.New("the versions differ")

func main() {
	pattern := flag.String("run", "", "only the cases whose names match this regular expression")
	fresh := flag.Bool("fresh", false, "run this checkout again, even if its output is cached")
	flag.Parse()
	if err := run(flag.Args(), *pattern, *fresh); err != nil {
		fmt.Fprintln(os.Stderr, "compare:", err)
		if errors.Is(err, errDiffers) {
			os.Exit(1)
		}
		os.Exit(2)
	}
}

func run(args []string, pattern string, fresh bool) error {
	if len(args) != 1 {
		return errors.New("name one commit or folder, as in make compare AGAINST=main")
	}
	wanted, err := regexp.Compile(pattern)
	if err != nil {
		return fmt.Errorf("-run: %w", err)
	}
	chosen := slices.DeleteFunc(slices.Clone(cases), func(c testCase) bool { return !wanted.MatchString(c.name) })
	if len(chosen) == 0 {
		return fmt.Errorf("-run: no name in cases.go or commands.go matches %q", pattern)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	w, err := openWorkspace()
	if err != nil {
		return err
	}
	defer w.close()
	before, err := w.runVersion(ctx, args[0], chosen, false)
	if err != nil {
		return fmt.Errorf("%s: %w", args[0], err)
	}
	after, err := w.runVersion(ctx, ".", chosen, fresh)
	if err != nil {
		return fmt.Errorf("this checkout: %w", err)
	}
	return report(chosen, before, after)
}

// report prints the differences between the output folders of two versions.
func report(chosen []testCase, beforeDir, afterDir string) error {
	const maxShown = 12
	differing := 0
	for _, c := range chosen {
		before, after := c.folderIn(beforeDir), c.folderIn(afterDir)
		found, err := c.differences(os.DirFS(before), os.DirFS(after))
		if err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		if len(found) == 0 {
			continue
		}
		differing++
		fmt.Printf("%s differs in %d of its files: diff -r %s %s\n", c.name, len(found), before, after)
		for _, difference := range found[:min(len(found), maxShown)] {
			fmt.Println("  " + difference)
		}
	}
	fmt.Printf("%d of %d cases differ.\n", differing, len(chosen))
	if differing > 0 {
		return errDiffers
	}
	return nil
}
