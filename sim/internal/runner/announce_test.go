package runner

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/reports/results"
)

func TestEachDefectIsAnnouncedOnce(t *testing.T) {
	var out strings.Builder
	found := Announcer(func(line string) { out.WriteString(line + "\n") })
	for _, name := range []string{"no-renewal", "panic", "no-renewal"} {
		found(results.Defect{Cause: results.Cause{Name: name, Fails: true, Source: "shop/lock.py:7"}, Scenarios: []string{"expiry"}})
	}
	if got := out.String(); strings.Count(got, "\n") != 2 || !strings.Contains(got, "panic at lock.py:7") {
		t.Errorf("it printed %q, want a line for each of two defects", got)
	}
}
