package scenarios

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/required"
)

// Explain describes a scenario for people: what happens, where it happened in
// reality, its numbers, and what is expected of each lock. Its lines end in \n.
func Explain(s *Scenario) string {
	return wrap(s.Name+": "+s.Summary, "") + "\n\n" + ExplainDetails(s)
}

// ExplainDetails is [Explain] without the first paragraph, which has the name and the summary.
func ExplainDetails(s *Scenario) string {
	faults, facts := "", ""
	for i, p := range s.Faults {
		number := fmt.Sprintf("  %d. ", i+1)
		faults += number + wrap(text.Capital(p.Text)+".", strings.Repeat(" ", len(number)))[len(number):] + "\n"
	}
	for _, name := range s.Happens {
		if f, known := required.Lookup(name); known {
			facts += "  " + text.Capital(f.Text) + ".\n"
		}
	}
	const legend = "\n  every: in each run, some: in at least one, none: in no run\n"
	return unless(s.Story == "", "What happens\n"+wrap(s.Story, "  ")+"\n\n") +
		unless(s.Source == "", "Source\n"+wrap(s.Source, "  ")+"\n\n") +
		"Faults\n" + cmp.Or(faults, "  none\n") +
		unless(facts == "", "\nAt least one run must show these events\n"+facts) +
		"\nParameters\n" + parameterTable(s) +
		unless(len(s.Expect) == 0, "\nExpected\n"+expectTable(s)+legend)
}

func parameterTable(s *Scenario) string {
	d := text.Duration
	rows := [][2]string{
		{"clients", fmt.Sprintf("%d, %s each", s.Clients, text.Count(s.Sections, "section"))},
		{"client", strings.ReplaceAll(s.Client.String(), ", ", ",\n\t")},
		{"replica", unless(s.ReplicaLag == 0, "readable, "+d(s.ReplicaLag)+" behind")},
		{"servers", unless(s.Servers <= 1, fmt.Sprintf("%d, independent of each other", s.Servers))},
		{"redis", unless(s.Redis == "", dialect.Named(s.Redis).String())},
		{"lease", fmt.Sprintf("%s, renewed every %s, at most %d times if capped", d(s.Lease), d(s.Renew), s.Cap)},
		{"margin", unless(s.Margin == 0, d(s.Margin)+" to stop, if the lock has its own deadline")},
		{"work", s.Work.String() + " in the critical section, then one write"},
		{"think", s.Think.String() + " between sections"},
		{"wait", d(s.Wait) + " at most for the lock, then retries"},
		{"rollback", s.Rollback.String() + " to stop after a lease was lost"},
		{"network", s.Network.String() + " per message, each direction"},
		{"write-timeout", d(s.WriteTimeout)},
		{"stock", fmt.Sprint(s.Stock)},
	}
	for _, name := range slices.Sorted(maps.Keys(s.Bounds)) {
		rows = append(rows, [2]string{"bound of " + name, d(s.Bounds[name])})
	}
	rows = slices.DeleteFunc(rows, func(row [2]string) bool { return row[1] == "" })
	return table(append(rows, [2]string{"evidence", fmt.Sprintf("at least %d sections per run are required", s.MinSections)}))
}

// expectTable has a row for each strategy and a column for each expected property. Strategies
// such as published/queue would make the table too wide, so each gets a line below it.
func expectTable(s *Scenario) string {
	short := slices.DeleteFunc(s.Strategies(), inFamily)
	columns := slices.DeleteFunc(Properties(), func(property string) bool {
		return !slices.ContainsFunc(short, func(name string) bool { return s.Expect[name][property] != "" })
	})
	rows, below := [][2]string{{"strategy", strings.Join(columns, "\t")}}, ""
	for _, name := range s.Strategies() {
		if inFamily(name) {
			below += wrap(name+": "+s.expected(name, " "), "  ") + "\n"
			continue
		}
		var cells []string
		for _, property := range columns {
			cells = append(cells, string(s.Expect[name][property]))
		}
		rows = append(rows, [2]string{name, strings.Join(cells, "\t")})
	}
	return unless(len(short) == 0, table(rows)) + below
}

// table aligns rows of a label and tab-separated cells, without trailing spaces.
func table(rows [][2]string) (out string) {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		fmt.Fprintf(w, "  %s\t%s\n", row[0], row[1])
	}
	w.Flush() // a strings.Builder does not fail
	for line := range strings.Lines(b.String()) {
		out += strings.TrimRight(line, " \n") + "\n"
	}
	return out
}
