package gotest

import (
	"flag"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

func TestSummaryOfStoredRuns(t *testing.T) {
	for _, run := range reporttest.StoredRuns {
		r, err := reports.Read(run.Dir())
		if err != nil {
			t.Fatal(err)
		}
		cells := r.Scenarios[0].Strategies
		if len(cells) > 1 {
			continue // a test has one lock
		}
		t.Run(run.Name, func(t *testing.T) {
			s := session{
				t: t, judged: r.Scenarios,
				strategy: strategy.Strategy{Name: cells[0].Name, Accept: cells[0].Accept},
			}
			for suffix, verbose := range map[string]string{".txt": "false", "-v.txt": "true"} {
				var summary string
				withFlags(t, map[string]string{"test.v": verbose, "test.run": "", "test.skip": ""}, func() {
					summary = s.summary(r)
				})
				reporttest.Golden(t, "summary/"+run.Name+suffix, []byte(summary+"\n"))
			}
		})
	}
}

// withFlags calls f as if go test had been given these flags.
func withFlags(t *testing.T, values map[string]string, f func()) {
	t.Helper()
	set := func(name, value string) {
		if err := flag.Set(name, value); err != nil {
			t.Fatal(err)
		}
	}
	for name, value := range values {
		defer set(name, flag.Lookup(name).Value.String())
		set(name, value)
	}
	f()
}
