//go:build ci

package livetest_test

import (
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

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
)

func TestAnOwnLeaseThatCannotFitStopsTheTest(t *testing.T) {
	t.Parallel()
	if out := expect(t, command(t, "own-lease", "-scenarios=expiry crash", "-test.v"), false, "Env.Lease"); strings.Contains(out, "TestSubject/") {
		t.Errorf("a scenario has begun:\n%s", out)
	}
}

func TestSoundLocksPassLive(t *testing.T) {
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
	testneeds.OnlyAtNight(t)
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
	testneeds.TakesMinutes(t)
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
