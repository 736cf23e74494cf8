// Package golang runs a Go test as any number of simulated processes. It compiles the test for wasip1, where
// package guest serves the lock, and runs one instance of it for each client in wazero.
package golang

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
)

// Build compiles the running test, whose package is in dir, for [Load].
func Build(ctx context.Context, dir string) ([]byte, error) {
	scratch, err := os.MkdirTemp("", "simrun-go-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(scratch) }()
	file := filepath.Join(scratch, "test.wasm")
	output, err := goCommand(ctx, dir, buildArgs(file)...)
	if err != nil && bytes.Contains(output, []byte("# github.com/sirupsen/logrus\n")) { // before 1.9.4, it needs this tag
		output, err = goCommand(ctx, dir, buildArgs(file, "appengine")...)
	}
	if err != nil {
		return nil, fmt.Errorf("the test does not compile for wasip1 (%w)%s", err, firstLines(output))
	}
	standard, err := goCommand(ctx, dir, "list", "std")
	if err != nil {
		return nil, fmt.Errorf("go list std: %w%s", err, firstLines(standard))
	}
	binary, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("%s has no test for wasip1: %w", dir, err)
	}
	return patch(binary, strings.Fields(string(standard)))
}

func buildArgs(file string, tags ...string) []string {
	// wasip1 knows no folder with time zones.
	tags = append(tags, "timetzdata", setting("-tags"))
	return []string{
		"test", "-c", "-o", file, "-vet=off", "-race=false", "-tags=" + strings.Join(tags, ","),
		"-trimpath=" + fmt.Sprint(setting("-trimpath") == "true"),
		// A redirection needs the names of functions, and misses a call that is inlined.
		"-ldflags=" + strings.TrimSpace(setting("-ldflags")+" -s=false -checklinkname=0"),
		"-gcflags=syscall=-l", "-gcflags=net=-l", "-gcflags=time=-l",
	}
}

// setting returns the value of a flag with which the running test was built, or "".
func setting(flag string) string {
	if info, ok := debug.ReadBuildInfo(); ok {
		if i := slices.IndexFunc(info.Settings, func(s debug.BuildSetting) bool { return s.Key == flag }); i >= 0 {
			return info.Settings[i].Value
		}
	}
	return ""
}

// goCommand runs the go command that has started the test, which puts itself first in PATH.
func goCommand(ctx context.Context, dir string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0")
	return cmd.CombinedOutput()
}

// firstLines returns the start of a compiler's output, each line indented after a line break.
func firstLines(output []byte) (text string) {
	const enough = 6
	lines := slices.Collect(strings.Lines(string(output)))
	for _, line := range lines[:min(len(lines), enough)] {
		text += "\n    " + strings.TrimSpace(line)
	}
	return text
}
