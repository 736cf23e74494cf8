//go:build ci && unix

package manual

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/sim"
)

// TestMain lets the test binary serve as simrun, which saves a build.
func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) == "simrun" || len(os.Args) > 1 && strings.HasPrefix(os.Args[1], "__simrun") {
		os.Exit(sim.Main(os.Args[1:], os.Stdout, os.Stderr))
	}
	os.Exit(m.Run())
}

// prelude makes go build in the checkout, where the build cache is warm. Programs still
// run in the temporary folder, so they leave no results in the checkout.
const prelude = `go() {
	verb=$1; shift
	if [ "$verb" = run ]; then set -- -exec run-here "$@"; fi
	HERE=$PWD command go -C "$SOURCE" "$verb" "$@"
}
`

// shell runs the commands of one page in a temporary folder.
type shell struct {
	bin    string // holds simrun and run-here
	dir    string // the working directory
	source string // the folder of the checkout that dir stands for

	skipped []string // commands that are not in the sample
}

func newShell(t *testing.T) *shell {
	t.Helper()
	source, err := filepath.Abs(root)
	must(t, err)
	self, err := os.Executable()
	must(t, err)
	s := &shell{bin: t.TempDir(), source: source}
	must(t, os.Symlink(self, filepath.Join(s.bin, "simrun")))
	must(t, os.WriteFile(filepath.Join(s.bin, "run-here"), []byte("#!/bin/sh\ncd \"$HERE\" && exec \"$@\"\n"), 0o700))
	s.cd(t, ".")
	return s
}

// cd moves to a new temporary folder, with links to the examples in a folder of the checkout.
func (s *shell) cd(t *testing.T, folder string) {
	t.Helper()
	s.dir, s.source = t.TempDir(), filepath.Join(s.source, folder)
	entries, err := os.ReadDir(s.source)
	must(t, err)
	for _, e := range entries {
		if e.Name() == "examples" || folder != "." && !e.IsDir() {
			must(t, os.Symlink(filepath.Join(s.source, e.Name()), filepath.Join(s.dir, e.Name())))
		}
	}
}

// run returns a command's masked output, its error output and its exit code.
func (s *shell) run(t *testing.T, command string) (stdout, stderr string, code int) {
	t.Helper()
	var out, errs strings.Builder
	cmd := exec.CommandContext(t.Context(), testneeds.Program(t, "sh"), "-c", prelude+command)
	cmd.Dir, cmd.Stdout, cmd.Stderr = s.dir, &out, &errs
	cmd.Env = append(cmd.Environ(), "PATH="+s.bin+":"+os.Getenv("PATH"), "SOURCE="+s.source, "SIMRUN_NIGHTLY=", "COLUMNS=", "NO_COLOR=1")
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}
	checkout, err := filepath.Rel(s.dir, s.source)
	must(t, err)
	return mask(strings.ReplaceAll(out.String(), checkout, ".")), errs.String(), cmd.ProcessState.ExitCode()
}
