//go:build ci && !wasip1

// Package processes tests Go locks whose clients are simulated processes.
package processes

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kballard/go-shellquote"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/suites/contract"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

const (
	inProcesses, inBubble, oneSeed = "-simrun.processes", "-simrun.processes=false", "-simrun.seeds=1"
	tiny, late                     = "testdata/tiny.yaml", "testdata/late.yaml"

	byGoTest = "go test" // as the first setting, it allows build flags
)

// outcome is what TestSubject has left.
type outcome struct {
	results.Results
	passed       bool
	dir, printed string
}

// run runs TestSubject. Each setting is a flag or a variable.
func run(t *testing.T, lock, scenarios string, settings ...string) outcome {
	t.Helper()
	out := t.TempDir()
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestSubject$", "-simrun.out="+out)
	if isOfKit := strings.Contains(lock, "/"); isOfKit {
		cmd = exec.CommandContext(t.Context(), "go", "test", "-tags=ci", "-vet=off", "-timeout=1h", "./kitlocks", "-simrun.out="+out)
	}
	if len(settings) > 0 && settings[0] == byGoTest {
		cmd, settings = exec.CommandContext(t.Context(), "go", "test", "-tags=ci", "-vet=off", "-run=^TestSubject$", ".", "-simrun.out="+out), settings[1:]
	}
	cmd.Env = append(os.Environ(), lockEnv+"="+lock, scenariosEnv+"="+scenarios)
	for _, s := range settings {
		if strings.HasPrefix(s, "-") {
			cmd.Args = append(cmd.Args, s)
		} else {
			cmd.Env = append(cmd.Env, s)
		}
	}
	printed, err := cmd.CombinedOutput()
	o := outcome{passed: err == nil, dir: filepath.Join(out, "TestSubject", "simrun"), printed: string(printed)}
	if stored, err := os.ReadFile(filepath.Join(o.dir, "results.json")); err == nil {
		if err := json.Unmarshal(stored, &o.Results); err != nil {
			t.Fatal(err)
		}
	}
	return o
}

func (o outcome) failing() (names []string) {
	for _, d := range o.Defects {
		if d.Fails {
			names = append(names, d.Name)
		}
	}
	slices.Sort(names)
	return names
}

func (o outcome) cell(t *testing.T) results.Strategy {
	t.Helper()
	if len(o.Scenarios) == 0 {
		t.Fatalf("no results:\n%s", o.printed)
	}
	return o.Scenarios[0].Strategies[0]
}

// want checks that the lock fails for a defect, at the line whose comment names it if there is one.
func (o outcome) want(t *testing.T, defect string) results.Defect {
	t.Helper()
	i := slices.IndexFunc(o.Defects, func(d results.Defect) bool { return d.Name == defect })
	if i < 0 {
		t.Fatalf("want %s:\n%s", defect, o.printed)
	}
	d, place := o.Defects[i], "locks_test.go:"
	source, _ := os.ReadFile("locks_test.go")
	if before, _, isMarked := strings.Cut(string(source), "// "+defect+"\n"); isMarked {
		place += fmt.Sprint(strings.Count(before, "\n") + 1)
	}
	if !strings.HasPrefix(d.Source, place) || o.passed && !d.Minor {
		t.Errorf("%s stands at %q, want a failure at %s:\n%s", defect, d.Source, place, o.printed)
	}
	return d
}

