package cli_test

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/dev/known"
	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/history/cause"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/report/quote"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/cli"
)

// The generated tables of the docs match the registries.
func TestTables(t *testing.T) {
	for _, table := range []struct{ path, name, rows string }{
		{"docs/guarantees.md", "locks", lockRows()},
		{"docs/guarantees.md", "scenarios", scenarioRows()},
		{"docs/reports.md", "properties", propertyRows()},
		{"docs/verdict.md", "limits", limitRows()},
		{"docs/verdict.md", "likes", likeRows()},
		{"docs/defects.md", "forms", defectForms()},
		{"docs/faults.md", "faults", faultRows()},
		{"docs/commands.md", "commands", cli.CommandReference()},
	} {
		t.Run(table.name, func(t *testing.T) {
			path := filepath.Join("../../..", table.path)
			page, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			begin, end := "<!-- table of "+table.name+" -->\n", "<!-- end of the table -->\n"
			before, rest, found := strings.Cut(string(page), begin)
			rows, after, closed := strings.Cut(rest, end)
			switch {
			case !found || !closed:
				t.Fatalf("%s has no %q, or no %q after it", table.path, begin, end)
			case rows == table.rows:
			case *reporttest.Update:
				if err := os.WriteFile(path, []byte(before+begin+table.rows+end+after), 0o644); err != nil {
					t.Fatal(err)
				}
			default:
				t.Fatalf("the table of %s in %s is out of date: go test ./sim/internal/cli -run TestTables -update", table.name, table.path)
			}
		})
	}
}

func scenarioRows() string {
	ladder := lockinfo.Ladder()
	out := "| scenario | what happens | " + strings.Join(ladder, " | ") + " |\n|" + strings.Repeat(" --- |", 2+len(ladder)) + "\n"
	for _, s := range scenarios.Builtin() {
		out += fmt.Sprintf("| `%s` | %s |", s.Name, s.Summary)
		for _, name := range ladder {
			if harm, property := worst(s.Name, name); harm == check.OK {
				out += " – |"
			} else {
				out += fmt.Sprintf(" **%s**<br>%s |", harm, property)
			}
		}
		out += "\n"
	}
	return out
}

// lockRows counts the scenarios in which each reference lock does each harm.
func lockRows() string {
	technique := map[string]string{
		"naive": "SET NX PX, plain DEL", "token": "deletes only its own key", "watchdog": "renews its lease",
		"capped": "limits its renewals", "guarded": "times the lease itself", "fenced": "gives fencing tokens",
	}
	out := "| lock | technique |"
	for _, harm := range check.Harms {
		if harm == check.OK {
			harm = "no violation" // includes the scenarios that do not apply
		}
		out += fmt.Sprintf(" %s |", harm)
	}
	out += "\n| --- | --- |" + strings.Repeat(" ---: |", len(check.Harms)) + "\n"
	for _, name := range lockinfo.Ladder() {
		count := map[check.Harm]int{}
		for _, s := range scenarios.Builtin() {
			violated, _ := known.Violations(s.Name, name)
			seen := map[check.Harm]bool{check.OK: len(violated) == 0}
			for property := range violated {
				seen[check.HarmOf(property)] = true
			}
			for harm, found := range seen {
				if found {
					count[harm]++
				}
			}
		}
		out += fmt.Sprintf("| `%s` | %s |", name, technique[name])
		for _, harm := range check.Harms {
			out += fmt.Sprintf(" %d |", count[harm])
		}
		out += "\n"
	}
	return out
}

// worst returns the worst harm that a reference lock does in a built-in scenario, and the
// property that proves it.
func worst(scenario, name string) (check.Harm, string) {
	violated, _ := known.Violations(scenario, name)
	if len(violated) == 0 {
		return check.OK, ""
	}
	property := slices.MinFunc(slices.Collect(maps.Keys(violated)), func(a, b string) int {
		return cmp.Or(check.HarmOf(a).Compare(check.HarmOf(b)), check.Compare(a, b))
	})
	return check.HarmOf(property), property
}

func propertyRows() string {
	out := "| property | result | violated when |\n| --- | --- | --- |\n"
	for _, p := range check.Properties {
		out += fmt.Sprintf("| `%s` | %s | %s |\n", p.Name, check.HarmOf(p.Name), p.Broken)
	}
	return out
}

func faultRows() string {
	out := "| fault | does | own parameters | lasts |\n| --- | --- | --- | --- |\n"
	for _, s := range chaos.Specs() {
		var params []string
		for _, p := range s.Params {
			text := "`" + p.Name + "`"
			if len(p.OneOf) > 0 {
				text += ": " + strings.Join(p.OneOf, ", ")
			}
			params = append(params, text)
		}
		lasts := ""
		if s.Lasts {
			lasts = "yes"
		}
		out += fmt.Sprintf("| `%s` | %s | %s | %s |\n", s.Name, s.Doc, strings.Join(params, "; "), lasts)
	}
	return out
}

func limitRows() string {
	out := "| limit | harm | applies if | what helps |\n| --- | --- | --- | --- |\n"
	for _, name := range cause.Names(cause.Limit) {
		entry, _ := cause.Lookup(name)
		out += fmt.Sprintf("| `%s` | %s | %s | %s |\n", name, entry.Harm, entry.Evidence, entry.Repair)
	}
	return out
}

// likeRows lists what each reference lock accepts beyond the next stronger one.
func likeRows() string {
	out := "| like | accepts the rows above, and |\n| --- | --- |\n"
	var above []string
	for _, name := range slices.Backward(lockinfo.Ladder()) {
		all, entry := lockinfo.DefectsLike(name), "–"
		if more := slices.DeleteFunc(slices.Clone(all), func(d string) bool { return slices.Contains(above, d) }); len(more) > 0 {
			entry = "`" + strings.Join(more, "`, `") + "`"
		}
		out, above = out+fmt.Sprintf("| `%s` | %s |\n", name, entry), all
	}
	return out
}

func defectForms() (out string) {
	for _, name := range cause.Names(cause.Defect) {
		e, _ := cause.Lookup(name)
		out += fmt.Sprintf("\n## %s\n\n%s. %s.\n\n- **Evidence:** %s.\n- **Fix:** %s.\n", name, text.Capital(e.Mistake), text.Capital(e.Harm), e.Evidence, e.Repair)
		if e.SpecRepair != "" {
			out += "- **In a lock spec:** " + e.SpecRepair + ".\n"
		}
		forms := quote.Of(name)
		out += fmt.Sprintf("\nWrong:\n\n```go\n%s\n```\n\nRight:\n\n```go\n%s\n```\n", forms.Wrong, forms.Right)
	}
	return out
}
