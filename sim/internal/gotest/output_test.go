//go:build ci

package gotest

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/reports/results"
)

// The golden files in testdata/output have the sentences. The table has what must survive a rewording.
func TestWhatATestSaysOfItsLock(t *testing.T) {
	t.Setenv("GODEBUG", "randseednop=1") // as in a module without a godebug line
	for _, tt := range []struct {
		subject string
		flags   string
		want    []string // in this order
		never   string
		passes  bool
		varies  bool // the output differs from run to run, so it has no golden file
	}{
		{subject: "two locks of one name", flags: "-test.count=2 -test.v", varies: true, want: []string{
			"--- FAIL: TestSubject ", "--- PASS: TestSubject/calm ", "--- FAIL: TestSubject/calm#01 ", "--- PASS: TestSubject/a/b_(c)/calm ",
			"--- FAIL: TestSubject ", "--- PASS: TestSubject/calm ", "--- FAIL: TestSubject/calm#01 ", "--- PASS: TestSubject/a/b_(c)/calm ",
		}},
		{subject: "panics", want: []string{"--- FAIL: TestSubject/calm ", "gotest_test.go:", "panic: ", "the lock is broken"}},
		{subject: "fails at the second start", want: []string{"--- FAIL: TestSubject ", "no port is free"}},
		{subject: "is explored", varies: true, want: []string{"non-atomic-acquire: ", "clients: 2\n", "1 run"}},
		{subject: "is explored too late"},
		{subject: "runs out of time", flags: "-simrun.out=" + t.TempDir(), varies: true, want: []string{errNoTime.Error(), "1 of 3"}},
		{subject: "passes", passes: true, want: []string{"paused-holder"}},
		{subject: "draws from math/rand", flags: "-simrun.seeds=20", passes: true, never: results.Repeatable},
		{subject: "fails and cannot be repeated", flags: "-simrun.seed=1", varies: true, want: []string{
			results.Repeatable, "no-renewal: ", `Accept: []string{"no-renewal", "loss-not-reported"}`,
		}},
		{subject: "cannot be judged", want: []string{"--- FAIL: TestSubject/few "}},
		{subject: "cannot be repeated", flags: "-simrun.seeds=20 -test.v", passes: true, varies: true, want: []string{"20 runs", results.Repeatable}},
		{subject: "takes the name of another", want: []string{`"naive"`}},
		{subject: "meets no scenario", want: []string{results.NoneApplies}, never: "passes"},
		{subject: "has a long lease", flags: "-simrun.seeds=1", want: []string{"Env.Lease"}},
		{subject: "fails in a scenario that started early", flags: "-test.failfast", want: []string{
			"--- FAIL: TestSubject/check-then-delete ", "unchecked-release: ", "-run '^TestSubject$/^check-then-delete$'",
		}},
		{subject: "is broken", flags: "-test.v", varies: true, want: []string{"stopped after the first", "-simrun.seeds=2 -simrun.all"}, never: "/gc-pause"},
		{subject: "is broken", flags: "-test.v -simrun.all -simrun.seeds=1 -simrun.sweep=0", varies: true, want: []string{"/gc-pause"}, never: "stopped after"},
		{subject: "is broken", flags: "-test.v -simrun.seeds=1 -simrun.sweep=0 -simrun.out=" + t.TempDir(), varies: true, want: []string{"/gc-pause"}},
		{subject: "is swept", want: []string{"--- FAIL: TestSubject/sweep ", "lock/naive.go:", "acquire-not-idempotent: "}},
		{subject: "replays a run of the sweep", flags: "-test.run=^TestSubject$/^sweep-tiny-a-set1-drop-reply$ -simrun.seed=1", want: []string{
			"--- FAIL: TestSubject/sweep-tiny-a-set1-drop-reply ", "-run '^TestSubject$/^sweep-tiny-a-set1-drop-reply$'",
		}},
		{subject: "livelocks", want: []string{"3 of 4", "livelock: "}},
		{subject: "accepts", passes: true, want: []string{"no-renewal", "loss-not-reported", "no-expiry"}},
		{subject: "misses a threshold", flags: "-simrun.seeds=1 -simrun.sweep=0", varies: true, want: []string{"threshold pause 5 s", "limit-pause", "8 s"}},
		{subject: "misses a threshold", flags: "-test.run=^TestSubject$/^crash$", passes: true, varies: true, want: []string{"no threshold"}},
		{subject: "accepts too much", want: []string{`"unknown:SCENARIO"`}},
		{subject: "misspells", want: []string{`"expiry"`}},
	} {
		t.Run(tt.subject, func(t *testing.T) {
			args := []string{"-test.run=^TestSubject$", "-subject=" + tt.subject, "-simrun.seeds=2"}
			out, err := exec.Command(os.Args[0], append(args, strings.Fields(tt.flags)...)...).CombinedOutput()
			if passes := err == nil; passes != tt.passes {
				t.Errorf("the test passes: %v, want %v", passes, tt.passes)
			}
			rest := string(out)
			for _, want := range tt.want {
				_, after, found := strings.Cut(rest, want)
				if !found {
					t.Fatalf("no %q, in this order, in\n%s", want, out)
				}
				rest = after
			}
			if tt.never != "" && strings.Contains(string(out), tt.never) {
				t.Errorf("the output has %q:\n%s", tt.never, out)
			}
			if !tt.varies {
				name := strings.NewReplacer(" ", "-", "/", "-").Replace(tt.subject)
				reporttest.Golden(t, "output/"+name+".txt", []byte(reporttest.Mask(string(out))))
			}
		})
	}
}
