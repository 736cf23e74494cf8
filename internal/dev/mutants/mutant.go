package main

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// mutant is one line that could have been written wrong.
type mutant struct {
	Name     string
	File     string // from the module's root
	Old, New string // Old must occur exactly once in the file
	Tests    []string
}

// result says which test caught a mutant.
type result struct {
	caught  string // empty: it survived
	nightly bool   // the tests of a push missed it
	err     error
}

// quickBuild halves the compiler's time, which is most of what a mutant costs.
const quickBuild = "-gcflags=github.com/lockchaos/simrun/...=-l -dwarf=false"

// try runs the mutant's tests as on a push, then at full size, until one fails.
func (m mutant) try(ctx context.Context) result {
	dir, err := os.MkdirTemp("", "simrun-mutant")
	if err != nil {
		return result{err: err}
	}
	defer func() { _ = os.RemoveAll(dir) }()
	overlay := filepath.Join(dir, "overlay.json")
	if err := m.writeOverlay(overlay); err != nil {
		return result{err: err}
	}
	for _, nightly := range []string{"", testneeds.Full} {
		for _, test := range m.Tests {
			pkg, pattern, _ := strings.Cut(test, " ")
			cmd := exec.CommandContext(ctx, "go", "test", quickBuild, "-tags=ci", "-count=1", "-vet=off", "-failfast", "-timeout", "90s", "-overlay", overlay, "-run", pattern, pkg)
			cmd.Env = append(os.Environ(), testneeds.NightlyEnv+"="+nightly, "GOGC=400")
			out, err := cmd.CombinedOutput()
			switch _, failed := errors.AsType[*exec.ExitError](err); {
			case failed && unbuilt.Match(out):
				return result{err: fmt.Errorf("does not compile:\n%s", out)}
			case failed && strings.Contains(string(out), testneeds.MissingInCI):
				return result{err: fmt.Errorf("a test cannot run:\n%s", out)}
			case failed:
				return result{caught: pkg + " " + firstFailure(string(out)), nightly: nightly != ""}
			case err != nil:
				return result{err: err}
			}
		}
	}
	return result{}
}

// writeOverlay writes a file for the go command's -overlay flag, and the broken source beside it.
func (m mutant) writeOverlay(path string) error {
	broken, err := m.broken(".")
	if err != nil {
		return err
	}
	source := filepath.Join(filepath.Dir(path), filepath.Base(m.File))
	list, err := json.Marshal(map[string]any{"Replace": map[string]string{m.File: source}})
	return errors.Join(err, os.WriteFile(source, []byte(broken), 0o644), os.WriteFile(path, list, 0o644))
}

// broken returns the mutated source. root is the module's directory.
func (m mutant) broken(root string) (string, error) {
	src, err := os.ReadFile(filepath.Join(root, m.File))
	if err != nil {
		return "", fmt.Errorf("read (run it from the module's root): %w", err)
	}
	if n := strings.Count(string(src), m.Old); n != 1 {
		return "", fmt.Errorf("%s: the line to break stands there %d times, want once: %q", m.File, n, m.Old)
	}
	return strings.Replace(string(src), m.Old, m.New, 1), nil
}

var (
	unbuilt = regexp.MustCompile(`\[(build|setup) failed\]`)
	running = regexp.MustCompile(`(?m)^running tests:\s+(\S+)`)
	failure = regexp.MustCompile(`(?m)^\s*--- FAIL: (\S+)`)
)

// firstFailure returns the innermost subtest of the first failed test.
func firstFailure(out string) string {
	all := failure.FindAllStringSubmatch(out, -1)
	if hung := running.FindStringSubmatch(out); len(all) == 0 && hung != nil {
		return hung[1] + " (did not end)"
	}
	if len(all) == 0 {
		return "(the test binary died)"
	}
	name := all[0][1]
	for _, f := range all[1:] {
		if strings.HasPrefix(f[1], name+"/") {
			name = f[1]
		}
	}
	return name
}

//go:embed mutants.yaml
var listed []byte

// allMutants returns a mutant that switches off each property, then those of mutants.yaml.
func allMutants() (all []mutant, err error) {
	const keep = "v.Property = j.props[i].Name"
	for _, p := range check.Properties {
		all = append(all, mutant{
			Name:  "check: " + p.Name + " is switched off",
			File:  "internal/judge/check/judge.go",
			Old:   keep,
			New:   fmt.Sprintf("if %s; v.Property == %q { continue }", keep, p.Name),
			Tests: []string{"./internal/judge/check ."},
		})
	}
	var more []mutant
	err = yaml.UnmarshalWithOptions(listed, &more, yaml.Strict())
	return append(all, more...), err
}
