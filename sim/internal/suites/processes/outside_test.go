//go:build ci && !wasip1

package processes

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/suites/contract"
)

func TestContractOfRealFiles(t *testing.T) {
	testneeds.OnlyAtNight(t)
	for name, c := range contract.FileCases {
		t.Run(name, func(t *testing.T) {
			var ways []string
			for _, way := range c.GoWays(false) {
				ways = append(ways, way.Name)
			}
			root := c.Prepare(t, len(ways))
			o := run(t, "files", tiny, inProcesses, oneSeed, fileCaseEnv+"="+name, filesEnv+"="+root)
			c.Check(t, root, ways)
			if o.Verdict != c.Want || c.Want == results.Unknown && !strings.Contains(o.cell(t).UnknownReason, "outsidelocks_test.go:") {
				t.Errorf("want %s, with the line of a refusal:\n%s", c.Want, o.printed)
			}
		})
	}
}

func TestContractOfRealServers(t *testing.T) {
	testneeds.OnlyAtNight(t)
	tcp, udp, unix := contract.SilentServers(t)
	if o := run(t, "all-servers", tiny, inProcesses, oneSeed, serversEnv+"="+tcp+" "+udp+" "+unix); o.cell(t).Sections == 0 {
		t.Errorf("no client got past its requests:\n%s", o.printed)
	}
}
