package wording

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/reports/results"
)

func TestStackFrames(t *testing.T) {
	const idle = "goroutine N [running]:\nruntime.gopark(...)\n\t/usr/local/go/src/runtime/proc.go:1 +0x1"
	for name, tc := range map[string]struct {
		stack string
		want  []frame
	}{
		"the lock's calls alone": {reporttest.PanicStack, []frame{
			{"shop/locks.(*lock).shut", "/home/shop/locks/lock.go:86"}, {"main.(*lock).Release", "/home/shop/main.go:78"},
		}},
		"no more than the first": {strings.Repeat("main.f()\n\tmain.go:1\n", stackLines+1), slices.Repeat([]frame{{"main.f", "main.go:1"}}, stackLines)},
		"the first goroutine that shows the lock": {
			idle + "\n\ngoroutine N [select]:\nexample.org/lock.(*L).renew(...)\n\t/l.go:65 +0x…\ncreated by example.org/lock.(*L).Acquire in goroutine N\n\t/l.go:42 +0x…",
			[]frame{{"example.org/lock.(*L).renew", "/l.go:65"}, {"started by example.org/lock.(*L).Acquire", "/l.go:42"}},
		},
		"paths cut short":       {"main.f()\n\tmain.go:1\nsync.(*Mutex).Lock(...)\n\tsync/mutex.go:9", []frame{{"main.f", "main.go:1"}}},
		"none of the lock":      {idle, []frame{{"runtime.gopark", "/usr/local/go/src/runtime/proc.go:1"}}},
		"no stack":              {"", nil},
		"no stack but a report": {"exit status 9\nbye", nil},
	} {
		t.Run(name, func(t *testing.T) {
			if d := cmp.Diff(tc.want, StackFrames(tc.stack)); d != "" {
				t.Errorf("-want +got:\n%s", d)
			}
		})
	}
}

func FuzzStackFrames(f *testing.F) {
	f.Add(reporttest.PanicStack)
	f.Add("created by \n\t")
	f.Add("()\n\t/src/")
	f.Fuzz(func(t *testing.T, stack string) {
		if n := len(StackFrames(stack)); n > stackLines {
			t.Errorf("%d frames", n)
		}
	})
}

// The sentence names findings, such as a panic, as well as violations.
func TestSentenceNamesMisbehaviour(t *testing.T) {
	shop := func(breached int, findings ...results.Finding) results.Strategy {
		s := results.Strategy{Name: "shop", Verdict: results.Fail, Expectation: results.Changed, Runs: 5, Findings: findings, Violations: map[string]results.Breach{}}
		if breached > 0 {
			s.Violations["overlap"] = results.Breach{Count: breached, Runs: 1}
		}
		return s
	}
	for name, tc := range map[string]struct {
		in   results.Strategy
		want string
	}{
		"panic":       {shop(0, results.Finding{Class: "panic", Count: 2}), "panicked in 2 of 5 runs"},
		"breach, too": {shop(3, results.Finding{Class: "blocked", Count: 5}), "violated overlap, and blocked forever in 5 of 5 runs"},
		"two classes": {shop(0, results.Finding{Class: "leak", Count: 1}, results.Finding{Class: "odd", Count: 1}),
			"leaked goroutines in 1 of 5 runs and misbehaved (odd) in 1 of 5 runs"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := Wrongs(tc.in); got != tc.want {
				t.Errorf("got  %s\nwant %s", got, tc.want)
			}
		})
	}
}

// A lock that was not tried everywhere is not said to hold everywhere.
func TestNotRunIsNoPass(t *testing.T) {
	r := reporttest.EndedEarly(t, t.TempDir())
	r.Scenarios[0].Strategies[0].Guarantee, r.Scenarios[0].Strategies[1].Guarantee = results.Holds, results.Holds
	if g, sentence := Headline(r); g != results.Unclear {
		t.Errorf("%s: %q", g, sentence)
	}
	if g, sentence := LockHeadline(r, "watchdog"); g != results.Unclear || !strings.Contains(sentence, "2 of 3") {
		t.Errorf("%s: %q, want unknown in 2 of 3 scenarios", g, sentence)
	}
}
