package layout

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// A stand-in for go answers for the first of two targets. The second always passes.
func TestAFailingFuzzTargetFailsTheScriptAndStopsNoOther(t *testing.T) {
	const (
		goCommand = "#!/bin/sh\n[ \"$2\" = ./internal/sweep ] || { echo second passes; exit; }\nprintf %s \"$SAID\"\nexit $CODE\n"
		written   = "    Failing input written to testdata/fuzz/FuzzParse/1\n"
		end       = "FAIL\nexit status 1\n"
	)
	bash, dir := testneeds.Program(t, "bash"), t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "go"), []byte(goCommand), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	for _, tt := range []struct {
		name, said, code string
		passes           bool
	}{
		{"nothing fails", "PASS\n", "0", true},
		{"an input fails", "--- FAIL: FuzzParse (1.00s)\n    case_test.go:84: wrong\n" + written + end, "1", false},
		{"the build fails", "FAIL\tsweep [build failed]\n", "1", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Setenv("SAID", tt.said)
			t.Setenv("CODE", tt.code)
			out, err := exec.CommandContext(t.Context(), bash, "../fuzz.sh", "internal/sweep/FuzzParse", "reports/FuzzRead").CombinedOutput()
			if passes := err == nil; passes != tt.passes || !strings.Contains(string(out), "second passes") {
				t.Errorf("passes: %t, want %t, and the second target to run:\n%s", passes, tt.passes, out)
			}
		})
	}
}
