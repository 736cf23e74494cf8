//go:build ci

package model

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

func TestPrintedFixesRemoveTheShownDamage(t *testing.T) {
	for _, name := range compared {
		for _, lock := range lockinfo.Ladder() {
			followFix(t, name, runner.Changes{}, lock, 1)
		}
	}
}

func TestPrintedFixesHoldAtAnyNumbers(t *testing.T) {
	testneeds.OnlyAtNight(t)
	for _, seed := range testneeds.Seeds(3, 120) {
		for _, lock := range []string{"naive", "token", "watchdog", "capped", "guarded"} {
			followFix(t, compared[int(seed)%len(compared)], drawChanges(seed), lock, seed)
		}
	}
}

// A lease that outlasts the fault leaves the cap as the only reason for a rollback.
func TestWorkThatAFaultDelaysBeyondTheCapGetsAFix(t *testing.T) {
	for name, c := range map[string]runner.Changes{
		"gc-pause":    {Lease: 51 * time.Second, Renew: 10 * time.Second},
		"hung-holder": {Set: []runner.Setting{{Name: "hang.for", Value: "50s"}}},
	} {
		if before := followFix(t, name, c, "capped", 1); before.Aborted == 0 || !strings.HasPrefix(wording.BriefRemedyText(before), "-cap ") {
			t.Errorf("%s: %d sections rolled back, with the fix %q", name, before.Aborted, wording.BriefRemedyText(before))
		}
	}
}

// No flag sets a margin, so this test gives the lock the option that the advice prints.
func TestAdvisedMarginLetsSlowWorkStop(t *testing.T) {
	printed := regexp.MustCompile(`WithDrift\(0, (\d+)\*time\.(Second|Millisecond)\)(?: with a lease of (\d+) s)?`)
	for _, stop := range []string{"500ms", "5s", "25s"} {
		c := runner.Changes{Set: []runner.Setting{{Name: "rollback", Value: stop}}, Renew: 10 * time.Second}
		fix := wording.BriefRemedyText(judge(t, changed(t, builtIn(t, "partition"), c), "guarded", 1))
		m := printed.FindStringSubmatch(fix)
		if m == nil {
			t.Fatalf("work that takes %s to stop gets the fix %q", stop, fix)
		}
		margin, _ := time.ParseDuration(m[1] + map[string]string{"Second": "s", "Millisecond": "ms"}[m[2]])
		c.Lease, _ = time.ParseDuration(m[3] + "s") // 0 keeps it
		fixed := strategy.Strategy{Name: "fixed", New: func(e strategy.Env) (lock.Locker, error) {
			return lock.NewGuarded(e.Redis, e.Key, lock.WithLease(e.Lease), lock.WithRenewEvery(e.Renew), lock.WithDrift(0, margin))
		}}
		if after := judgeLock(t, changed(t, builtIn(t, "partition"), c), fixed, 1); after.Violates(results.Overlap) || after.Price.Finished == 0 {
			t.Errorf("%q leaves the violations %v, and %d finished sections", fix, after.Violations, after.Price.Finished)
		}
	}
}

var (
	printedCause = regexp.MustCompile(`^([a-z][a-z-]+)(?::| is a known risk:) `)
	printedLock  = regexp.MustCompile(`([a-z]+)(?: avoids this|, or keep this lock)`)
	printedFlags = regexp.MustCompile(`(?:-(?:lease|renew|cap) [0-9][0-9.a-z]* )+`)
)