func TestFormsThatTheBubbleCannotRun(t *testing.T) {
	testneeds.OnlyAtNight(t)
	forms := []struct{ form, mistake, defect, scenarios string }{
		{"address", "callers-context", "release-under-ended-context", "cancelled-release"},
		{"package-client", "plain-delete", "unchecked-release", "testdata/paused.yaml"},
		{"package-state", "no-ttl", "no-expiry", "crash"},
		{"mutex", "plain-delete", "unchecked-release", "testdata/paused.yaml"},
		{"init-dials", "callers-context", "release-under-ended-context", "cancelled-release"},
	}
	getsDefaultTest := testneeds.Rotation(t, 1, forms)
	for _, c := range testneeds.AllAtNight(t, 2, forms) {
		t.Run(c.form, func(t *testing.T) {
			scenarios, seeds := c.scenarios, oneSeed
			if slices.Contains(getsDefaultTest, c) {
				scenarios, seeds = "", "-simrun.seeds=0"
			}
			if o := run(t, c.form, scenarios, seeds); !o.passed || o.Verdict != results.Pass {
				t.Errorf("the sound lock does not pass:\n%s", o.printed)
			}
			broken := c.form + "+" + c.mistake
			if c.form == "package-state" { // it wraps the mistake
				broken = c.mistake + "+" + c.form
			}
			if d := run(t, broken, scenarios, seeds).want(t, c.defect); !strings.Contains(d.Proof.Replay, inProcesses) {
				t.Errorf("the replay forgets the processes: %s", d.Proof.Replay)
			}
		})
	}
}

func TestTheEarlierScenariosRunAgainAfterASwitch(t *testing.T) {
	testneeds.OnlyAtNight(t)
	o := run(t, "mutex-in-release+leak", tiny+" testdata/stall.yaml", oneSeed)
	if d := o.want(t, "goroutine-leak"); len(o.Scenarios) != 2 || !strings.Contains(o.cell(t).Explained[0].Replay, inProcesses) {
		t.Errorf("%s:\n%s", d.Proof.Replay, o.printed)
	}
}

func TestBothWaysAgree(t *testing.T) {
	testneeds.OnlyAtNight(t)
	var locks []string
	planted := map[string][]string{} // the defects that may name a lock's mistake
	for _, s := range kit.Styles {
		locks = append(locks, s.Name+"/none")
	}
	for i, m := range kit.Mistakes {
		if styles := slices.DeleteFunc(slices.Clone(kit.Styles), func(s kit.Style) bool { return !m.CanOccurIn(s) }); m.Name != kit.None.Name {
			lock := styles[i%len(styles)].Name + "/" + m.Name
			locks, planted[lock] = append(locks, lock), strings.Fields(m.Defects)
		}
	}
	getsSweep := testneeds.Rotation(t, 4, locks)
	scenarios := testneeds.Size("crash eviction", "") // a mistake needs them all, so a push has a sound lock
	for _, lock := range testneeds.Size(locks[:1], testneeds.Sample(t, len(locks), locks)) {
		t.Run(lock, func(t *testing.T) {
			sweep := "-test.skip=/^sweep$" // a filter also leaves out the guarantee, which takes ten minutes in processes
			if slices.Contains(getsSweep, lock) {
				sweep = "-simrun.sweep=1"
			}
			bubble, processes := run(t, lock, scenarios, inBubble, oneSeed, sweep), run(t, lock, scenarios, inProcesses, oneSeed, sweep)
			if bubble.cell(t); bubble.Verdict != processes.Verdict || !slices.Equal(bubble.failing(), processes.failing()) {
				t.Errorf("%v in the bubble, but %v in processes:\n%s", bubble.failing(), processes.failing(), processes.printed)
			}
			isPlanted := func(defect string) bool { return slices.Contains(planted[lock], defect) }
			switch _, isBroken := planted[lock]; {
			case isBroken && !slices.ContainsFunc(processes.failing(), isPlanted):
				t.Errorf("want one of %v:\n%s", planted[lock], processes.printed)
			case !isBroken && processes.Verdict != results.Pass:
				t.Errorf("the sound lock does not pass:\n%s", processes.printed)
			}
		})
	}
}

func TestAPauseStopsTheTimers(t *testing.T) {
	for lock, want := range map[string]int{"timer": 20, "clock": 0} {
		if o := run(t, lock, "testdata/wakes.yaml"); o.cell(t).Violations["stale-write"].Count != want {
			t.Errorf("%s: want %d stale writes, got %v:\n%s", lock, want, o.cell(t).Violations, o.printed)
		}
	}
}

