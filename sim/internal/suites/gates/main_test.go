//go:build ci

// Package gates tests simrun as a CI build sees it: a test passes only if it has checked what
// the user asked for, and all outputs show the same verdict. A gate is a test that guards a build.
package gates

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/lockchaos/simrun/sim"
)

// asProgram makes the test binary serve as simrun, which saves a build.
const asProgram = "SIMRUN_TEST_AS_PROGRAM"

const (
	exitPass    = 0
	exitFail    = 1
	exitUnknown = 2
	exitUsage   = 254
)

func TestMain(m *testing.M) {
	isChild := len(os.Args) > 1 && strings.HasPrefix(os.Args[1], "__simrun")
	if isChild || os.Getenv(asProgram) != "" {
		os.Exit(sim.Main(os.Args[1:], os.Stdout, os.Stderr))
	}
	os.Exit(m.Run())
}

// newFolder returns a folder with the files of testdata/files.txtar.
func newFolder(t *testing.T) string {
	t.Helper()
	archive, err := txtar.ParseFile("testdata/files.txtar")
	must(t, err)
	dir := t.TempDir()
	must(t, txtar.Write(archive, dir))
	return dir
}

// shell runs simrun in a folder, and prints its commands if the test fails.
type shell struct {
	t        *testing.T
	dir      string
	commands []string
}

func newShell(t *testing.T, dir string) *shell {
	sh := &shell{t: t, dir: dir}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("in a folder with the files of testdata/files.txtar:\n%s", strings.Join(sh.commands, "\n"))
		}
	})
	return sh
}

// outcome is how a command ended.
type outcome struct {
	code           int
	stdout, stderr string
}

func (sh *shell) run(args ...string) outcome {
	sh.t.Helper()
	return sh.runUntil(sh.t.Context(), os.Kill, args...)
}

// runUntil sends the command a signal when ctx ends.
func (sh *shell) runUntil(ctx context.Context, signal os.Signal, args ...string) outcome {
	sh.t.Helper()
	self, err := os.Executable()
	must(sh.t, err)
	var stdout, stderr strings.Builder
	cmd := exec.CommandContext(context.WithoutCancel(ctx), self, args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = sh.dir, &stdout, &stderr
	cmd.Env = append(cmd.Environ(), asProgram+"=1")
	must(sh.t, cmd.Start())
	defer context.AfterFunc(ctx, func() {
		if cmd.Process.Signal(signal) != nil { // Windows can only kill
			_ = cmd.Process.Kill()
		}
	})()
	if err := cmd.Wait(); !errors.As(err, new(*exec.ExitError)) {
		must(sh.t, err)
	}
	code := cmd.ProcessState.ExitCode()
	sh.commands = append(sh.commands, fmt.Sprintf("simrun %s  # exit %d", strings.Join(args, " "), code))
	return outcome{code, stdout.String(), stderr.String()}
}

// mustPass runs a command that has to exit with 0.
func (sh *shell) mustPass(args ...string) outcome {
	sh.t.Helper()
	got := sh.run(args...)
	if got.code != exitPass {
		sh.t.Fatalf("exit code: %d from the last command, want 0\n%s%s", got.code, got.stdout, got.stderr)
	}
	return got
}

func (sh *shell) write(name, content string) {
	sh.t.Helper()
	must(sh.t, os.WriteFile(filepath.Join(sh.dir, name), []byte(content), 0o600))
	sh.commands = append(sh.commands, fmt.Sprintf("printf %%b %q > %s", content, name))
}

func (sh *shell) read(name string) []byte {
	sh.t.Helper()
	content, err := os.ReadFile(filepath.Join(sh.dir, name))
	must(sh.t, err)
	return content
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
