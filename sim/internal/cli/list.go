package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

// scenarioGroups sorts each scenario into the first group that matches. The last matches all.
var scenarioGroups = []struct {
	title string
	has   func(*scenarios.Scenario) bool
}{
	{"core scenarios (-scenario core compares naive, watchdog and capped in them)", func(s *scenarios.Scenario) bool { return slices.Contains(scenarios.Core(), s.Name) }},
	{"scenarios with several servers", func(s *scenarios.Scenario) bool { return s.Servers > 1 }},
	{"scenarios without faults", func(s *scenarios.Scenario) bool { return len(s.Faults) == 0 }},
	{"scenarios with a wrong clock", hasFault("clock-jump", "clock-rate", "client-clock")},
	{"scenarios with a network fault", hasFault("partition", "toxic", "reset", "reply-lost", "message", "delayed-write")},
	{"scenarios with a fault of a client", hasFault("pause", "hang", "block", "crash", "cancel")},
	{"scenarios with a fault of Redis, and others", func(*scenarios.Scenario) bool { return true }},
}

func hasFault(names ...string) func(*scenarios.Scenario) bool {
	return func(s *scenarios.Scenario) bool {
		return slices.ContainsFunc(s.Faults, func(f chaos.Plan) bool { return slices.Contains(names, f.Spec.Name) })
	}
}

func listScenarios(w io.Writer) {
	left := scenarios.Builtin()
	for _, group := range scenarioGroups {
		fmt.Fprintln(w, group.title)
		for _, s := range left {
			if group.has(s) {
				fmt.Fprintf(w, "  %s\t%s\n", s.Name, s.Summary)
			}
		}
		fmt.Fprintln(w)
		left = slices.DeleteFunc(slices.Clone(left), group.has)
	}
}

// printList prints what can be run.
func printList(e *env) (int, error) {
	if len(e.args) > 0 {
		return 0, usagef("list takes no arguments, but got %q", e.args[0])
	}
	w := tabwriter.NewWriter(e.out, 0, 0, 2, ' ', 0)
	listScenarios(w)
	byDefault, onRequest := "locks\n", ""
	for _, s := range strategy.All() {
		line := fmt.Sprintf("  %s\t%s\n", s.Name, s.Summary)
		if s.OnRequest {
			onRequest += line
		} else {
			byDefault += line
		}
	}
	fmt.Fprint(w, byDefault)
	if onRequest != "" {
		fmt.Fprint(w, "\nmore locks (run them with -strategy NAME or -strategy all)\n", onRequest)
	}
	fmt.Fprint(w, "\npresets (lock specs; new NAME writes one, and -strategy NAME runs it)\n")
	for _, p := range lockspec.Presets() {
		if _, taken := strategy.Lookup(p.Name); taken {
			p.Title += " *"
		}
		fmt.Fprintf(w, "  %s\t%s\n", p.Name, p.Title)
	}
	fmt.Fprintln(w, "  * -strategy NAME runs the lock of this name from the list above instead")
	causes := func(title string, kind cause.Kind) {
		fmt.Fprintf(w, "\n%s (explain NAME describes one)\n%s\n", title, text.Wrap("  "+strings.Join(cause.Names(kind), ", "), columns, 2))
	}
	causes("defects", cause.Defect)
	causes("known risks, and mistakes of a lock's caller", cause.Limit)
	return ExitPass, w.Flush()
}
