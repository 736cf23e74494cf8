//go:build ci

package fresh

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// clients has the supported major versions, which docs/python-node-java.md lists.
var clients = []struct {
	name, adapter, install string
	versions               []string
}{
	{"redis-py", "redis_py.py", "pip install -q redis", []string{"==5.*", "==6.*", "==7.*", "==8.*"}},
	{"ioredis", "ioredis.mjs", "npm install ioredis", []string{"@4", "@5", "@6"}},
	{"node-redis", "node-redis.mjs", "npm install redis", []string{"@4", "@5", "@6"}},
}

// newest is an install without a version, which finds a new major version.
const newest = ""

// The same lock gets the same defect at its own line with each client, and no run is unknown.
func TestNewestReleasesOfTheClients(t *testing.T) {
	testneeds.TakesMinutes(t)
	bin := buildProgram(t)
	for _, c := range clients {
		source, err := os.ReadFile(filepath.Join("testdata", c.adapter))
		if err != nil {
			t.Fatal(err)
		}
		for _, version := range append(testneeds.Sample(t, len(c.versions), c.versions), newest) {
			t.Run(c.name+version, func(t *testing.T) {
				t.Parallel()
				f := newFolder(t, bin)
				if err := os.WriteFile(filepath.Join(f.dir, c.adapter), source, 0o600); err != nil {
					t.Fatal(err)
				}
				if filepath.Ext(c.adapter) == ".py" {
					f.activateVenv()
				}
				f.run(c.install+"'"+version+"'", 0)
				printed := f.run("simrun expiry,crash,reply-lost,refused-release,failover -seeds 1 -no-png -strategy "+c.adapter, 1)
				wantDiagnosis(t, f, c.adapter, printed)
			})
		}
	}
}

func wantDiagnosis(t *testing.T, f *folder, adapter, printed string) {
	t.Helper()
	r := f.results()
	for _, s := range r.Scenarios {
		if cell := s.Strategies[0]; cell.UnknownRuns > 0 {
			t.Errorf("%s is unknown: %s", s.Name, cell.UnknownReason)
		}
	}
	var names []string
	for _, d := range r.Defects {
		names = append(names, d.Name)
		if d.Name == "no-renewal" && !strings.HasPrefix(d.Source, adapter+":") {
			t.Errorf("no-renewal stands at %q, want a line of %s", d.Source, adapter)
		}
	}
	if !slices.Contains(names, "no-renewal") || slices.Contains(names, "unexplained") || slices.Contains(names, "panic") {
		t.Errorf("the defects are %v:\n%s", names, printed)
	}
}
