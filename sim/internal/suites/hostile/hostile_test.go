//go:build ci && linux

package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/cli"
)

// asSimrun makes the test binary the program that it tests, and what that starts.
const asSimrun = "SIMRUN_HOSTILE"

func TestMain(m *testing.M) {
	if os.Getenv(asSimrun) != "" {
		cli.Hurry(2*time.Second, 3*time.Second)
		main()
	}
	os.Exit(m.Run())
}

// scenarios are what simrun finds in its folder.
var scenarios = map[string]string{
	"quiet.yaml": `
name: quiet
summary: Nothing goes wrong.
clients: 3
sections: 3
work: 100ms
lease: 30s
`,
	"sale.yaml": `
name: sale
summary: Two clients sell a stock of 4, and nothing goes wrong.
clients: 2
sections: 2
work: 5ms
lease: 10s
stock: 4
expect:
  never-releases: {overlap: none, lost-update: none, sold-out: every}
`,
}

// mostMemory bounds simrun and all that it starts, together.
const mostMemory = 1 << 30

// prepare makes a command that runs the test binary as simrun, in a folder with the scenarios,
// and the folder by which all that it starts can be told.
func prepare(t *testing.T, args ...string) (cmd *exec.Cmd, tmp string) {
	t.Helper()
	dir, tmp := t.TempDir(), t.TempDir()
	for name, text := range scenarios {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd = exec.Command(exe, append([]string{"-scenario", "quiet.yaml", "-out", "r", "-q"}, args...)...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), asSimrun+"=1", "TMPDIR="+tmp, "GOMEMLIMIT=40MiB")
	return cmd, tmp
}

// simrun runs simrun and returns its results, exit code and output. It must stay small.
func simrun(t *testing.T, args ...string) (r reports.Results, code int, output string) {
	t.Helper()
	cmd, tmp := prepare(t, args...)
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	stop := peak(t, tmp)
	_ = cmd.Run() // its code is returned
	if n := stop(); n > mostMemory {
		t.Errorf("simrun and its children took %d MiB", n>>20)
	}
	waitForAll(t, tmp)
	r, err := reports.Read(filepath.Join(cmd.Dir, "r"))
	if err != nil {
		t.Fatalf("exit code %d, %v:\n%.2000s", cmd.ProcessState.ExitCode(), err, out.String())
	}
	return r, cmd.ProcessState.ExitCode(), out.String()
}

// harm is what simrun is to say of a hostile lock.
type harm struct {
	lock    string
	verdict results.Verdict
	class   string // of the finding or the violation; empty: there is none
	detail  string // part of what the finding says
}

var virtually = []harm{
	{"blocks-making", results.Fail, "blocked", "New did not return"},
	{"breeds", results.Unknown, "unfit", "start a program"},
	{"closes-all", results.Fail, "panic", ""},
	{"closes-client", results.Fail, "orphan", ""},
	{"counts-down", results.Fail, "broken", "fencing token -1"},
	{"eats", results.Unknown, "memory", "MiB of memory"},
	{"exits", results.Fail, "panic", "exit status 0"},
	{"fails-hugely", results.Fail, "broken", "no no no"},
	{"fills-redis", results.Unknown, "memory", "MiB of memory"},
	{"fills-redis-at-once", results.Unknown, "memory", "out of memory"},
	{"forges", results.Fail, "rubbish", "the lock wrote to the descriptor"},
	{"garbles", results.Pass, "", ""},
	{"goexits", results.Fail, "panic", "runtime.Goexit in Acquire"},
	{"guards-elsewhere", results.Pass, "", ""},
	{"ignores-signals", results.Fail, "spin", ""},
	{"kills", results.Unknown, "", ""},
	{"locks-twice", results.Unknown, "stuck-time", "a mutex is held"},
	{"loops-calls", results.Fail, "spin", ""},
	{"loops-script", results.Fail, "spin", ""},
	{"names-hugely", results.Fail, "leak", ""},
	{"needs-functions", results.Unknown, "lacking", `miniredis has no command "FCALL"`},
	{"never-releases", results.Fail, "orphan", ""},
	{"owns-hugely", results.Pass, "", ""},
	{"panics-hugely", results.Fail, "panic", "panic in Acquire: all work"},
	{"panics-hugely-late", results.Fail, "panic", "panic: xxx"},
	{"panics-lease", results.Fail, "panic", "panic in Fence: Fence, too"},
	{"panics-making", results.Fail, "panic", "panic in New: no lock today"},
	{"reads-input", results.Pass, "", ""},
	{"recurses", results.Fail, "panic", "stack exceeds"},
	{"says-without-end", results.Pass, "", ""},
	{"selects-database", results.Pass, "", ""},
	{"sleeps", results.Fail, "blocked", "Acquire of client"},
	{"stops", results.Unknown, "stuck-time", ""},
	{"tries-functions", results.Pass, "", ""},
	{"unlocks-twice", results.Fail, "panic", "unlock of unlocked mutex"},
	{"well-behaved", results.Pass, "", ""},
}

