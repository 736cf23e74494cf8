//go:build ci

package gates

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

const (
	goLock    = "ours"
	leaseFile = "lease.txt"
)

var (
	asUser     = flag.Bool("as-user", false, "run TestUsersLock on the files of the working directory")
	tenSeconds = regexp.MustCompile(`[^\d.]10s`)
)

// TestUsersLock is a user's Go test. It runs in another process, because it must fail after the change.
// Its lease comes from a file, because a replay repeats the flags, and must name the lease by itself.
func TestUsersLock(t *testing.T) {
	if !*asUser {
		t.Skip("run by TestAShorterDeclaredLeaseFailsEachKindOfLock")
	}
	text, err := os.ReadFile(leaseFile)
	must(t, err)
	lease, err := time.ParseDuration(strings.TrimSpace(string(text)))
	must(t, err)
	simtest.Test(t, simtest.Strategy{Name: goLock, Lease: lease, New: func(e simtest.Env) (lock.Locker, error) {
		return lock.NewToken(e.Redis, e.Key, lock.WithLease(e.Lease), lock.WithJitter(e.Jitter))
	}}, scenarioFile)
}

// lockKind is a way to give simrun a lock.
type lockKind struct {
	name     string
	lock     string // its name in expect
	declares string // the file with its lease
	gate     string // the command
	run      func(sh *shell, command []string) outcome
	need     func(*testing.T)
}

var lockKinds = []lockKind{
	{
		name: "lock spec", lock: lockFile, declares: lockFile, run: (*shell).runSimrun,
		gate: "simrun gate.yaml -strategy lock.yaml -seeds 2",
	},
	{
		name: "Go test", lock: goLock, declares: leaseFile, run: (*shell).runGoTest,
		gate: "go test -run ^TestUsersLock$ . -as-user -simrun.seeds=2",
	},
	{
		name: "Python adapter", lock: "lock.py", declares: "lock.py", run: (*shell).runSimrun, need: needRedisPy,
		gate: "simrun gate.yaml -strategy lock.py -seeds 1 -procs 1",
	},
}

func TestAShorterDeclaredLeaseFailsEachKindOfLock(t *testing.T) {
	t.Parallel()
	for _, k := range lockKinds {
		t.Run(k.name, func(t *testing.T) {
			if k.need != nil {
				k.need(t)
			}
			archive, err := txtar.ParseFile("testdata/declared.txtar")
			must(t, err)
			sh := newShell(t, t.TempDir())
			for _, f := range archive.Files {
				sh.write(f.Name, strings.ReplaceAll(string(f.Data), "LOCK", k.lock))
			}
			k.want(sh, strings.Fields(k.gate), exitPass, passed)

			sh.write(k.declares, strings.Replace(string(sh.read(k.declares)), "30s", "10s", 1))
			k.want(sh, strings.Fields(k.gate), exitFail, failed)

			replay := sh.failedReplay()
			if !tenSeconds.MatchString(replay) {
				t.Errorf("replay: %q does not name 10s", replay)
			}
			k.want(sh, sh.words(replay), exitFail, failed)
		})
	}
}

// want runs a command, which must have this exit code because of an expectation with this status.
func (k lockKind) want(sh *shell, command []string, code int, status string) {
	sh.t.Helper()
	must(sh.t, os.RemoveAll(sh.dir+"/"+out))
	got := k.run(sh, command)
	if got.code != code {
		sh.t.Fatalf("exit code: %d, want %d\n%s%s", got.code, code, got.stdout, got.stderr)
	}
	if r := sh.results(); r.Verdict != verdictOfCode[code] || !r.has("expectation", status) {
		sh.t.Fatalf("results.json: says %s, want %s with an expectation that has %s: %+v", r.Verdict, verdictOfCode[code], status, r.Checks)
	}
}

// runSimrun runs a command line of simrun, whose first word is the program.
func (sh *shell) runSimrun(command []string) outcome {
	sh.t.Helper()
	got := sh.run(slices.Concat(command[1:], []string{"-q", "-no-png", "-out", out})...)
	if _, hasVerdict := verdictOfCode[got.code]; hasVerdict {
		sh.wantAgreement(got.code, got.stdout)
	}
	return got
}

// runGoTest gives the flags of "go test -run PATTERN PACKAGE FLAGS" to this test binary, which saves a build.
func (sh *shell) runGoTest(command []string) outcome {
	sh.t.Helper()
	run := slices.Index(command, "-run")
	if run < 0 || len(command) < run+3 {
		sh.t.Fatalf("command: %q, want go test -run PATTERN PACKAGE FLAGS", command)
	}
	self, err := os.Executable()
	must(sh.t, err)
	kept := sh.t.TempDir()
	cmd := exec.CommandContext(sh.t.Context(), self, slices.Concat([]string{"-test.run", command[run+1], "-simrun.out", kept}, command[run+3:])...)
	cmd.Dir = sh.dir
	printed, err := cmd.CombinedOutput()
	if !errors.As(err, new(*exec.ExitError)) {
		must(sh.t, err)
	}
	code := cmd.ProcessState.ExitCode()
	sh.commands = append(sh.commands, fmt.Sprintf("%s  # exit %d", strings.Join(command, " "), code))
	sh.linkOut(kept + "/TestUsersLock/simrun")
	return outcome{code: code, stdout: string(printed)}
}

// failedReplay returns the replay of the first failed check that has one.
func (sh *shell) failedReplay() string {
	sh.t.Helper()
	var r struct {
		Checks []struct{ Status, Replay string }
	}
	must(sh.t, json.Unmarshal(sh.read(out+"/results.json"), &r))
	for _, c := range r.Checks {
		if c.Status == failed && c.Replay != "" {
			return c.Replay
		}
	}
	sh.t.Fatalf("checks: no failed one has a replay: %+v", r.Checks)
	return ""
}

// words splits a printed command as a shell does.
func (sh *shell) words(command string) []string {
	sh.t.Helper()
	lines, err := exec.CommandContext(sh.t.Context(), testneeds.Program(sh.t, "sh"), "-c", `printf '%s\n' `+command).Output()
	must(sh.t, err)
	return strings.Split(strings.TrimSuffix(string(lines), "\n"), "\n")
}

func needRedisPy(t *testing.T) {
	python := cmp.Or(os.Getenv("SIMRUN_PYTHON"), "python3")
	if err := exec.CommandContext(t.Context(), python, "-c", "import redis").Run(); err != nil {
		testneeds.Missing(t, fmt.Sprintf("%s or its Redis client is missing (%v); run export SIMRUN_PYTHON=$(.ci/packages)", python, err))
	}
}
