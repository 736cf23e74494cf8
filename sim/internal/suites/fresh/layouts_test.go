//go:build ci

package fresh

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

func TestEachGoLayoutGivesTheSameFindings(t *testing.T) {
	testneeds.TakesMinutes(t)
	f := newFolder(t, buildProgram(t))
	f.createShop()
	findings := func(command string) (all []string) {
		out := t.TempDir()
		f.run(command+" -vet=off ./wrapper -simrun.seeds 1 -simrun.out "+out, 1)
		var r results.Results
		stored, _ := os.ReadFile(filepath.Join(out, "TestLock", "simrun", "results.json"))
		if err := json.Unmarshal(stored, &r); err != nil || len(r.Defects) == 0 {
			t.Fatalf("%s has left no findings: %v", command, err)
		}
		for _, d := range r.Defects {
			all = append(all, fmt.Sprint([]string{d.Name, d.Source, d.CalledFrom, d.FlawOf}))
		}
		return all
	}
	want := findings("go test -C svc")
	f.run(`mkdir src && mv svc src/shop && grep -rl example.com/shop src | xargs sed -i.old s,example.com/shop,shop,`, 0)
	for name, command := range map[string]string{
		"src":      "go test -C src/shop",
		"trimpath": "go test -C src/shop -trimpath",
		"cache":    `ln -s "$(go env GOMODCACHE)" gomod && GOMODCACHE=$PWD/gomod go test -C src/shop`,
	} {
		if got := findings(command); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
