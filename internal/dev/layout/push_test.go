//go:build ci

package layout

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// standIn prints its call, and fails if that contains $FAILING. As go build, it makes the meter a stand-in too.
const standIn = `#!/bin/sh
[ "$1" != build ] || cp "$0" "$3"
echo "${0##*/} $*"
case "${0##*/} $* " in *"$FAILING"*) exit 1 ;; esac
`

// push runs a copy of .ci/run among stand-ins, and reports whether it succeeded.
func push(t *testing.T, failing string) (printed string, ok bool) {
	t.Helper()
	root, _ := filepath.Abs("../../..") // the reads below fail without it
	dir := filepath.Join(t.TempDir(), ".ci")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"go", "make", "python3", "install", "packages", "servers", "gradle"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(standIn), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"run", "parts.sh"} {
		text, err := os.ReadFile(filepath.Join(root, ".ci", name))
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, name), text, 0o700)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.CommandContext(t.Context(), filepath.Join(dir, "run"))
	cmd.Env = append(os.Environ(), "PATH="+dir+":"+os.Getenv("PATH"), "FAILING="+failing)
	out, err := cmd.CombinedOutput()
	return string(out), err == nil
}

func TestAFailedPartFailsThePushAndStopsNoOther(t *testing.T) {
	for failing, part := range map[string]string{
		"make lint ": "lint", "make lint-shims": "lint", "Undisturbed": "undisturbed",
		"go test ./...": "tests", "go list": "compile", "meter report": "costs",
	} {
		printed, ok := push(t, failing)
		if ok || !strings.Contains(printed, "run: FAIL "+part) || strings.Count(printed, "run: ok ") != 4 {
			t.Errorf("if %q fails, only %s should; success is %t:\n%s", failing, part, ok, printed)
		}
	}
}
