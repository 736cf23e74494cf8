package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/lockchaos/simrun/internal/base/tally"
	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports"
)

// A script asserts facts with exits, results and result. It pins the wording of a report only
// with cmp stdout, whose file -update rewrites.
func TestScripts(t *testing.T) {
	t.Parallel()
	runScripts(t, "testdata/script")
}

// runScripts runs the scripts of a folder. $EXAMPLES and $TESTDATA are the folders of those names,
// $NOWHERE an address that refuses connections, and [ci] and [night] are conditions.
func runScripts(t *testing.T, dir string) {
	t.Helper()
	examples, err := filepath.Abs("../../../examples")
	must(t, err)
	testdata, err := filepath.Abs("testdata")
	must(t, err)
	closed := nowhere(t)
	testscript.Run(t, testscript.Params{
		Dir:           dir,
		UpdateScripts: *reporttest.Update,
		Setup: func(e *testscript.Env) error {
			e.Setenv("EXAMPLES", examples)
			e.Setenv("TESTDATA", testdata)
			e.Setenv("NOWHERE", closed)
			e.Setenv(tally.Env, os.Getenv(tally.Env))
			e.Values["test"] = e.T()
			return nil
		},
		Condition: func(name string) (bool, error) {
			switch name {
			case "ci":
				return testneeds.IsCI(), nil
			case "night":
				return testneeds.AtNight(), nil
			}
			return false, fmt.Errorf("unknown condition %q", name)
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": exits, "mask": mask, "unwrap": unwrap, "results": wholeResults, "result": oneResult,
		},
	})
}

// exits CODE runs simrun with the arguments that follow and wants that very
// exit code, which `! exec` does not tell apart.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 1 {
		ts.Fatalf("usage: exits CODE arguments...")
	}
	var err error
	testneeds.Undisturbed(ts.Value("test").(testneeds.Test), func() string {
		err = ts.Exec("simrun", args[1:]...)
		return disturbance(ts.ReadFile("stdout"))
	})
	got := 0
	if e := (*exec.ExitError)(nil); err != nil {
		if !errors.As(err, &e) {
			ts.Fatalf("%v", err)
		}
		got = e.ExitCode()
	}
	if fmt.Sprint(got) != args[0] {
		ts.Fatalf("exit code is %d, want %s", got, args[0])
	}
}

// disturbance returns simrun's output if it found the machine too busy for a live run or a worker's check, or else "".
func disturbance(output string) string {
	if strings.Contains(output, "the machine disturbed the run") || strings.Contains(output, "The machine is too busy to check") {
		return output
	}
	return ""
}

// mask makes the last standard output fit for a golden file.
func mask(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) > 0 {
		ts.Fatalf("usage: mask")
	}
	// A command that writes to one stream replaces both.
	_, errOut := io.WriteString(ts.Stdout(), reporttest.Mask(ts.ReadFile("stdout")))
	_, errErr := io.WriteString(ts.Stderr(), ts.ReadFile("stderr"))
	ts.Check(errors.Join(errOut, errErr))
}

var continuation = regexp.MustCompile(`\n {4,}`)

// unwrap joins the lines that the last command has wrapped, because the breaks depend on times and paths.
func unwrap(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) > 0 {
		ts.Fatalf("usage: unwrap")
	}
	_, errOut := io.WriteString(ts.Stdout(), continuation.ReplaceAllString(ts.ReadFile("stdout"), " "))
	_, errErr := io.WriteString(ts.Stderr(), ts.ReadFile("stderr"))
	ts.Check(errors.Join(errOut, errErr))
}

// results DIR PATH=PATTERN... checks values in a folder's results.json. A path has keys, and the
// indexes or names of list items, with dots between them. The pattern must match the whole value,
// which is empty if it is absent.
func wholeResults(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: results DIR PATH=PATTERN...")
	}
	checkValues(ts, decodeResults(ts, args[0]), args[1:])
}

// result DIR SCENARIO LOCK PATH=PATTERN... does the same for one lock in one scenario.
func oneResult(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 4 {
		ts.Fatalf("usage: result DIR SCENARIO LOCK PATH=PATTERN...")
	}
	cell := valueAt(decodeResults(ts, args[0]), "scenarios", args[1], "strategies", args[2])
	if cell == nil {
		ts.Fatalf("%s has no result of %s in %s", args[0], args[2], args[1])
	}
	checkValues(ts, cell, args[3:])
}

func decodeResults(ts *testscript.TestScript, dir string) (doc any) {
	ts.Check(json.Unmarshal([]byte(ts.ReadFile(filepath.Join(dir, reports.ResultsFile))), &doc))
	return doc
}

func checkValues(ts *testscript.TestScript, doc any, checks []string) {
	for _, c := range checks {
		path, pattern, found := strings.Cut(c, "=")
		if !found {
			ts.Fatalf("%q is not PATH=PATTERN", c)
		}
		got := ""
		if value := valueAt(doc, strings.Split(path, ".")...); value != nil {
			got = fmt.Sprint(value)
		}
		matches, err := regexp.MatchString(`\A(?s:`+pattern+`)\z`, got)
		ts.Check(err)
		if !matches {
			ts.Fatalf("%s is %q, want %q", path, got, pattern)
		}
	}
}

// valueAt follows a path through decoded JSON. It returns nil if nothing is there.
func valueAt(value any, path ...string) any {
	if len(path) == 0 {
		return value
	}
	switch value := value.(type) {
	case map[string]any:
		return valueAt(value[path[0]], path[1:]...)
	case []any:
		for i, item := range value {
			if path[0] == strconv.Itoa(i) || path[0] == valueAt(item, "name") {
				return valueAt(item, path[1:]...)
			}
		}
	}
	return nil
}
