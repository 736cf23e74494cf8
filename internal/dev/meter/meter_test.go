//go:build linux

package main

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/lockchaos/simrun/internal/base/tally"
)

var notes = fstest.MapFS{
	"builds": {Data: []byte("compiled 100\nlinked native\nlinked \n")},
	"cheap":  {Data: []byte("whole-test\ntested 2\n")},
	"costly": {Data: []byte("compiled 7\nlinked wasm\nlinked native\ninterpreter\ninterpreter\ninterpreter\ntested 50\n")},
}

func TestTheReportSeparatesCompilingFromTesting(t *testing.T) {
	var out strings.Builder
	if err := report(&out, notes, "builds", counts{2, 2, 3, 1}); err != nil {
		t.Error(err)
	}
	const want = " 0 100 0 0 0 compiling and linking\n 43 7 2 3 0 costly\n 2 0 0 0 1 cheap\n 45 107 2 3 1 all\n"
	if got := regexp.MustCompile(` +`).ReplaceAllString(out.String(), " "); !strings.Contains(got, want) {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestEachBoundCanFail(t *testing.T) {
	for want, most := range map[string]counts{
		"nested builds": {1, 2, 3, 1}, "flavours": {2, 1, 3, 1}, "interpreters": {2, 2, 2, 1}, "whole passing tests": {2, 2, 3, 0},
	} {
		if err := report(io.Discard, notes, "builds", most); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the bounds %+v give %v, want too many %s", most, err, want)
		}
	}
}

func TestAMeasuredTestKeepsItsExitCodeAndHasItsOwnNotes(t *testing.T) {
	folder := t.TempDir()
	t.Setenv(tally.Env, filepath.Join(folder, "builds"))
	if code, err := run([]string{"test", "/bin/sh", "-c", "echo interpreter >>$" + tally.Env + "; exit 3"}); code != 3 || err != nil {
		t.Errorf("exit code %d and %v, want 3", code, err)
	}
	if err := report(io.Discard, os.DirFS(folder), "builds", counts{}); err == nil || !strings.Contains(err.Error(), "interpreters") {
		t.Errorf("got %v, want too many interpreters", err)
	}
}
