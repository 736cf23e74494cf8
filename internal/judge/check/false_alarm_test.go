package check

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/historytest"
)

func TestFalseAlarm(t *testing.T) {
	const got = "1s A waiting\n1s A locked dur=10s\n1s A acquired\n1s A entered\n"
	for _, tt := range []struct {
		name, script string
		want         bool
	}{
		{"at once", got + "1.001s A noticed", true},
		{"in the first half of the lease", got + "5s A noticed", true},
		{"in the second half, as a cautious lock", got + "7s A noticed", false},
		{"the key is gone", got + "2s B unlocked owner=A\n2s A noticed", false},
		{"the key is about to end", "1s A waiting\n1s A locked dur=2s\n1s A acquired\n1s A entered\n1.5s A noticed", false},
		{"a fault may be the reason", got + "2s - fired fault=1:partition dur=1s\n2.5s A noticed", false},
		{"a fault of long ago may be the reason", "0.1s - fired fault=1:failover\n" + got + "3s A noticed", false},
		{"nobody learns so soon of a fault of long ago", "0.1s - fired fault=1:failover\n" + got + "1.001s A noticed", true},
		{"a fault has ended since it asked", "0.1s - fired fault=1:partition dur=2s\n1s A waiting\n2.1s - over fault=1:partition\n2.2s A locked dur=10s\n2.2s A acquired\n2.2s A entered\n2.201s A noticed", false},
		{"a fault goes on", "0.1s - fired fault=1:partition dur=20s\n" + got + "1.001s A noticed", false},
		{"the client was closed", got + "2s A closed\n2s A noticed", false},
		{"the client is shutting down", got + "2s A closed detail=shutdown\n2s A noticed", false},
		{"another client was closed", got + "2s B closed\n2s A noticed", true},
		{"an earlier process was closed", "0.1s A closed\n0.2s A crashed\n0.3s A restarted\n" + got + "2s A noticed", true},
		{"one of several servers may be the reason", "header servers=3\n" + got + "2s A noticed", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			h, events := historytest.Script(t, tt.script)
			j := NewJudge(h)
			historytest.Record(h, events, j.Event)
			r := j.Report()
			if is := slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Class == FalseAlarm }); is != tt.want {
				t.Errorf("findings: %+v", r.Findings)
			}
		})
	}
}

// A lock that can do without what the embedded Redis lacks passes. What went wrong otherwise may
// be for want of it.
func TestWhatRedisLacksExcuses(t *testing.T) {
	const (
		lacks = "1s - finding detail=lacking text=no_HPEXPIRE\n"
		well  = "1s A waiting\n1s A locked\n1s A acquired\n1s A entered\n2s A left\n2s A releasing\n2s A unlocked\n2s A released\n"
	)
	for _, tt := range []struct {
		name, script string
		unknown      bool
		violations   int
	}{
		{"nothing went wrong", lacks + well, false, 0},
		{"something did", lacks + well + "3s B locked\n4s A unlocked owner=B", true, 0},
		{"the key was seen all the same", strings.Replace(lacks, "lacking", "elsewhere", 1) + well + "3s B locked\n4s A unlocked owner=B", false, 1},
		{"the key was not seen", strings.Replace(lacks, "lacking", "elsewhere", 1) + "1s A waiting\n1s A acquired\n1s A entered\n2s A left", true, 0},
		{"nothing was lacking", well + "3s B locked\n4s A unlocked owner=B", false, 1},
	} {
		t.Run(tt.name, func(t *testing.T) {
			h, events := historytest.Script(t, "header stock=0\n"+tt.script)
			j := NewJudge(h)
			historytest.Record(h, events, j.Event)
			r := j.Report()
			if (r.Unknown != "") != tt.unknown || len(r.Violations) != tt.violations || tt.unknown != (len(r.Findings) == 1) {
				t.Errorf("unknown %q, violations %+v, findings %+v", r.Unknown, r.Violations, r.Findings)
			}
		})
	}
}
