package cli

import (
	"io"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history/cause"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/strategy/lockfile"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/scenarios"
)

func TestExplainKnowsEveryRegistry(t *testing.T) {
	// Each call of explain builds the glossary anew, so only one of its names of each kind goes through explain.
	defined := map[string][]string{}
	for _, e := range glossary() {
		defined[e.name] = append(defined[e.name], e.text)
	}
	for kind, names := range map[string][]string{
		"":                scenarios.Names(),
		"Defect ":         cause.Names(cause.Defect),
		"Inherent limit ": cause.Names(cause.Limit),
		"Lock ":           strategyNames(),
		"Preset ":         mapped(lockfile.Presets(), func(p lockfile.Preset) string { return p.Name }),
		"Property ":       mapped(check.Properties, func(p check.Property) string { return p.Name }),
		"Observation ":    mapped(check.Observations, func(o check.Observation) string { return o.Name }),
		"Finding ":        check.FindingClasses(),
		"Fault ":          mapped(chaos.Specs(), func(s *chaos.Spec) string { return s.Name }),
		"Sweep fault ":    mapped(sweep.Faults, func(f sweep.Fault) string { return f.Name }),
		"Sweep workload ": mapped(sweep.Workloads, func(w sweep.Workload) string { return w.Name }),
		"Verdict ":        {"pass", "fail"},
		"Result ":         {"unknown", "holds", "broken", "does-not-apply", "defect", "accepted", "limit"},
	} {
		if kind == "" {
			names = append(testneeds.AllInCI(t, 10, names), "sweep-brisk", "sweep-brisk-b-set2-drop-reply")
		}
		for i, name := range names {
			texts, err := defined[name], error(nil)
			if i == 0 || kind == "" {
				texts, err = explain(&env{err: io.Discard}, name)
			}
			got := "\n" + strings.Join(texts, "\n")
			if title := "\n" + kind + name + ":"; err != nil || !strings.Contains(got, title) {
				t.Errorf("explain %s lacks %q: %v%s", name, title, err, got)
			}
		}
	}
}
