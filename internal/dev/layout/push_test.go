package layout

import (
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// standIn prints its call, and fails if that contains $FAILING. Only go list is real.
const standIn = `#!/bin/sh
[ "$1" != list ] || { cd "$ROOT" && exec "$REAL_GO" "$@"; }
echo "${0##*/} $*"
case "${0##*/} $* " in *"$FAILING"*) exit 1 ;; esac
`

// push runs a copy of .ci/run among stand-ins, and reports whether it succeeded.
func push(t *testing.T, failing string, args ...string) (printed string, ok bool) {
	t.Helper()
	testneeds.InCI(t)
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
	cmd := exec.CommandContext(t.Context(), filepath.Join(dir, "run"), args...)
	cmd.Env = append(os.Environ(), "PATH="+dir+":"+os.Getenv("PATH"), "ROOT="+root, "REAL_GO="+testneeds.Program(t, "go"), "FAILING="+failing)
	out, err := cmd.CombinedOutput()
	return string(out), err == nil
}

func TestAFailedPartFailsThePushAndStopsNoOther(t *testing.T) {
	for failing, part := range map[string]string{
		"make lint ": "lint", "make lint-shims": "lint", "Undisturbed": "undisturbed",
		"go test ./...": "tests", "go test -C": "examples", "test-playground": "examples",
	} {
		printed, ok := push(t, failing)
		if ok || !strings.Contains(printed, "run: FAIL "+part) || strings.Count(printed, "run: ok ") != 3 {
			t.Errorf("if %q fails, only %s should; success is %t:\n%s", failing, part, ok, printed)
		}
	}
}

func TestTheJobsOfAPushTestEachPackageOnce(t *testing.T) {
	var parts, tested []string
	if list, _ := push(t, "nothing", "--list"); json.Unmarshal([]byte(list), &parts) != nil {
		t.Fatalf("the list is no JSON: %s", list)
	}
	printed, ok := push(t, "nothing", slices.DeleteFunc(parts, func(p string) bool { return !strings.HasPrefix(p, "tests") })...)
	if !ok {
		t.Fatal(printed)
	}
	for _, m := range regexp.MustCompile(` (?:\.|`+module+`)/(\S+)`).FindAllStringSubmatch(printed, -1) {
		tested = append(tested, m[1])
	}
	slices.Sort(tested)
	if all := slices.Sorted(maps.Keys(packages(t))); !slices.Equal(tested, all) {
		t.Errorf("the jobs test %q, want %q", tested, all)
	}
}
