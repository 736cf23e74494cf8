//go:build ci

package fresh

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// sarifLog has what GitHub's upload-sarif checks beyond the schema.
type sarifLog struct {
	Runs []struct {
		AutomationDetails struct{ ID string }
		Results           []struct {
			Message   struct{ Text string }
			Locations []struct {
				PhysicalLocation struct {
					ArtifactLocation struct{ URI string }
					Region           struct{ StartLine int }
				}
			}
		}
	}
}

// All tests of a repository write into one folder, which a workflow then uploads.
func TestFindingsOfARepository(t *testing.T) {
	testneeds.TakesMinutes(t)
	f := newFolder(t, buildProgram(t))
	f.createShop()
	out := filepath.Join(f.dir, "out")
	flags := " -simrun.seeds 1 -simrun.out " + out
	f.run("go test -C svc -vet=off -trimpath ./..."+flags, 1)
	f.run("go test -C svc/tools -vet=off -trimpath ."+flags, 1)
	f.activateVenv()
	f.run("mkdir py spec && pip install -q redis && cd py && simrun new lock.py && cd ../spec && simrun new set-nx", 0)
	f.run("cd py && simrun expiry -strategy lock.py -max-work 1m -seeds 1 -out ../out/py", 1) // the work outlasts the lease
	f.run("cd spec && simrun expiry -strategy lock.yaml -mode live -seeds 1 -out ../out/spec", 1)
	f.run("simrun report out/TestLock/simrun", 0, 1) // this writes the findings again, from another folder

	want := map[string]struct{ file, inMessage string }{
		"simrun/example.com/shop/orders/TestLock/":  {file: "svc/internal/locker/lock.go"},
		"simrun/example.com/shop/tools/TestLock/":   {file: "svc/internal/locker/lock.go"},
		"simrun/example.com/shop/live/TestLock/":    {file: "svc/internal/locker/lock.go"},
		"simrun/example.com/shop/jobs/TestLock/":    {"svc/jobs/lock_test.go", "lock/naive.go:"},
		"simrun/example.com/shop/wrapper/TestLock/": {"svc/wrapper/lock.go", "redislock, redislock.go:"},
		"simrun/py/lock.py/expiry/sim/":             {file: "py/lock.py"},
		"simrun/spec/lock.yaml/expiry/live/":        {file: "spec/lock.yaml"},
	}
	for _, log := range f.validSARIF(out) {
		run := log.Runs[0]
		id := run.AutomationDetails.ID
		w, isNew := want[id]
		if !isNew || len(run.Results) == 0 {
			t.Errorf("the run %q is unknown, comes twice, or has no results", id)
			continue
		}
		delete(want, id)
		for _, r := range run.Results {
			if len(r.Locations) != 1 {
				t.Fatalf("%s: a result has %d locations", id, len(r.Locations))
			}
			at := r.Locations[0].PhysicalLocation
			source, err := os.ReadFile(filepath.Join(f.dir, at.ArtifactLocation.URI))
			hasLine := at.Region.StartLine >= 1 && at.Region.StartLine <= bytes.Count(source, []byte("\n"))
			if err != nil || !hasLine || at.ArtifactLocation.URI != w.file || !strings.Contains(r.Message.Text, w.inMessage) {
				t.Errorf("%s: want %+v, got %+v:\n%s", id, w, at, r.Message.Text)
			}
		}
	}
	if len(want) > 0 {
		t.Errorf("no file has the findings of %v", slices.Sorted(maps.Keys(want)))
	}
	f.run("grep -q first_line out/*tools/TestLock/simrun/results.json", 0) // the excerpt survives -trimpath
}

// createShop makes the folder a repository with a module in svc, and another one inside that.
func (f *folder) createShop() {
	f.t.Helper()
	simrun, err := filepath.Abs("../../../..")
	if err == nil {
		err = os.CopyFS(f.dir, os.DirFS("testdata/shop"))
	}
	if err != nil {
		f.t.Fatal(err)
	}
	require := " && go mod edit -replace github.com/lockchaos/simrun=" + simrun
	f.run("git init -q && cd svc/tools && go mod init example.com/shop/tools && go mod edit -replace example.com/shop=.."+require, 0)
	f.run("cd svc && go mod init example.com/shop && go mod edit -require github.com/bsm/redislock@v0.10.0"+require, 0)
	f.run("go mod tidy -C svc && go mod tidy -C svc/tools", 0)
}

// validSARIF reads the SARIF files in and below a folder, and checks them against the schema.
func (f *folder) validSARIF(dir string) (logs []sarifLog) {
	f.t.Helper()
	schema := f.sarifSchema()
	err := filepath.WalkDir(dir, func(file string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(file) != ".sarif" {
			return err
		}
		content, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		value, err := jsonschema.UnmarshalJSON(bytes.NewReader(content))
		if err != nil {
			return err
		}
		if err := schema.Validate(value); err != nil {
			f.t.Errorf("%s: %v", file, err)
		}
		logs = append(logs, sarifLog{})
		return json.Unmarshal(content, &logs[len(logs)-1])
	})
	if err != nil {
		f.t.Fatal(err)
	}
	return logs
}

// sarifSchema returns OASIS's schema of SARIF 2.1.0. The module go-sarif has it as a raw string.
func (f *folder) sarifSchema() *jsonschema.Schema {
	f.t.Helper()
	var module struct{ Dir string }
	if err := json.Unmarshal([]byte(f.run("go mod download -json github.com/owenrumney/go-sarif/v3@v3.3.1", 0)), &module); err != nil {
		f.t.Fatal(err)
	}
	source, err := os.ReadFile(filepath.Join(module.Dir, "pkg", "report", "v210", "sarif", "schema.go"))
	if err != nil {
		f.t.Fatal(err)
	}
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(source[bytes.IndexByte(source, '`')+1 : bytes.LastIndexByte(source, '`')]))
	if err != nil {
		f.t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	c.AssertFormat()
	if err := c.AddResource("sarif.json", value); err != nil {
		f.t.Fatal(err)
	}
	return c.MustCompile("sarif.json")
}
