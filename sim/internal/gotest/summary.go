package gotest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/base/secret"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/terminal"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/gotest/testflags"
)

// conclude explains the verdict. cause says why scenarios were skipped, if any were.
func (s *session) conclude(all results.Results, cause error) {
	s.t.Helper()
	if s.blocked != nil {
		said, cell := s.blocked.ObstacleText(), s.blocked.Obstacle().Cell
		if slices.ContainsFunc(cell.Findings, func(f results.Finding) bool { return f.Class == "panic" }) {
			said += findings(cell) // with the stack
		}
		s.t.Error(text.Lines(said + "\n" + s.wayIn()))
		return
	}
	if len(s.judged) < s.shown {
		advice := "choose other scenarios with -run"
		if errors.Is(cause, errNoTime) {
			advice = s.progress.timeoutAdvice() + ", or lower -simrun.seeds"
		}
		s.t.Errorf("%v after %d of %s; %s", cause, len(s.judged), text.Count(s.shown, "scenario"), advice)
	}
	if slices.ContainsFunc(s.judged, func(sc results.Scenario) bool { return slices.ContainsFunc(sc.Strategies[0].Findings, varies) }) {
		announce(s.t, "runs of one seed differ, so a replay may differ too; "+results.Repeatable)
	}
	// The message above stands for all skipped scenarios.
	all.Scenarios = slices.DeleteFunc(slices.Clone(all.Scenarios), func(sc results.Scenario) bool {
		isIncomplete := slices.ContainsFunc(all.NotRun, func(n results.NotRun) bool { return n.Scenario == sc.Name })
		return isIncomplete && !wording.HasScenario(results.Results{Scenarios: s.judged}, sc.Name)
	})
	if all.NotRun = nil; len(all.Scenarios) == 0 {
		return
	}
	if all.Verdict == results.Unknown && wording.TallyOf(all, s.strategy.Name).Guarantee() == results.NotApplicable {
		s.t.Logf("unknown: %s (%s)", results.NoneApplies, all.Scenarios[0].Strategies[0].NotApplicable)
	}
	announce(s.t, s.summary(all))
}

func varies(f results.Finding) bool { return f.Class == check.NotDeterministic }

// announce prints a message even if the test passes without -v. In the package's folder, go test
// shows the standard output of such a test, but not its log.
func announce(t *testing.T, message string) {
	t.Helper()
	if message = text.Lines(message); t.Failed() || testing.Verbose() {
		t.Log(message)
		return
	}
	fmt.Printf("%s: %s\n", t.Name(), message)
}

// logIndent is how far go test indents the further lines of a message.
const logIndent = 8

// summary is the review that the command line prints too, with what only the test knows.
func (s *session) summary(r results.Results) string {
	if s.live != nil {
		r.Mode = "live"
	}
	o := terminal.Options{Width: terminal.DefaultWidth - logIndent, Details: testing.Verbose()}
	if r.Baseline != nil {
		return terminal.Changes(r, o)
	}
	v := wording.ReviewOf(r, s.strategy.Name)
	v.InGoTest, v.Partial = true, r.Stopped != nil || s.live != nil || testflags.Seed > 0 || filtersSubtests(s.t)
	v.Open = wording.Map(v.Open, s.withSolidProof)
	if s.live != nil {
		v.Probed, v.Remarks = s.live.Traits(), s.live.Notes()
	}
	v.Remarks = slices.Concat(v.Remarks, r.LeftOut, wording.GateCaveats(r))
	return strings.TrimSpace(terminal.Review(v, o) + "\n" + s.wayIn())
}

// report writes the results of all subtests, and the pages drawn from them.
func (s *session) report(r results.Results, began time.Time) {
	s.t.Helper()
	r.WallSeconds, r.Warnings = time.Since(began).Seconds(), s.at.warnings.All()
	r.Made.Command, r.Made.Date = commandLine(secret.MaskArguments(startArgs)), began.UTC().Format(time.RFC3339)
	r.Made.Test, r.Made.TestLine = s.at.fullName(), stack.Here(nil).OwnLine()
	_, r.Made.Folder = stack.Repository()
	dir := s.test.Options.Dir
	if err := os.MkdirAll(dir, 0o777); err != nil {
		s.t.Fatal(err)
	}
	// Without PNG pictures, whose libraries are slow to compile.
	if _, err := report.Write(context.Background(), dir, r, report.Options{}); err != nil {
		s.t.Fatal(err)
	}
	s.t.Logf("report: %s", filepath.Join(dir, store.ReportFile))
}
