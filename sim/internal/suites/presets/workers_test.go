//go:build ci

package presets

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kballard/go-shellquote"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

// installer installs an example worker with its libraries, and returns the value of -worker.
type installer func(*testing.T) string

// copyExample returns a temporary copy of a folder of examples, without what a build has left there.
func copyExample(t *testing.T, folder string) string {
	t.Helper()
	dir := t.TempDir()
	mustRun(t, filepath.Join("../../../../examples", folder), "sh", "-c",
		`tar -c --exclude=node_modules --exclude=target . | tar -x -C "$0"`, dir)
	return dir
}

func mustRun(t *testing.T, dir, program string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), testneeds.Program(t, program), args...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
}

func nodeWorker(script string) installer {
	return func(t *testing.T) string {
		dir := copyExample(t, "workers/node")
		mustRun(t, dir, "npm", "ci", "--loglevel=error", "--no-audit", "--no-fund")
		return shellquote.Join(testneeds.Program(t, "node"), filepath.Join(dir, script))
	}
}

func pythonWorker(script string) installer {
	return func(t *testing.T) string {
		dir := copyExample(t, "workers/python")
		python := filepath.Join(dir, "venv", "bin", "python")
		mustRun(t, dir, "python3", "-m", "venv", "venv")
		mustRun(t, dir, python, "-m", "pip", "install", "-q", "--disable-pip-version-check", "-r", "requirements.txt")
		return shellquote.Join(python, filepath.Join(dir, script))
	}
}

// javaWorker's build puts its classes and libraries into target/output.
func javaWorker(folder, output string, flags ...string) installer {
	return func(t *testing.T) string {
		dir := copyExample(t, folder)
		mustRun(t, dir, "mvn", append([]string{"-q", "-B", "compile"}, flags...)...)
		classes := filepath.Join(dir, "target", output)
		classPath := classes + string(os.PathListSeparator) + filepath.Join(classes, "*")
		return shellquote.Join(testneeds.Program(t, "java"), "-cp", classPath, "Worker")
	}
}

func redissonWorker(version string) installer {
	return javaWorker("workers/java", version, "-Dredisson.version="+version)
}

func TestWorkersOfLibrariesFollowTheProtocol(t *testing.T) {
	testneeds.TakesMinutes(t)
	for _, w := range testneeds.Sample(t, 3, []struct {
		name    string
		install installer
	}{
		{"redlock", nodeWorker("worker.js")},
		{"redis-lock", nodeWorker("redis-lock.js")},
		{"redis-py", pythonWorker("redis_py.py")},
		{"python-redis-lock", pythonWorker("python_redis_lock.py")},
		{"ShedLock", javaWorker("workers/shedlock", "classes")},
		{"Redisson-4.9.0", redissonWorker("4.9.0")},
		{"Redisson-2.2.12", redissonWorker("2.2.12")},
	}) {
		t.Run(w.name, func(t *testing.T) {
			command := w.install(t)
			t.Parallel() // the checks begin when all workers are installed, and mostly wait
			var out strings.Builder
			if code := sim.Main([]string{"worker-check", command}, &out, &out); code != 0 {
				t.Errorf("exit code %d:\n%s", code, &out)
			}
		})
	}
}

// A preset gets the verdicts and the defects that its original gets in live mode.
func TestPresetsAgreeWithTheRealLocks(t *testing.T) {
	testneeds.TakesMinutes(t)
	testneeds.RedisServer(t)
	for _, c := range []struct {
		preset, reference, eviction string
		install                     installer // nil: the reference is the original
	}{
		{"set-nx", "naive", "eviction", nil},
		{"redis-py", "token", "eviction", pythonWorker("redis_py.py")},
		// The preset polls and Redisson does not. In eviction, that decides whether there are two holders.
		{"redisson", "watchdog", "testdata/long-eviction.yaml", redissonWorker("4.9.0")},
	} {
		t.Run(c.preset, func(t *testing.T) {
			var flags []string
			if c.install != nil {
				flags = []string{"-worker", c.install(t)}
			}
			scenarios := []string{"expiry", "gc-pause", "crash", c.eviction, "check-then-delete"}
			for _, scenario := range testneeds.Sample(t, len(scenarios), scenarios) {
				t.Run(filepath.Base(scenario), func(t *testing.T) { wantAgreement(t, scenario, c.preset, c.reference, flags) })
			}
		})
	}
}

// wantAgreement compares a preset in virtual time with a live run of the reference lock, or of the worker in flags.
func wantAgreement(t *testing.T, scenario, preset, reference string, flags []string) {
	t.Helper()
	compared := append(cause.Names(cause.Defect), "unexplained", "overlap", "stale-write", "foreign-release", "foreign-renewal", "false-release")
	if preset == "set-nx" { // the preset reads the reply of DEL, and naive does not
		compared = slices.DeleteFunc(compared, func(p string) bool { return p == "false-release" || p == "release-hides-loss" })
	}
	const seeds = 20
	typed, typedViolated := judge(t, scenario, writeSpec(t, lockspec.PresetText(preset)), seeds)
	live, liveViolated := judgeLive(t, scenario, reference, flags...)
	t.Logf("typed: %s; live: %s", typed, live)
	if typed != live {
		t.Errorf("typed %v, live %v", typedViolated, liveViolated)
	}
	for _, property := range compared {
		// A violation in only some seeds depends on timing, so the live run may go either way.
		if n, seen := typedViolated[property], liveViolated[property] > 0; seen && n == 0 || !seen && n == seeds {
			t.Errorf("%s: typed in %d of %d runs, live %t", property, n, seeds, seen)
		}
	}
}

// judgeLive is judge for one live run that has a verdict.
func judgeLive(t *testing.T, scenario, lock string, flags ...string) (verdict string, violated map[string]int) {
	t.Helper()
	flags = slices.Concat(flags, []string{"-mode", "live", "-redis", "redis-server", "-procs", "1"})
	var cell results.Strategy
	testneeds.Undisturbed(t, func() string {
		cell = run(t, scenario, lock, 1, flags...)
		for _, f := range cell.Findings {
			if f.Class == check.Standstill || f.Class == check.Missed {
				return f.Class + ": " + cell.UnknownReason
			}
		}
		return ""
	})
	if cell.UnknownRuns > 0 {
		t.Fatal("the live run is unknown: " + cell.UnknownReason)
	}
	return string(cell.Guarantee), violations(cell)
}