// followFix runs each remedy in the fix that a lock gets, with the fault at each of its worst moments.
func followFix(t *testing.T, scenario string, c runner.Changes, lock string, seed uint64) (before results.Strategy) {
	t.Helper()
	in := changed(t, builtIn(t, scenario), c)
	before = judge(t, in, lock, seed)
	fix := wording.BriefRemedyText(before)
	fail := func(format string, args ...any) {
		t.Helper()
		t.Errorf("%s%s -strategy %s -seed %d: %q: %s", scenario, in.Flags, lock, seed, fix, fmt.Sprintf(format, args...))
	}
	var named string
	if m := printedCause.FindStringSubmatch(fix); m != nil {
		named = m[1]
		isNamed := func(why check.Attribution) bool { return why.Name == named }
		if shown := before.FirstViolation; shown == nil || !slices.ContainsFunc(shown.Violation.Causes, isNamed) {
			fail("the shown violation does not have this cause")
		}
	}
	try := func(c runner.Changes, lock string, wrong func(after results.Strategy) string) {
		t.Helper()
		for _, moved := range atWorstMoments(t, scenario, c) {
			if damage := wrong(judge(t, moved, lock, seed)); damage != "" {
				fail("%s with%s -strategy %s", damage, moved.Flags, lock)
				return
			}
		}
	}
	if m := printedLock.FindStringSubmatch(fix); m != nil {
		harms := []check.Harm{check.WrongData, check.TwoInside, check.LockedOut}
		try(c, m[1], func(after results.Strategy) string {
			if harmAmong(before, harms...) == "" { // the run showed a lesser flaw, so the advice is only about its cause
				return propertyCausedBy(after, named)
			}
			delete(after.Violations, "orphan") // with any lock, a release that is cut off leaves the key
			return harmAmong(after, harms...)
		})
	}
	if strings.Contains(fix, "fencing token protects the data") {
		try(c, "fenced", func(after results.Strategy) string { return harmAmong(after, check.WrongData) })
	}
	for _, advice := range before.Tuning {
		flags := printedFlags.FindString(advice.Text)
		switch {
		case flags == "", advice.Against == results.AgainstLockOut:
			// TestAdvisedNumbersHelp runs the advice against a lock-out. Further advice is only about the work.
			c.NoFaults = true
		case !strings.Contains(fix, flags):
			fail("it lacks the advice %q", advice.Text)
		default:
			try(withFlags(t, c, flags), lock, func(after results.Strategy) string {
				return damageAfter(advice, after)
			})
		}
	}
	return before
}

func harmAmong(s results.Strategy, harms ...check.Harm) string {
	for _, property := range wording.Violated(s) {
		if slices.Contains(harms, s.Violations[property].Harm(property)) {
			return property
		}
	}
	return ""
}

// propertyCausedBy returns a violated property that has this cause, or "".
func propertyCausedBy(s results.Strategy, name string) string {
	for _, x := range s.Explained {
		if slices.ContainsFunc(x.Causes, func(why results.Cause) bool { return why.Name == name }) {
			return x.Property
		}
	}
	return ""
}

// damageAfter names what remains after numbers were applied, unless the advice announces it.
func damageAfter(advice results.Tuning, after results.Strategy) string {
	switch {
	case after.Aborted > 0 || after.Sections == 0:
		return "unfinished work"
	case strings.Contains(advice.Text, "lock-out"):
		return harmAmong(after, check.WrongData, check.TwoInside)
	case advice.Against == results.AgainstUnfinishedWork: // it promises nothing about what a fault does to any lock
		return cmp.Or(harmAmong(after, check.WrongData, check.TwoInside), lockOutByDefect(after))
	}
	return harmAmong(after, check.WrongData, check.TwoInside, check.LockedOut)
}

// lockOutByDefect names a lock-out whose causes are not all limits, or returns "".
func lockOutByDefect(s results.Strategy) string {
	isAvoidable := func(why results.Cause) bool { return why.Kind != string(cause.Limit) }
	for _, x := range s.Explained {
		if x.Harm() == check.LockedOut && slices.ContainsFunc(x.Causes, isAvoidable) {
			return x.Property
		}
	}
	return ""
}

// withFlags adds the flags to a command line, where they replace earlier ones.
func withFlags(t *testing.T, c runner.Changes, flags string) runner.Changes {
	t.Helper()
	for pair := range slices.Chunk(strings.Fields(flags), 2) {
		var err error
		switch pair[0] {
		case "-lease":
			c.Lease, err = time.ParseDuration(pair[1])
		case "-renew":
			c.Renew, err = time.ParseDuration(pair[1])
		case "-cap":
			c.Cap, err = strconv.Atoi(pair[1])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return c
}

// atWorstMoments returns the changed scenario, and copies whose fault comes at entry, just before
// the first renewal and just before the work ends.
func atWorstMoments(t *testing.T, scenario string, c runner.Changes) []runner.Input {
	t.Helper()
	in := changed(t, builtIn(t, scenario), c)
	all, sc := []runner.Input{in}, in.Scenario
	if len(sc.Faults) == 0 {
		return all
	}
	const just = 20 * time.Millisecond
	c.Work.Min, c.Work.Max = sc.Work.Max, sc.Work.Max
	for _, after := range []time.Duration{time.Millisecond, min(sc.Renew, c.Work.Max) - just, c.Work.Max - just} {
		moved := c
		moved.Set = append(slices.Clone(c.Set), runner.Setting{Name: sc.Faults[0].Spec.Name + ".after", Value: after.String()})
		all = append(all, changed(t, builtIn(t, scenario), moved))
	}
	return all
}
