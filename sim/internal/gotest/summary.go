package gotest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// conclude counts the results, and fails the test if scenarios were skipped for this cause.
func (s *session) conclude(cause error) {
	s.t.Helper()
	if s.obstacle != "" {
		s.t.Error(text.Lines(s.obstacle + "\n" + s.wayIn()))
		return
	}
	if len(s.judged) < len(s.done) {
		advice := "choose other scenarios with -run"
		if errors.Is(cause, errNoTime) {
			advice = "raise -timeout, or lower -simrun.seeds"
		}
		s.t.Errorf("%v after %d of %s; %s", cause, len(s.judged), text.Count(len(s.done), "scenario"), advice)
	}
	if slices.ContainsFunc(s.judged, func(sc results.Scenario) bool { return slices.ContainsFunc(sc.Strategies[0].Findings, varies) }) {
		announce(s.t, "runs of one seed differ, so a replay may differ too; "+results.Repeatable)
	}
	all := results.Results{Scenarios: slices.Clone(s.judged)}
	if s.swept != nil {
		all.Add(*s.swept)
	}
	if len(all.Scenarios) == 0 {
		return
	}
	if wording.TallyOf(all, s.strategy.Name).Guarantee() == results.NotApplicable {
		s.t.Errorf("unknown: %s (%s)", results.NoneApplies, all.Scenarios[0].Strategies[0].NotApplicable)
	}
	announce(s.t, s.summary(wording.ReviewOf(all, s.strategy.Name)))
	if advice := wording.LongLeaseText(all, s.strategy.Name); advice != "" {
		announce(s.t, advice)
	}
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

// summary lists the defects, and says what the lock does guarantee.
func (s *session) summary(v wording.Review) string {
	lines := []string{v.Headline()}
	add := func(label, said string) {
		if said != "" {
			lines = append(lines, label+said)
		}
	}
	proved, listed := v.Serious(), v.Minor()
	firstMinor := len(proved)
	if testing.Verbose() || len(s.judged) == 1 {
		proved, listed = append(proved, listed...), nil
	}
	for i, d := range proved {
		if i == firstMinor {
			add("", "Minor defects:")
		}
		add("", wording.DefectTitle(d))
		for _, line := range v.DefectLines(s.withSolidProof(d)) {
			add("    ", line)
		}
		add("    or:     ", s.declaration(d.Name))
	}
	if len(listed) > 0 {
		add("", wording.MinorHeading)
	}
	for _, d := range listed {
		add("", wording.DefectLine(d))
	}
	for _, alike := range wording.GroupBy(v.Unknown, func(i wording.Item) string { return i.Cell.UnknownReason }) {
		add("unknown: ", alike[0].Cell.UnknownReason+" ("+wording.Some(wording.ScenariosOf(alike))+")")
	}
	add("", s.wayIn())
	const most = 20 // a longer list is of no use: nearly every scenario fails
	if entries := v.ToAccept(); len(entries) > most && !testing.Verbose() {
		add("", "Fix the first defect, and test again. With -v, the test prints the line that accepts all this.")
	} else if len(entries) > 0 {
		add("To accept these: ", fmt.Sprintf("Accept: %#v", slices.Concat(s.strategy.Accept, entries)))
	}
	add("Accepted: ", v.AcceptedText())
	if s.live != nil { // an accepted defect need not show in each live test
		for _, note := range s.live.Notes() {
			add("Note: ", note)
		}
	} else if options.seed == 0 && !filtersSubtests(s.t) {
		add("Note: ", v.GoneText())
	}
	if v.Sweep != nil {
		add("Sweep (each fault at each Redis message): ", wording.SweepText(*v.Sweep))
	}
	add("Guaranteed in these runs: ", v.Guarantee())
	for _, limit := range v.RuleLimits() {
		add("Your rule breaks ", limit)
	}
	add("Seen: ", seen(s.traits))
	return strings.Join(lines, "\n")
}

// WriteFunc writes a result folder. The caller chooses it, because PNG pictures need libraries
// that package simtest must not import.
type WriteFunc func(dir string, r results.Results) ([]string, error)

// report writes the results of all subtests, and the pages drawn from them.
func (s *session) report(write WriteFunc, began time.Time) {
	s.t.Helper()
	parts := s.done
	if s.swept != nil {
		parts = append(parts, *s.swept)
	}
	r := parts[0]
	for _, part := range parts[1:] {
		r.Add(part)
	}
	r.WallSeconds = time.Since(began).Seconds()
	r.Defects = verdict.DefectsWithCode(r)
	r.RequireTested()
	r.Made = &results.Made{Simrun: proc.Version(), Command: commandLine(startArgs), Date: began.UTC().Format(time.RFC3339)}
	if err := os.MkdirAll(s.dir, 0o777); err != nil {
		s.t.Fatal(err)
	}
	if _, err := write(s.dir, r); err != nil {
		s.t.Fatal(err)
	}
	s.t.Logf("report: %s", filepath.Join(s.dir, store.ReportFile))
}
