package layout

import (
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// nightly runs .ci/nightly, and reports whether it succeeded.
func nightly(t *testing.T, args ...string) (printed string, ok bool) {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), testneeds.Program(t, "bash"), append([]string{"../../../.ci/nightly"}, args...)...).CombinedOutput()
	return string(out), err == nil
}

// The workflow makes a job of each name in the list.
func TestEachNightlyPartIsOfOneKind(t *testing.T) {
	all, _ := nightly(t, "--list")
	byKind, _ := nightly(t, strings.Fields("--list vulnerabilities fuzz mutants race versions tests")...)
	if all != byKind || !json.Valid([]byte(all)) {
		t.Errorf("the parts are %s, but the kinds have %s", all, byKind)
	}
}

// Stand-ins for curl and go decide how the part ends.
func TestANightlyPartSaysHowItEnded(t *testing.T) {
	testneeds.InCI(t) // the script needs the GNU date
	dir := t.TempDir()
	for program, code := range map[string]string{"curl": "$CURL_CODE", "go": "$GO_CODE"} {
		if err := os.WriteFile(filepath.Join(dir, program), []byte("#!/bin/sh\nexit "+code+"\n"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	for _, tt := range []struct {
		curl, goCommand, github, want string
		ok                            bool
	}{
		{"0", "0", "", "nightly: ok vulnerabilities", true},
		{"6", "0", "", "nightly: SKIPPED vulnerabilities", true},
		{"6", "0", "true", "nightly: FAIL vulnerabilities", false},
		{"0", "1", "", "repeat it with: .ci/nightly --date 2026-12-29 vulnerabilities", false},
	} {
		t.Setenv("CURL_CODE", tt.curl)
		t.Setenv("GO_CODE", tt.goCommand)
		t.Setenv("GITHUB_ACTIONS", tt.github)
		if printed, ok := nightly(t, "--date", "2026-12-29", "vulnerabilities"); ok != tt.ok || !strings.Contains(printed, tt.want) {
			t.Errorf("%+v: success is %t:\n%s", tt, ok, printed)
		}
	}
}

var (
	onlyAtNight = regexp.MustCompile(`(?m)^func (Test\w+)\(t \*testing\.T\) \{\n\ttestneeds\.OnlyAtNight\(t\)`)
	asksIfNight = regexp.MustCompile(`testneeds\.OnlyAtNight\(|testneeds\.Size\((true|false)|(Getenv|LookupEnv)\((testneeds\.NightlyEnv|"SIMRUN_NIGHTLY")`)
)

func TestOnlyTheExceptionsSkipAPush(t *testing.T) {
	var found []string
	root := os.DirFS("../../..")
	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Name() == "node_modules" {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(name, "_test.go") {
			return err
		}
		source, err := fs.ReadFile(root, name)
		for _, m := range onlyAtNight.FindAllSubmatch(source, -1) {
			found = append(found, path.Dir(name)+" "+string(m[1]))
		}
		// An example imports no internal package, so it reads the variable to choose its size.
		if other := asksIfNight.Find(onlyAtNight.ReplaceAll(source, nil)); other != nil && !strings.HasPrefix(name, "examples/") {
			t.Errorf("%s has %s; let testneeds.Size, Sample or Seeds choose a size instead", name, other)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if slices.Sort(found); !slices.Equal(found, slices.Sorted(maps.Keys(testneeds.Exceptions))) {
		t.Errorf("testneeds.Exceptions must list the tests that begin with OnlyAtNight:\n%s", strings.Join(found, "\n"))
	}
}