func TestMistakesThatOnlyTheShimSees(t *testing.T) {
	testneeds.OnlyAtNight(t)
	for _, c := range []struct{ lock, scenario, defect string }{
		{"wall-clock", "skewed-clocks", "trusts-client-clock"},
		{"blocks", tiny, "ignores-context"},
		{"panic", tiny, "panic"},
		{"background-panic", tiny, "panic"},
		{"exit", tiny, "panic"},
	} {
		t.Run(c.lock, func(t *testing.T) { run(t, c.lock, c.scenario, inProcesses, oneSeed).want(t, c.defect) })
	}
}

func TestAFaultOfEnvRedisDoesNotApplyToAnotherClient(t *testing.T) {
	testneeds.OnlyAtNight(t)
	for lock, applies := range map[string]bool{"address": false, "package-client": true} {
		if o := run(t, lock, "early-close", inProcesses, oneSeed); (o.cell(t).Guarantee != results.NotApplicable) != applies {
			t.Errorf("%s:\n%s", lock, o.printed)
		}
	}
}

// The client of that lock does not retry.
func TestAReleaseOnAResetConnectionWasTried(t *testing.T) {
	testneeds.OnlyAtNight(t)
	o := run(t, "init-dials", "connection-reset", inProcesses, oneSeed)
	if o.want(t, "release-not-retried"); !o.passed {
		t.Error(o.printed)
	}
}

// If the process goes on waiting for a closed connection, its step never ends.
func TestAConnectionMayCloseDuringAnotherDial(t *testing.T) {
	testneeds.OnlyAtNight(t)
	if o := run(t, "overlapping-dials", tiny, inProcesses, oneSeed); !o.passed {
		t.Error(o.printed)
	}
}

func TestASoundLockPassesTheTraps(t *testing.T) {
	testneeds.OnlyAtNight(t)
	o := run(t, "linux+one-worker+signals+monotonic", "skewed-clocks", inProcesses, "-simrun.seed=1")
	if !o.passed || len(o.Defects) > 0 {
		t.Error(o.printed)
	}
	if bytes.Contains(o.history(t), []byte(`"misread"`)) {
		t.Error("the lock is said to read the wall clock")
	}
}

func (o outcome) history(t *testing.T) []byte {
	t.Helper()
	history, err := os.ReadFile(filepath.Join(o.dir, o.cell(t).History))
	if err != nil {
		t.Fatal(err)
	}
	return history
}

func TestAReplayGivesTheSameHistory(t *testing.T) {
	testneeds.OnlyAtNight(t)
	const lock = "races+plain-delete"
	first := run(t, lock, late, inProcesses, oneSeed)
	words, _ := shellquote.Split(first.want(t, "unchecked-release").Proof.Replay) // go test -tags=ci -run PATTERN PACKAGE FLAGS
	for i := range testneeds.Seeds(2, 100) {
		again := run(t, lock, late, slices.Concat(words[6:], []string{"-test.run=" + words[4], "PADDING=" + strings.Repeat("x", 999*i)})...)
		if !bytes.Equal(first.history(t), again.history(t)) {
			t.Fatalf("replay %d differs:\n%s", i, again.printed)
		}
	}
}

func TestContractOfAMachine(t *testing.T) {
	for name, c := range contract.Tokens {
		t.Run(name, func(t *testing.T) {
			if name != "host" {
				testneeds.OnlyAtNight(t)
			}
			o := run(t, "machine-token", late, inProcesses, oneSeed, tokenEnv+"="+c.Token)
			if slices.Contains(o.failing(), "shared-token") != c.IsShared || o.cell(t).Probed.HostToken != c.IsOfHost {
				t.Errorf("want %+v:\n%s", c, o.printed)
			}
		})
	}
}

func TestTheBubbleDoesNotBlameATokenOfTheProcess(t *testing.T) {
	for _, c := range []struct {
		lock, token string
		isShared    bool
	}{{"instance-token", "", false}, {"machine-token", "$HOST", false}, {"machine-token", "all", true}} {
		o := run(t, c.lock, late, oneSeed, tokenEnv+"="+c.token)
		if slices.Contains(o.failing(), "shared-token") != c.isShared || strings.Contains(o.printed, inProcesses) == c.isShared {
			t.Errorf("want %+v:\n%s", c, o.printed)
		}
	}
}

