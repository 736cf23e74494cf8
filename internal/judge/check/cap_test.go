package check

import (
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/historytest"
	"github.com/lockchaos/simrun/internal/history"
)

func TestMissedCap(t *testing.T) {
	const (
		got    = "1s A waiting\n1s A locked dur=100s\n2s A acquired\n2s A entered\n"
		capped = " A noticed detail=cap\n"
	)
	for _, tt := range []struct {
		name, script string
		want         bool
	}{
		{"counted from the grant", got + "21s" + capped + "30s A left", false},
		{"counted from the reply", got + "22s" + capped + "30s A left", false},
		{"early", got + "20.9s" + capped + "21s A left", true},
		{"late", got + "22.1s" + capped + "23s A left", true},
		{"never", got + "30s A left", true},
		{"never, until the run ends", got + "30s - end", true},
		{"the work ends in time", got + "22s A left", false},
		{"the holder acts late on a signal", got + "22s A signalled\n30s" + capped + "30s A left", false},
		{"the holder acts in time on an early signal", got + "10s A signalled\n22s" + capped + "22s A left", true},
		{"stopped early for another reason", got + "15s A noticed detail=network\n15s A left", false},
		{"a pause may be the reason", got + "3s A fired fault=1:pause dur=25s\n28s" + capped + "28s A left", false},
		{"an outage is no reason", got + "3s A fired fault=1:partition dur=25s\n28s" + capped + "28s A left", true},
		{"nor is a pause of another client", got + "3s B fired fault=1:pause dur=25s\n28s" + capped + "28s A left", true},
		{"nor is a lost key", got + "3s - expired owner=A\n30s A left", true},
		{"the client was closed", got + "3s A closed\n30s A left", false},
		{"an extension postpones the cap", got + "20s A extended\n30s" + capped + "30s A left", false},
		{"but only by a lease", got + "20s A extended\n31s" + capped + "31s A left", true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			h, events := historytest.Script(t, tt.script)
			h.ExactCap = int64(20 * time.Second)
			for i, e := range events {
				if e.Detail == "cap" {
					events[i].Detail = history.RenewalCapped
				}
			}
			j := NewJudge(h)
			historytest.Record(h, events, j.Event)
			r := j.Report()
			if is := slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Class == MissedCap }); is != tt.want {
				t.Errorf("findings: %+v", r.Findings)
			}
		})
	}
}
