//go:build ci

package fresh

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

// The sample passes with a guarantee, the service keeps its go.mod, and a switch to live mode needs no further module.
func TestTheGoStarter(t *testing.T) {
	testneeds.TakesMinutes(t)
	f := newFolder(t, buildProgram(t))
	const unchanged = "cmp go.mod kept"
	f.run("go mod init example.com/shop && cp go.mod kept", 0)
	_, next, _ := strings.Cut(f.run("simrun new go", 0), "next:\n")
	f.run("set -e\n"+strings.TrimSpace(next)+" -simrun.out ../out", 0)
	f.run(unchanged+` && grep -q '"guarantees"' out/TestLock/simrun/results.json`, 0)
	f.run("cd locktest && go list -deps -tags tidy", 0)
}

// Each starter gets a verdict by the commands that simrun new prints, and an adapter or a lock spec passes with
// a guarantee. One preset stands for all lock specs.
func TestStarters(t *testing.T) {
	testneeds.TakesMinutes(t)
	bin := buildProgram(t)
	starters := []string{"lock.py", "lock.mjs", "lock.cjs", "lock.ts", "Lock.java", "python", "node", "java", "redis-py", "scenario"}
	for _, name := range testneeds.Sample(t, len(starters), starters) {
		// Workers run in real time, so the starters take turns.
		t.Run(name, func(t *testing.T) {
			f := newFolder(t, bin)
			_, next, _ := strings.Cut(f.run("simrun new "+name, 0), "next:\n")
			if strings.Contains(next, "pip install") {
				f.activateVenv()
			}
			lines := strings.Split(strings.TrimSpace(next), "\n")
			for _, line := range lines[:len(lines)-1] {
				f.run(line, 0)
			}
			printed := f.run(lines[len(lines)-1], 0, 1)
			r := f.results()
			if r.Verdict != results.Pass && r.Verdict != results.Fail {
				t.Errorf("the verdict is %s:\n%s", r.Verdict, printed)
			}
			if isWholeTest := strings.Contains(next, "simrun test "); isWholeTest && (r.Verdict != results.Pass || len(r.Guarantees) != 1) {
				t.Errorf("the verdict is %s, with %d guarantees; want a pass with one:\n%s", r.Verdict, len(r.Guarantees), printed)
			}
		})
	}
}

func TestTheStartersThresholdsSuitCommonLeases(t *testing.T) {
	testneeds.OnlyAtNight(t)
	f := newFolder(t, buildProgram(t))
	f.run("simrun new redis-py", 0)
	for _, lease := range []string{"10s", "60s"} {
		f.run("sed 's/^lease: 30s/lease: "+lease+"/' lock.yaml >own.yaml && ! cmp -s lock.yaml own.yaml", 0)
		if printed := f.run("simrun test own.yaml -seeds 1 -sweep 0", 0); !strings.Contains(printed, "thresholds met") {
			t.Errorf("lease %s:\n%s", lease, printed)
		}
	}
}
