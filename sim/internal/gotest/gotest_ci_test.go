//go:build ci

package gotest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

func TestEndsBeforeTheTimeoutOfGoTest(t *testing.T) {
	timeout := "-test.timeout=" + testneeds.Size("6s", "10s")
	for _, subject := range []string{"passes", "is explored for too long"} {
		out, err := exec.Command(os.Args[0], "-test.run=^TestSubject$", timeout, "-simrun.seeds=100000000", "-subject="+subject).CombinedOutput()
		if err == nil || !strings.Contains(string(out), "ran out of time after ") || strings.Contains(string(out), "goroutine ") {
			t.Errorf("%s: %v\n%s", subject, err, out)
		}
	}
}

// The locks of examples/gotest are broken in three ways. Each is named, and the command that
// the failure gives shows the same steps again.
func TestBrokenLocksAreCaughtAndReplayed(t *testing.T) {
	const pkg = "github.com/lockchaos/simrun/examples/gotest"
	program := filepath.Join(t.TempDir(), "gotest.test")
	if out, err := exec.Command("go", "test", "-c", "-o", program, pkg).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	fails := func(t *testing.T, args ...string) string {
		t.Helper()
		out, err := exec.Command(program, args...).CombinedOutput()
		if err == nil {
			t.Fatalf("%q passes:\n%s", args, out)
		}
		return string(out)
	}
	replay := regexp.MustCompile(`(?m)^ *replay: go test -run '(.*)' ` + pkg + ` (.*)$`)
	story := regexp.MustCompile(`(?ms)^ *\d+\.\d s  .*?^ *cause: [^\n]*`)
	for _, tt := range []struct{ test, scenario, defect string }{
		{"TestHasty", "flash-sale", "non-atomic-acquire"},
		{"TestCareless", "^eviction", "unchecked-release"},
		{"TestStubborn", "bare-extend", "unchecked-renewal"},
	} {
		t.Run(tt.test, func(t *testing.T) {
			first := fails(t, "-test.short", "-test.run="+tt.test+"/"+tt.scenario, "-broken")
			if !strings.Contains(first, tt.defect+": ") {
				t.Errorf("%s is not named:\n%s", tt.defect, first)
			}
			command := replay.FindStringSubmatch(first)
			if command == nil {
				t.Fatalf("there is no command to replay it:\n%s", first)
			}
			steps := story.FindString(first)
			again := fails(t, append(strings.Fields(command[2]), "-test.run="+command[1])...)
			if steps == "" || !strings.Contains(again, steps) {
				t.Errorf("%s shows\n%s\nbut the first run showed\n%s", command[0], again, steps)
			}
		})
	}
}
