package gotest

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/terminal"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/gotest/testflags"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// corpusFolder keeps the scenarios of a search, if the user has created it.
const corpusFolder = "testdata/explore"

// Explore searches for scenarios in which the lock fails, and fails the test for each defect.
func Explore(t *testing.T, s strategy.Strategy, d time.Duration) {
	t.Helper()
	search(t, s, explore.Search{For: d})
}

// search is [Explore] for a length of time or a number of runs.
func search(t *testing.T, s strategy.Strategy, o explore.Search) {
	t.Helper()
	at, child := enter(t, &s)
	if child {
		return
	}
	if s.New == nil || o.For <= 0 && o.Runs == 0 {
		t.Fatal("simrun: Explore needs a strategy with New, and a duration above 0s")
	}
	if _, err := prepare(s, nil); err != nil {
		t.Fatal("simrun:", err)
	}
	warnIgnored(t, s, nil, "simrun.seeds", "simrun.sweep", "simrun.out", "simrun.baseline")
	o.Seed = max(testflags.Seed, 1)
	if f, err := os.Stat(corpusFolder); err == nil && f.IsDir() {
		o.Dir = filepath.FromSlash(corpusFolder)
	}
	ctx, stop := beforeTimeout(t)
	defer stop()
	at = at.asWanted(ctx, t, &s)
	at.search(ctx, t, s, o)
}

// search starts over in processes if no run in the bubble can judge the lock.
func (c call) search(ctx context.Context, t *testing.T, s strategy.Strategy, o explore.Search) {
	t.Helper()
	o.Strategy, o.Pool = s.Info(), c.poolOptions()
	asked := o.For
	if end, ok := ctx.Deadline(); ok && time.Until(end) < asked {
		o.For = max(time.Until(end)/2, 1) // judging needs the other half
	}
	r, err := explore.Run(ctx, o)
	c.fatalIf(t, err)
	verdict, why := r.Verdict()
	if verdict == results.Unknown && r.Unknown > 0 && !r.Interrupted && !r.Refused && mayFallBack(s) {
		announceFallback(t, "cannot be judged in one process")
		s.Processes, o.For = true, asked
		c = c.asWanted(ctx, t, &s)
		c.search(ctx, t, s, o)
		return
	}
	if verdict == results.Fail {
		proofs, err := o.Prove(ctx, r.Failing(), func(f explore.Found) string {
			return strings.Join(append([]string{replayFound(f, o.Dir)}, c.choice()...), " ")
		})
		said := terminal.Findings(proofs, terminal.Options{Width: terminal.DefaultWidth - logIndent, Details: testing.Verbose()})
		t.Error(text.Lines(strings.TrimSpace("the lock fails: " + why + "\n\n" + said + unsaved(r.Failing(), o.Dir))))
		c.fatalIf(t, err)
	}
	if o.For < asked || r.Interrupted && verdict == results.Unknown {
		t.Errorf("%v after searching for %v of %v; raise -timeout", errNoTime, o.For.Round(time.Second), asked)
	}
	if verdict == results.Unknown {
		t.Error("unknown, which does not pass: " + why)
	}
	reason := ""
	if len(r.UnknownReasons) > 0 {
		reason = fmt.Sprintf(" (%d: %s)", r.UnknownReasons[0].Runs, r.UnknownReasons[0].Reason)
	}
	announce(t, fmt.Sprintf("%s explored, %d of them unknown%s; violations: %s", text.Count(r.Runs, "run"), r.Unknown, reason, cmp.Or(explore.Tally(r.Found), "none")))
}

// replayFound says how to repeat a finding. Its scenario is a file in dir, unless that is "".
func replayFound(f explore.Found, dir string) string {
	scenario := "the scenario of " + f.Name() + " below"
	if dir != "" {
		scenario = filepath.Join(dir, f.Scenario)
	}
	return fmt.Sprintf("pass %s to Test, and run it with -simrun.seed=%d", scenario, f.Seed)
}

// unsaved lists the scenarios of findings, unless they are files in dir.
func unsaved(found []explore.Found, dir string) (all string) {
	if dir != "" {
		return ""
	}
	for _, f := range found {
		all += "The scenario of " + f.Name() + ", to save as a file:\n" + f.Scenario + "\n"
	}
	return all
}