func TestWhatIsNotSimulatedHasNoVerdict(t *testing.T) {
	testneeds.OnlyAtNight(t)
	for lock, want := range map[string]string{
		"spin": "never waits", "database": "port 5432", "rule": "simtest.Shared", "two-hosts": "host-b.invalid", "guard-file": `guard"`,
	} {
		t.Run(lock, func(t *testing.T) {
			o := run(t, lock, tiny, inProcesses, oneSeed, tokenEnv+"="+filepath.Join(t.TempDir(), "guard"))
			if o.passed || len(o.failing()) > 0 || !strings.Contains(o.printed, want) {
				t.Errorf("want no verdict, and %q:\n%s", want, o.printed)
			}
		})
	}
}

func TestALoopThatYieldsIsUnknown(t *testing.T) {
	testneeds.OnlyAtNight(t)
	if o := run(t, "yield", tiny, oneSeed); o.Verdict != results.Unknown || o.cell(t).Findings[0].Code != check.Yields {
		t.Error(o.printed)
	}
}

func TestAFailedBuildAdvisesLiveMode(t *testing.T) {
	testneeds.OnlyAtNight(t)
	o := run(t, "address", tiny, byGoTest, "-overlay=testdata/overlay.json")
	advises := strings.Contains(o.printed, "//go:build !wasip1") && strings.Contains(o.printed, "livetest.Test")
	if o.Verdict != results.Unknown || !strings.Contains(o.printed, "syscall.Flock") || !advises {
		t.Error(o.printed)
	}
}

func TestStartUpCodeThatIsInTheWayIsNamed(t *testing.T) {
	testneeds.OnlyAtNight(t)
	const inInit, inMain = "the init of package", "TestMain ends"
	for _, c := range testneeds.Sample(t, 3, []struct{ startUp, want string }{
		{"TestMain exits", inMain}, {"init panics", inInit}, {"TestMain returns", inMain}, {"init exits", inInit}, {"TestMain panics", inMain},
	}) {
		if o := run(t, "address", tiny, inProcesses, startUpEnv+"="+c.startUp); o.passed || !strings.Contains(o.printed, c.want) {
			t.Errorf("%s: want %q:\n%s", c.startUp, c.want, o.printed)
		}
	}
}

func TestAGoroutineOfStartUpCodeGetsANote(t *testing.T) {
	for _, startUp := range []string{"goroutine", ""} {
		o := run(t, "no-ttl", tiny, inBubble, oneSeed, startUpEnv+"="+startUp)
		if strings.Contains(o.printed, "note: main_test.go:") != (startUp != "") {
			t.Errorf("with %q:\n%s", startUp, o.printed)
		}
	}
}

func TestOtherCodeThanTheUsersHasNoVerdict(t *testing.T) {
	testneeds.OnlyAtNight(t)
	o := run(t, "address", tiny, byGoTest, "-tags=ci,split", inProcesses)
	if o.passed || len(o.Scenarios) > 0 || !strings.Contains(o.printed, "share: split_test.go\n") {
		t.Error(o.printed)
	}
}

// Only the children read the variable.
func TestGoTestRepeatsNoStalePass(t *testing.T) {
	testneeds.OnlyAtNight(t)
	for _, lease := range []string{"30s", "0s"} {
		cmd := exec.CommandContext(t.Context(), "go", "test", "-tags=ci", "-vet=off", "-run=^TestSubject$", ".")
		cmd.Env = append(os.Environ(), lockEnv+"=lease-of-variable", scenariosEnv+"=crash", leaseEnv+"="+lease)
		if printed, err := cmd.CombinedOutput(); (err != nil) != (lease == "0s") {
			t.Errorf("with a lease of %s:\n%s", lease, printed)
		}
	}
}
