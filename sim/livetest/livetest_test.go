package livetest_test

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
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

func TestAnOwnLeaseThatCannotFitStopsTheTest(t *testing.T) {
	testneeds.InCI(t)
	t.Parallel()
	if out := expect(t, command(t, "own-lease", "-scenarios=expiry crash", "-test.v"), false, "Env.Lease"); strings.Contains(out, "TestSubject/") {
		t.Errorf("a scenario has begun:\n%s", out)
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

func TestSoundLocksPassLive(t *testing.T) {
	testneeds.InCI(t)
	t.Parallel()
	scenarios := testneeds.Size("crash check-then-delete", "crash check-then-delete slow-grant flash-sale")
	var all sync.WaitGroup // the runs mostly sleep, and t.Parallel would admit only one for each core
	for _, lock := range []string{"global", "mutex"} {
		all.Go(func() {
			t.Run(lock, func(t *testing.T) {
				expect(t, command(t, lock, "-like=token", "-scenarios="+scenarios), true, "scenarios done", "seen ")
			})
		})
	}
	all.Wait()
}

func TestAcceptMakesItGreen(t *testing.T) {
	testneeds.InCI(t)
	t.Parallel()
	only := testneeds.Size("-scenarios=testdata/outlives.yaml", "-test.run=^TestSubject$/^(still-held|shared-eviction|foreign-delete|check-then-delete)$")
	out := expect(t, command(t, "careless", only), false, "unchecked-release: ", "no-renewal: ")
	line := regexp.MustCompile(`Accept: \[\]string\{(.*)\}`).FindStringSubmatch(out)
	if line == nil {
		t.Fatalf("no line to accept in\n%s", out)
	}
	entries := strings.NewReplacer(`"`, "", ",", "").Replace(line[1])
	expect(t, command(t, "careless", only, "-accept="+entries), true, `its key "app:lock:item"`)
}

func TestLiveFindingsHaveTheirLines(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	dir := t.TempDir()
	expect(t, command(t, "leaky", "-scenarios=testdata/twice.yaml", "-simrun.out="+dir), false)
	r, err := reports.Read(filepath.Join(dir, "TestSubject", "simrun"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"goroutine-leak", "release-leaves-key"} {
		atLine := func(d results.Defect) bool { return d.Name == name && strings.HasPrefix(d.Source, "locks_test.go:") }
		if !slices.ContainsFunc(r.Defects, atLine) {
			t.Errorf("want %s at a line of the lock, got %+v", name, r.Defects)
		}
	}
}

func TestNoProcessOutlivesTheTest(t *testing.T) {
	testneeds.InCI(t)
	if runtime.GOOS != "linux" {
		t.Skip("it reads /proc")
	}
	for _, end := range []string{"timeout", "interrupt"} {
		t.Run(end, func(t *testing.T) {
			cmd := command(t, "address", "-scenarios=expiry "+brief, "-test.timeout=30s")
			cmd.Path = copyOf(t, cmd.Path)
			if end == "timeout" {
				expect(t, cmd, false, "does not fit into go test's -timeout (expiry)", `"unknown:expiry"`)
			} else if err := cmd.Start(); err != nil {
				t.Fatal(err)
			} else {
				await(t, func() bool { return running(cmd.Path) > 4 })
				_ = cmd.Process.Signal(os.Interrupt)
				_ = cmd.Wait() // it fails by the signal
			}
			await(t, func() bool { return running(cmd.Path) == 0 })
		})
	}
}

// copyOf copies a program, so that its processes can be told from others.
func copyOf(t *testing.T, program string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "copy")
	if out, err := exec.Command(testneeds.Program(t, "cp"), program, path).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return path
}

// running counts the processes of a program.
func running(program string) (n int) {
	links, _ := filepath.Glob("/proc/[0-9]*/exe")
	for _, link := range links {
		if path, _ := os.Readlink(link); path == program {
			n++
		}
	}
	return n
}

func await(t *testing.T, done func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("the number of processes is still wrong after a minute")
		}
	}
}
