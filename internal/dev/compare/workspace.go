package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"
)

// workspace is the folder in which the versions are built and run, one after the other. So the paths in their output
// are equal, and Go compiles only the packages that differ. The cached output lies beside it.
type workspace string

// The files that a case leaves beside simrun's results.
const (
	exitCodesFile = "exit-codes"
	outputFile    = "output"
	warningsFile  = "warnings"
	costFile      = "cost"
)

// warningLine matches a warning or an error. The rest of stderr is progress, which depends on the machine's speed.
var warningLine = regexp.MustCompile(`(?m)^simrun: .*\n`)

func openWorkspace() (workspace, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(cache, "simrun-compare", "work")
	if err := os.MkdirAll(filepath.Dir(dir), 0o777); err != nil {
		return "", err
	}
	if err := os.Mkdir(dir, 0o777); err != nil {
		return "", fmt.Errorf("%w; unless another comparison is running, remove that folder", err)
	}
	return workspace(dir), nil
}

func (w workspace) close() { _ = os.RemoveAll(string(w)) } // the next comparison reports a folder that is left

func (w workspace) path(names ...string) string {
	return filepath.Join(string(w), filepath.Join(names...))
}

// runVersion runs the cases whose output is not cached, and returns the folder with the output of all.
func (w workspace) runVersion(ctx context.Context, version string, chosen []testCase, fresh bool) (string, error) {
	files, err := readSource(ctx, version)
	if err != nil {
		return "", err
	}
	dir := w.path("..", files.digest())
	if fresh {
		dir += "-fresh" // the other version may have the same digest
		if err := os.RemoveAll(dir); err != nil {
			return "", err
		}
	}
	missing := slices.DeleteFunc(slices.Clone(chosen), func(c testCase) bool {
		_, err := os.Stat(c.folderIn(dir))
		return err == nil
	})
	fmt.Fprintf(os.Stderr, "%s: %d of %d cases are cached in %s\n", version, len(chosen)-len(missing), len(chosen), dir)
	if len(missing) == 0 {
		return dir, nil
	}
	if err := errors.Join(os.MkdirAll(dir, 0o777), w.build(ctx, files)); err != nil {
		return "", err
	}
	return dir, w.runCases(ctx, missing, dir)
}

func (w workspace) build(ctx context.Context, files source) error {
	if err := files.write(w.path("src")); err != nil {
		return err
	}
	packages, err := filepath.Abs("examples/testing/node/node_modules")
	if err != nil {
		return err
	}
	if err := os.Symlink(packages, w.path("src", "node_modules")); err != nil {
		return err
	}
	for _, args := range [][]string{
		{"build", "-o", w.path("bin") + "/", "./simrun"},
		{"test", "-c", "-vet=off", "-o", w.path("bin") + "/", ".", "./processes"},
	} {
		cmd := exec.CommandContext(ctx, "go", args...)
		cmd.Dir = w.path("src", subjectDir)
		if printed, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("go %s: %w\n%s", args[0], err, printed)
		}
	}
	return nil
}

func (w workspace) runCases(ctx context.Context, chosen []testCase, dir string) error {
	var running sync.WaitGroup
	cores, errs := make(chan struct{}, runtime.GOMAXPROCS(0)), make([]error, len(chosen))
	for i, c := range chosen {
		cores <- struct{}{}
		running.Go(func() {
			defer func() { <-cores }()
			if err := w.runCase(ctx, c, dir); err != nil {
				errs[i] = fmt.Errorf("%s: %w", c.name, err)
			}
		})
	}
	running.Wait()
	return cmp.Or(ctx.Err(), errors.Join(errs...))
}

// runCase runs the commands of a case, and moves their complete output into the version's folder.
func (w workspace) runCase(ctx context.Context, c testCase, dir string) error {
	out := w.path("out", c.name)
	if err := os.MkdirAll(out, 0o777); err != nil {
		return err
	}
	var exitCodes, stdout, stderr bytes.Buffer
	var cpu time.Duration
	for _, line := range c.commands {
		cmd := w.command(ctx, c, line, out)
		cmd.Stdout, cmd.Stderr = &stdout, &stderr
		if err := cmd.Run(); cmd.ProcessState == nil || ctx.Err() != nil {
			return cmp.Or(ctx.Err(), err)
		}
		fmt.Fprintln(&exitCodes, cmd.ProcessState.ExitCode())
		cpu += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	// Two versions that both lack a package or a lock would otherwise be equal.
	if _, err := os.Stat(filepath.Join(out, c.results)); err != nil {
		return fmt.Errorf("it has left no results:\n%s%s", &stdout, &stderr)
	}
	fmt.Fprintf(os.Stderr, "  %-28s %5.1f s of CPU\n", c.name, cpu.Seconds())
	warnings := bytes.Join(warningLine.FindAll(stderr.Bytes(), -1), nil)
	for name, data := range map[string][]byte{exitCodesFile: exitCodes.Bytes(), outputFile: stdout.Bytes(), warningsFile: warnings} {
		if err := os.WriteFile(filepath.Join(out, name), data, 0o666); err != nil {
			return err
		}
	}
	return os.Rename(out, c.folderIn(dir))
}

func (w workspace) command(ctx context.Context, c testCase, line, out string) *exec.Cmd {
	words := strings.Fields(line)
	for i := range words {
		words[i] = strings.ReplaceAll(words[i], "$OUT", out)
	}
	cmd := exec.CommandContext(ctx, w.path("bin", words[0]), words[1:]...)
	cmd.Dir = w.path("src", c.dir)
	// With several children, the cost would depend on which run is first to suggest a defect.
	cmd.Env = append(cmd.Environ(), "GOMAXPROCS=1", "SIMRUN_COST_FILE="+filepath.Join(out, costFile),
		"SUBJECT_LOCK="+c.lock, "SUBJECT_SCENARIOS="+c.scenarios)
	return cmd
}
