package cli

import (
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/cause/defect"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/sarif"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

func TestExplainKnowsEveryRegistry(t *testing.T) {
	entries := glossary()
	limits := map[bool][]string{} // by whether the caller causes them
	for _, name := range cause.Names(cause.Limit) {
		entry, _ := cause.Lookup(name)
		limits[entry.ByCaller] = append(limits[entry.ByCaller], name)
	}
	for kind, names := range map[string][]string{
		"Scenario ":         scenarios.Names(),
		"Defect ":           cause.Names(cause.Defect),
		"Known risk ":       limits[false],
		"Caller's mistake ": limits[true],
		"Lock ":             strategyNames(),
		"Preset ":           mapped(lockspec.Presets(), func(p lockspec.Preset) string { return p.Name }),
		"Property ":         mapped(check.Properties, func(p check.Property) string { return p.Name }),
		"Observation ":      mapped(check.Observations, func(o check.Observation) string { return o.Name }),
		"Finding ":          check.FindingClasses(),
		"Fault ":            mapped(chaos.Specs(), func(s *chaos.Spec) string { return s.Name }),
		"Sweep fault ":      mapped(sweep.Faults, func(f sweep.Fault) string { return f.Name }),
		"Sweep workload ":   mapped(sweep.Workloads, func(w sweep.Workload) string { return w.Name }),
		"Verdict ":          {"pass", "fail"},
		"Result ":           {"unknown", "holds", "broken", "does-not-apply", "defect", "accepted", "limit"},
	} {
		if kind == "Scenario " {
			names = append(testneeds.AllInCI(t, 10, names), "sweep-brisk", "sweep-brisk-b-set2-drop-reply")
		}
		for _, name := range names {
			texts, err := explain(&env{err: io.Discard, flags: &flags{}}, entries, name)
			got := "\n" + strings.Join(texts, "\n")
			if title := "\n" + kind + name + ":"; err != nil || !strings.Contains(got, title) {
				t.Errorf("explain %s lacks %q: %v%s", name, title, err, got)
			}
		}
	}
}

func TestExplainKnowsEveryTermOfTheManual(t *testing.T) {
	page, err := os.ReadFile("../../../docs/glossary.md")
	must(t, err)
	entries, terms := glossary(), 0
	for line := range strings.Lines(string(page)) {
		cells := strings.Split(line, "|")
		if len(cells) < 3 || strings.HasPrefix(line, "| term |") || strings.HasPrefix(line, "| ---") {
			continue
		}
		names := strings.TrimSpace(cells[1])
		for name := range strings.SplitSeq(names, ", ") {
			terms++
			texts, err := explain(&env{err: io.Discard, flags: &flags{}}, entries, name)
			_, meaning, found := strings.Cut(strings.Join(texts, "\n"), "Term "+names+": "+strings.Fields(cells[2])[0])
			if err != nil || !found || strings.Contains(meaning, "](") || strings.Contains(meaning, "`") {
				t.Errorf("explain %s lacks the term in plain text: %v\n%s", name, err, texts)
			}
		}
	}
	if terms == 0 {
		t.Error("the glossary has no table")
	}
}

func TestExplainKnowsWhatReportsAndTheHelpName(t *testing.T) {
	entries := glossary()
	for kind, names := range map[string][]string{
		"scenario set": slices.Collect(maps.Keys(scenarioSets)),
		"command":      verbNames(),
		"result":       mapped(wording.Harms, check.Harm.String),
		"SARIF rule": slices.Concat(slices.Collect(maps.Keys(sarif.CheckRules)), cause.Names(cause.Defect),
			[]string{string(cause.Unexplained), defect.RuleName("no assertion fails"), defect.RuleName("No order is charged twice.")}),
	} {
		for _, name := range names {
			texts, err := explain(&env{err: io.Discard, flags: &flags{}}, entries, name)
			if err != nil || !strings.Contains(strings.ToLower(strings.Join(texts, "\n")), name) {
				t.Errorf("the %s %s has no explanation: %v %q", kind, name, err, texts)
			}
		}
	}
}
