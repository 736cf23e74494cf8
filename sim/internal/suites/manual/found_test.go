//go:build ci && unix

package manual

import (
	"cmp"
	"io"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim"
)

// flawRow matches a row of the table of published locks. Its groups are the lock, the scenario and the seed.
// A row without a lock continues the one above.
var flawRow = regexp.MustCompile("(?m)^\\| (?:`(published/[^`]+)`)?.*\\| `([^`]+)`(?:, with seed (\\d+))? \\|$")

func TestFlawsOfPublishedLocksReplay(t *testing.T) {
	_, table, _ := strings.Cut(read(t, "docs/found.md"), "## Locks from articles")
	rows, lock := flawRow.FindAllStringSubmatch(table, -1), ""
	if len(rows) == 0 {
		t.Fatal("the page has no table of published locks")
	}
	for _, row := range rows {
		scenario, dir := row[2], t.TempDir()
		if lock = cmp.Or(row[1], lock); filepath.Ext(scenario) == ".yaml" {
			scenario = filepath.Join(root, "examples", "studies", "published", scenario)
		}
		code := sim.Main([]string{scenario, "-strategy", lock, "-seed", cmp.Or(row[3], "1"), "-q", "-no-png", "-out", dir}, io.Discard, io.Discard)
		r, err := reports.Read(dir)
		must(t, err)
		if got := r.Scenarios[0].Strategies[0].Guarantee; code != 0 || got != results.Broken {
			t.Errorf("%s in %s: exit code %d, guarantee %s", lock, row[2], code, got)
		}
	}
}
