// Package golang runs a Go test as any number of simulated processes. It compiles the test for wasip1, where
// package guest serves the lock, and runs one instance of it for each client in wazero.
package golang

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// Built is the running test, compiled for wasip1.
type Built struct {
	Binary []byte // for [Load]
	Sources
}

// forWasip1 is the environment of that build.
var forWasip1 = []string{"GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0"}

// builder runs the go command on the package of the running test.
type builder struct {
	dir   string
	flags buildFlags
	tags  []string // that only wasip1 gets
}

// Build compiles the running test, whose package is in dir.
func Build(ctx context.Context, dir string) (*Built, error) {
	scratch, err := os.MkdirTemp("", "simrun-go-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(scratch) }()
	file := filepath.Join(scratch, "test.wasm")
	b := builder{dir: dir, flags: ownFlags(), tags: []string{"timetzdata"}} // wasip1 knows no folder with time zones
	output, err := b.compile(ctx, file)
	if err != nil && bytes.Contains(output, []byte("# github.com/sirupsen/logrus\n")) { // before 1.9.4, it needs this tag
		b.tags = append(b.tags, "appengine")
		output, err = b.compile(ctx, file)
	}
	if err != nil {
		return nil, fmt.Errorf("the test does not compile for wasip1 (%w)%s%s", err, firstLines(output), b.remedy(ctx, output))
	}
	var built Built
	if built.Binary, err = os.ReadFile(file); err != nil {
		return nil, fmt.Errorf("%s has no test for wasip1: %w", dir, err)
	}
	if built.Sources, err = b.sources(ctx); err != nil {
		return nil, err
	}
	if built.Binary, err = patch(built.Binary, built.standard()); err != nil {
		return nil, err
	}
	return &built, nil
}

func (b builder) compile(ctx context.Context, file string) ([]byte, error) {
	// A redirection needs the names of functions, and misses a call that is inlined.
	redirectable := []string{
		"-ldflags=" + strings.TrimSpace(b.flags.last("-ldflags")+" -s=false -checklinkname=0"),
		"-gcflags=syscall=-l", "-gcflags=net=-l", "-gcflags=time=-l",
	}
	args := slices.Concat([]string{"test", "-c", "-o", file, "-vet=off", "-race=false"}, b.flags.with(b.tags...), redirectable)
	return b.command(ctx, forWasip1, args).CombinedOutput()
}

// command returns the go command that has started the test, which puts itself first in PATH.
func (b builder) command(ctx context.Context, env, args []string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "go", append(args, b.dir)...)
	cmd.Dir = spelledAs(b.dir, cmp.Or(b.flags.last("-C"), b.dir))
	cmd.Env = append(cmd.Environ(), env...)
	return cmd
}

// spelledAs returns a folder with the symbolic links of another path, because the go command compares paths as text.
func spelledAs(other, folder string) string {
	resolved, err := filepath.EvalSymlinks(other)
	if way, noWay := filepath.Rel(resolved, folder); err == nil && noWay == nil && folder != other {
		return filepath.Join(other, way)
	}
	return folder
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
