package measure

import (
	"encoding/json"
	"strconv"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

// tableAfter returns a guarantee as JSON. Each cause has led to an overlap after a pause.
func tableAfter(t *testing.T, swept *results.Sweep, causes ...results.Cause) string {
	t.Helper()
	cell := results.Strategy{Name: "lock"}
	for _, why := range causes {
		cell.Explained = append(cell.Explained, results.Explanation{Property: results.Overlap, Faults: []string{"pause"}, Causes: []results.Cause{why}})
	}
	r := results.Results{Scenarios: []results.Scenario{{Strategies: []results.Strategy{cell}}}}
	g := results.LockGuarantee{Limits: []results.Limit{{Kind: guarantee.Pause, SafeMS: 1000}}}
	m := new(measurer)
	m.tabulate(&g, sightingsOf(r, swept, cell.Name))
	data, err := json.Marshal(g)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// A suspected defect weakens a guarantee as much as a proven one, but only proof gives it a name.
func TestAGuaranteeNamesOnlyProvenDefects(t *testing.T) {
	const unexplained = string(cause.Unexplained)
	named := 0
	for _, entry := range cause.Catalogue {
		proof := results.Cause{Name: entry.Name, Kind: string(entry.Kind)}
		withProof, name := tableAfter(t, nil, proof), strconv.Quote(entry.Name)
		if entry.Kind != cause.Defect || !strings.Contains(withProof, name) {
			continue
		}
		named++
		suspicion := results.Cause{Name: unexplained, Kind: unexplained, Suspected: entry.Name}
		if got, want := tableAfter(t, nil, suspicion), strings.ReplaceAll(withProof, name, strconv.Quote(unexplained)); got != want {
			t.Errorf("a suspected %s gives\n%s, want\n%s", name, got, want)
		}
		if got := tableAfter(t, nil, suspicion, proof); got != withProof {
			t.Errorf("a suspected and proven %s gives\n%s, want\n%s", name, got, withProof)
		}
		for _, shown := range []string{entry.Name, unexplained} {
			runs := []results.SweptRun{{Fault: "pause", Causes: []string{shown}}}
			got := tableAfter(t, &results.Sweep{
				Accepted:  []string{entry.Name},
				Harms:     map[string]results.AcceptedHarm{entry.Name: {Harm: check.TwoInside}},
				Workloads: []results.SweptWorkload{{Messages: []results.SweptMessage{{Runs: runs}}}},
			})
			if !strings.Contains(got, strconv.Quote(shown)) || strings.Contains(got, name) != (shown == entry.Name) {
				t.Errorf("a sweep that accepts %s and shows %s gives\n%s", name, shown, got)
			}
		}
	}
	if named == 0 {
		t.Error("no guarantee names a defect")
	}
}
