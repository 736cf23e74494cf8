package sarif

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/reports/results"
)

func TestFindingsStandAtTheirLinesInTheRepository(t *testing.T) {
	root := t.TempDir()
	for _, dir := range []string{".git", "my lock"} {
		if err := os.Mkdir(filepath.Join(root, dir), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(filepath.Join(root, "my lock"))
	if err := os.WriteFile("lock.go", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	cell := results.Strategy{Name: "mine", Verdict: results.Fail}
	for _, why := range []results.Cause{
		{Name: "release-not-retried", Source: "lock.go:50"},
		{Name: "unchecked-release", Source: "lock.go:34", Evidence: "[click](https://example.com) {0} \x1b[2J"},
		{Name: "shared-token", Source: "lock.go:34"},
	} {
		why.Kind, why.Fails = "defect", true
		cell.Explained = append(cell.Explained, results.Explanation{Property: "overlap", Causes: []results.Cause{why}})
	}
	var file bytes.Buffer
	if err := Write(&file, results.Results{Scenarios: []results.Scenario{{Name: "expiry", Strategies: []results.Strategy{cell}}}}); err != nil {
		t.Fatal(err)
	}
	var got log
	if err := json.Unmarshal(file.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	all := got.Runs[0].Results
	if len(all) != 2 || all[0].RuleID != "unchecked-release" || all[0].Level != "error" || all[1].Level != "warning" {
		t.Fatalf("want an error, then a warning, and no result for the consequence:\n%s", &file)
	}
	if at := all[0].Locations[0].Physical; at.Artifact.URI != "my%20lock/lock.go" || at.Region.StartLine != 34 {
		t.Errorf("the first result stands at %+v", at)
	}
	if said := all[0].Message.Text; !strings.Contains(said, `\[click\](https://example.com) {{0}}  \[2J`) || !strings.Contains(said, "shared-token") {
		t.Errorf("want the lock's text escaped, and the consequence named:\n%s", said)
	}
}

func TestEachResultStandsInAFileOfTheUser(t *testing.T) {
	root := t.TempDir()
	for _, file := range []string{".git", ".github/ci.yml", "svc/lock.go", "svc/lock_test.go", "svc/lock.yaml", "svc/w.py", "svc/own.yaml", "vendor/x/x.go"} {
		file = filepath.Join(root, file)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(root) // not where the run was
	for _, c := range []struct{ lock, source, calledFrom, testLine, worker, scenario, workflow, want string }{
		{source: "lock.go:7", want: "svc/lock.go:7"},
		{source: "example.com/x@v1.0.0/x.go:3", calledFrom: "lock.go:8", want: "svc/lock.go:8"},
		{source: "../vendor/x/x.go:3", testLine: "lock_test.go:9", want: "svc/lock_test.go:9"},
		{source: "lock/store.go:3", testLine: "lock_test.go:9", want: "svc/lock_test.go:9"},
		{lock: "lock.yaml", want: "svc/lock.yaml:1"},
		{worker: "python3 w.py -v", want: "svc/w.py:1"},
		{scenario: "own.yaml", want: "svc/own.yaml:1"},
		{lock: "redis-py", source: "redis-py:4", workflow: "o/r/.github/ci.yml@refs/heads/main", want: ".github/ci.yml:1"},
		{lock: "redis-py", source: "redis-py:4", want: "redis-py:1"},
	} {
		t.Setenv("GITHUB_WORKFLOW_REF", c.workflow)
		r := results.Results{
			Made: &results.Made{Folder: "svc", TestLine: c.testLine}, Setup: &results.Setup{Worker: c.worker},
			Scenarios: []results.Scenario{{Name: "own", File: c.scenario}},
		}
		d := results.Defect{Strategy: c.lock, Scenarios: []string{"own"}, Cause: results.Cause{Source: c.source, CalledFrom: c.calledFrom}}
		at, isSource := projectOf(r).locate(d)
		got := fmt.Sprint(at.Physical.Artifact.URI, ":", at.Physical.Region.StartLine)
		if got != c.want || isSource != (got == "svc/"+c.source) {
			t.Errorf("%+v stands at %s; that is its source: %v", c, got, isSource)
		}
	}
}
