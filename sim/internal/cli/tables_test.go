package cli_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/examples"
	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/libraries"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
)

// The generated tables of the docs match the registries.
func TestTables(t *testing.T) {
	for _, table := range []struct{ path, name, rows string }{
		{"docs/reports.md", "properties", propertyRows()},
		{"docs/reports.md", "likes", likeRows()},
		{"docs/defects.md", "defects", defectRows()},
		{"docs/defects.md", "limits", limitRows()},
		{"docs/found.md", "libraries", libraryTables()},
		{"docs/faults.md", "faults", faultRows()},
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

func libraryTables() (out string) {
	for _, l := range libraries.All() {
		out += fmt.Sprintf("\n### %s %s\n\nIts right use is [%s](../%s).\n\n", l.Name, strings.Join(l.Tested, ", "), filepath.Base(l.Example[0]), l.Example[0])
		out += "| defect | flaw | what helps | scenario |\n| --- | --- | --- | --- |\n"
		for _, f := range l.Flaws {
			var scope []string
			for _, part := range [][2]string{{"in ", f.File}, {"from ", f.Since}, {"before ", f.Before}} {
				if part[1] != "" {
					scope = append(scope, part[0]+part[1])
				}
			}
			if len(scope) > 0 {
				f.Flaw = strings.Join(scope, ", ") + ": " + f.Flaw
			}
			out += fmt.Sprintf("| `%s` | %s | %s | `%s` |\n", f.Defect, f.Flaw, cmp.Or(f.Helps, "the lease ends the wait"), f.Scenario)
		}
	}
	return out + "\n"
}

// The program embeds each file that a fix refers to. It has copies of those in another module.
func TestTablesOfExamples(t *testing.T) {
	for _, files := range libraries.Examples() {
		for _, file := range files {
			original, err := os.ReadFile(filepath.Join("../../..", file))
			switch {
			case err != nil:
				t.Error(err)
			case examples.Source(file) == string(original):
			case *reporttest.Update && strings.HasPrefix(file, "examples/peers/"):
				if err := os.WriteFile("../../../examples/copies/"+filepath.Base(file)+".txt", original, 0o644); err != nil {
					t.Error(err)
				}
			default:
				t.Errorf("package examples lacks %s, or its copy is stale; run make generate ARGS=tables", file)
			}
		}
	}
}

func limitRows() string {
	out := "| known risk | harm |\n| --- | --- |\n"
	for _, name := range cause.Names(cause.Limit) {
		entry, _ := cause.Lookup(name)
		out += fmt.Sprintf("| `%s` | %s |\n", name, entry.Harm)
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

func defectRows() string {
	out := "| defect | mistake |\n| --- | --- |\n"
	for _, name := range cause.Names(cause.Defect) {
		entry, _ := cause.Lookup(name)
		out += fmt.Sprintf("| `%s` | %s |\n", name, entry.Mistake)
	}
	return out
}

// The docs tell users to run these scenarios, and a push runs only those of some libraries.
func TestEachFlawOfALibraryNamesAScenarioThatExists(t *testing.T) {
	for _, l := range libraries.All() {
		for _, f := range l.Flaws {
			if _, err := scenarios.Load(f.Scenario); err != nil {
				t.Errorf("%s, %s: %v", l.Name, f.Defect, err)
			}
		}
	}
}
