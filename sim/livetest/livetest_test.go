package livetest_test

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/livetest"
	"github.com/lockchaos/simrun/sim/simtest"
)

const brief = "testdata/brief.yaml"

var (
	subject = flag.String("subject", "", "the lock of TestSubject")
	virtual = flag.Bool("virtual", false, "call simtest.Test")
	like    = flag.String("like", "", "Strategy.Like")
	accept  = flag.String("accept", "", "Strategy.Accept, separated by spaces")
	names   = flag.String("scenarios", "", "separated by spaces")
)

// TestSubject is what a user writes. The other tests run it in a process of its own.
func TestSubject(t *testing.T) {
	if *subject == "" {
		t.Skip("run by the other tests")
	}
	fmt.Print("output that is no part of the protocol: ")
	if *subject == "absent" && os.Getenv("SIMRUN_TEST") != "" {
		t.Fatal("no port is free")
	}
	s := simtest.Strategy{New: locks[strings.Replace(*subject, "absent", "address", 1)], Like: *like, Accept: strings.Fields(*accept)}
	if *subject == "own-lease" {
		s.New = func(e simtest.Env) (lock.Locker, error) { e.Lease = 15 * time.Minute; return locks["address"](e) }
	}
	if *virtual {
		simtest.Test(t, s, strings.Fields(*names)...)
	} else {
		livetest.Test(t, s, strings.Fields(*names)...)
	}
}

func command(t *testing.T, lock string, flags ...string) *exec.Cmd {
	t.Helper()
	if !proc.HasGroups {
		t.Skip("live mode needs process groups")
	}
	return exec.Command(os.Args[0], append([]string{"-test.run=^TestSubject$", "-test.timeout=10m", "-subject=" + lock}, flags...)...)
}

// expect runs TestSubject, and returns its output.
func expect(t *testing.T, cmd *exec.Cmd, passes bool, want ...string) string {
	t.Helper()
	out, err := cmd.CombinedOutput()
	if passed := err == nil; passed != passes {
		t.Fatalf("the test passes: %v, want %v\n%s", passed, passes, out)
	}
	for _, text := range want {
		if !bytes.Contains(out, []byte(text)) {
			t.Fatalf("no %q in\n%s", text, out)
		}
	}
	return string(out)
}

func TestVirtualTimeGivesTheLineToChange(t *testing.T) {
	for lock, scenarios := range map[string]string{"address": "crash", "global": "check-then-delete", "mutex": "partition standby slow-grant bare-extend"} {
		t.Run(lock, func(t *testing.T) {
			if lock == "mutex" { // each stall takes real time
				testneeds.InCI(t)
			}
			cmd := command(t, lock, "-virtual", "-simrun.processes=false", "-like=token", "-simrun.seeds=3", "-scenarios="+scenarios+" "+brief)
			out := expect(t, cmd, false, "livetest.Test(")
			if strings.Contains(out, "repair:") || strings.Contains(out, "gave up") {
				t.Errorf("the lock is blamed, or a stall ends the other scenarios:\n%s", out)
			}
		})
	}
}

func TestALockWithItsOwnClientRunsLive(t *testing.T) {
	t.Parallel()
	var dir string
	var out []byte
	var err error
	testneeds.Undisturbed(t, func() string {
		dir = t.TempDir()
		out, err = command(t, "address", "-scenarios="+brief, "-simrun.out="+dir).CombinedOutput()
		if bytes.Contains(out, []byte("the machine is too busy")) {
			return string(out)
		}
		return ""
	})
	if err != nil || !bytes.Contains(out, []byte("this takes about ")) {
		t.Fatalf("want a test that passes and says how long it takes, got %v:\n%s", err, out)
	}
	dir = filepath.Join(dir, "TestSubject", "simrun")
	if _, err := os.Stat(filepath.Join(dir, reports.ReportFile)); err != nil {
		t.Error(err)
	}
	r, err := reports.Read(dir)
	if err != nil || r.Mode != "live" || len(r.Scenarios) != 1 || r.Scenarios[0].Strategies[0].Guarantee != results.Holds {
		t.Errorf("want one live scenario that passes, got %+v, %v", r, err)
	}
}

func TestAMistakeInTheTestIsReportedOnce(t *testing.T) {
	t.Parallel()
	for lock, want := range map[string]string{"unmade": "no such setting", "absent": "no port is free"} {
		if out := expect(t, command(t, lock), false, want); strings.Count(out, want) != 1 {
			t.Errorf("%q is repeated:\n%s", want, out)
		}
	}
}