// Whatever a lock does is said of that lock alone: the others' results are there.
func TestHostileLocksInVirtualTime(t *testing.T) {
	// A push has these. Together the others take minutes, because some fill the memory or stall.
	quick := []string{"blocks-making", "exits", "forges", "guards-elsewhere", "panics-lease", "well-behaved"}
	harms := slices.DeleteFunc(slices.Clone(virtually), func(h harm) bool { return !testneeds.AtNight() && !slices.Contains(quick, h.lock) })
	checkHarms(t, sampleSlow(t, harms, "ignores-signals", "loops-script", "stops"), "-seeds", "1", "-procs", "2")
}

// sampleSlow returns the harms with only a sample of the slow locks.
func sampleSlow(t *testing.T, harms []harm, slow ...string) []harm {
	kept := testneeds.Sample(t, len(slow), slow)
	return slices.DeleteFunc(slices.Clone(harms), func(h harm) bool {
		return slices.Contains(slow, h.lock) && !slices.Contains(kept, h.lock)
	})
}

var live = []harm{
	{"breeds", results.Pass, "", ""},
	{"eats", results.Unknown, "memory", "MiB of memory"},
	{"exits", results.Fail, "died", "exit status 0"},
	{"fills-redis", results.Unknown, "memory", "MiB"},
	{"fills-redis-at-once", results.Unknown, "crashed", "out of memory"},
	{"forges", results.Fail, "rubbish", ""},
	{"garbles", results.Unknown, "unwatched", "protocol"},
	{"kills", results.Unknown, "killed", "killed by signal 9"},
	{"loops-calls", results.Fail, "spin", ""},
	{"loops-script", results.Fail, "spin", ""},
	{"needs-functions", results.Unknown, "lacking", "FCALL"},
	{"panics-hugely", results.Fail, "died", ""},
	{"reads-input", results.Pass, "", ""},
	{"selects-database", results.Unknown, "unwatched", "database 0"},
	{"sends-hugely", results.Unknown, "unwatched", "more than is looked at"},
	{"well-behaved", results.Pass, "", ""},
}

func TestHostileLocksLive(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	harms := sampleSlow(t, live, "fills-redis-at-once", "forges", "loops-script", "needs-functions", "panics-hugely", "reads-input", "loops-calls")
	checkHarms(t, harms, "-mode", "live", "-procs", "1", "-scale", "60")
}

// checkHarms runs all locks together. A lock whose run the machine disturbed runs again alone.
func checkHarms(t *testing.T, harms []harm, args ...string) {
	t.Helper()
	together, code, out := runHarms(t, harms, args)
	if code != cli.ExitFail {
		t.Errorf("exit code is %d:\n%.2000s", code, out)
	}
	for i, h := range harms {
		t.Run(h.lock, func(t *testing.T) {
			if h.lock == "guards-elsewhere" && !strings.Contains(out, `guards-elsewhere: its key "lock:item:real"`) {
				t.Errorf("a key that guards nothing hides the real one:\n%s", out)
			}
			got, first := together[i], true
			testneeds.Undisturbed(t, func() string {
				if !first {
					alone, _, _ := runHarms(t, []harm{h}, args)
					got = alone[0]
				}
				first = false
				return disturbance(got)
			})
			h.check(t, got)
		})
	}
}

// runHarms runs the locks, and returns their results in the same order.
func runHarms(t *testing.T, harms []harm, args []string) (got []results.Strategy, code int, output string) {
	t.Helper()
	var names []string
	for _, h := range harms {
		names = append(names, h.lock)
	}
	r, code, output := simrun(t, append(slices.Clone(args), "-strategy", strings.Join(names, ","))...)
	got = r.Scenarios[0].Strategies
	for i, name := range names {
		if got[i].Name != name {
			t.Fatalf("strategy %d is %s, want %s", i, got[i].Name, name)
		}
	}
	return got, code, output
}

// disturbance returns how a busy machine spoilt a lock's run, or "".
func disturbance(s results.Strategy) string {
	if slices.ContainsFunc(s.Findings, func(f results.Finding) bool { return f.Class == check.Standstill }) {
		return "the machine stood still: " + s.UnknownReason
	}
	if s.Name == "loops-script" && s.Verdict == results.Unknown && strings.Contains(s.UnknownReason, "no reply in time") {
		return "the run ended before the script had used its CPU time"
	}
	return ""
}

func (h harm) check(t *testing.T, got results.Strategy) {
	t.Helper()
	if got.Verdict != h.verdict {
		t.Errorf("%s: verdict is %s (%s), want %s", got.Name, got.Verdict, got.UnknownReason, h.verdict)
	}
	said := ""
	for _, f := range got.Findings {
		said += fmt.Sprintf("%s: %s\n", f.Class, f.Detail)
	}
	for property := range got.Violations {
		said += property + ": \n"
	}
	if h.class == "" && said != "" || !strings.Contains("\n"+said, "\n"+h.class) || !strings.Contains(said, h.detail) {
		t.Errorf("want %s: %s, got:\n%.1000s", h.class, h.detail, said)
	}
}

// A key that nobody releases stands until it ends, however well a scenario goes otherwise.
func TestALockThatIsNeverReleasedIsBroken(t *testing.T) {
	r, _, _ := simrun(t, "-strategy", "never-releases", "-seeds", "1", "-scenario", "sale.yaml")
	if got := r.Scenarios[0].Strategies[0]; got.Guarantee != results.Broken {
		t.Errorf("guarantee is %q", got.Guarantee)
	}
}
