package reports_test

import (
	"fmt"
	"log"
	"os"
	"path/filepath"

	"github.com/lockchaos/simrun/reports"
)

// Read reads the results of an earlier run, which can then be drawn again.
func ExampleRead() {
	dir, err := os.MkdirTemp("", "results")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	recorded := `{"version": 1, "verdict": "pass", "virtual_seconds": 3600, "wall_seconds": 2, "scenarios": [
		{"name": "expiry", "summary": "The work outlives the lease.", "verdict": "pass", "clients": 3, "lease_ms": 30000, "strategies": [
			{"name": "naive", "verdict": "pass", "runs": 100, "violations": {"overlap": {"count": 310, "runs": 100}}},
			{"name": "watchdog", "verdict": "pass", "runs": 100}]}]}`
	if err := os.WriteFile(filepath.Join(dir, reports.ResultsFile), []byte(recorded), 0o644); err != nil {
		log.Fatal(err)
	}

	r, err := reports.Read(dir)
	if err != nil {
		log.Fatal(err)
	}
	for _, s := range r.Scenarios[0].Strategies {
		fmt.Println(s.Name, s.Verdict, s.Violations["overlap"].Count)
	}
	if err := reports.Terminal(os.Stdout, r, reports.TerminalOptions{}); err != nil {
		log.Fatal(err)
	}
	// Output:
	// naive pass 310
	// watchdog pass 0
	// Comparison: two holders with naive, no violation with watchdog
	// expiry: The work outlives the lease.
	// lease 30 s
	//                                                 two     lost  sections  rolled     extra
	//                                             holders  updates  finished    back  lock-out
	// naive     · two holders in 100 of 100 runs      310        0         –       0         –
	// watchdog  ✓ ok in 100 runs                        0        0         –       0         –
	//
	// fix     naive: it is not known whether another lock avoids this
	// next    these runs are scripted; `simrun curves core` compares locks under faults at any moment
	// verdict a comparison: each lock behaved as expected, safe or not
}
