//go:build ci

package gates

import (
	"fmt"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// Each fault gives two holders for only some milliseconds. With the longest work, one of them or both roll back.
func TestAGateTriesWorkWithWhichBothHoldersWrite(t *testing.T) {
	t.Parallel()
	const scenario = `name: data
summary: No update is lost.
lease: 3240ms
renew: 1080ms
cap: 11880ms
work: 20ms..%s
clients: 3
sections: 1
faults:
  - %s for: 2.2s, on: entered, after: any}
expect:
  capped: {lost-updates: none}
`
	faults := []string{"pause: {", "partition: {", "redis-restart: {data: kept,"}
	for _, fault := range testneeds.Size(faults[:1], faults) {
		for _, work := range []string{"8s", "13s"} { // within the cap, and beyond it
			t.Run(fault+work, func(t *testing.T) {
				t.Parallel()
				sh := newShell(t, newFolder(t))
				sh.write("data.yaml", fmt.Sprintf(scenario, work, fault))
				if got := sh.run("data.yaml", "-q", "-no-png", "-seeds", "1", "-out", out); got.code != exitFail {
					t.Errorf("exit code: %d, want %d\n%s", got.code, exitFail, got.stdout+got.stderr)
				}
			})
		}
	}
}
