package terminal

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// Margin implements reports.TerminalMargin.
func Margin(w io.Writer, m results.Margin, o Options) error {
	t := printer{o: o}
	t.line(t.strong(m.Scenario), "  ", text.OneLine(m.Summary))
	if moments := wording.MomentsText(m); moments != "" {
		t.line(t.dim(text.OneLine(moments)))
	}
	if numbers := wording.NumbersText(m.Numbers); numbers != "" {
		t.line(t.dim(text.OneLine(numbers) + "."))
	}
	for _, p := range m.Parameters {
		t.line(t.dim(fmt.Sprintf("%s from %s to %s", wording.ParameterText(p), wording.ValueText(p, p.From), wording.ValueText(p, p.To))))
	}
	t.line()
	if len(m.Parameters) == 2 {
		t.marginMatrix(m)
	} else {
		t.marginTable(m)
	}
	if m.Interrupted {
		t.line(t.paint(warn, "interrupted"), ": these results are correct but less exact; use fewer -seeds for a shorter run")
	}
	if o.Dir != "" {
		t.line("picture  ", filepath.Join(o.Dir, store.MarginPicture))
		t.line("results  ", filepath.Join(o.Dir, store.MarginFile))
	}
	return t.flush(w)
}

// marginTable has a row for each lock.
func (t *printer) marginTable(m results.Margin) {
	p := m.Parameters[0]
	rows := [][]string{t.row(dim, "lock", "safe", "first failure seen", "property", "at worst", "runs")}
	var notes, replays []string
	anySafe, anyRollback := false, false
	for _, l := range m.Locks {
		if len(l.Boundaries) == 0 {
			rows = append(rows, []string{text.OneLine(l.Name), "?", t.paint(warn, "?"), "", "", "0"})
			continue
		}
		b, runs := l.Boundaries[0], 0
		for _, point := range l.Points {
			runs += point.Runs
		}
		code := boundaryTone(b)
		if b.Breaks == nil && (b.Holds == nil || *b.Holds < p.To) {
			code = warn
		}
		worst := ""
		if property := wording.WorstHarm(l); property != "" {
			worst = t.harm(check.HarmOf(property))
		}
		rows = append(rows, []string{text.OneLine(l.Name), wording.SafeText(p, b), t.paint(code, wording.BoundaryText(p, b)), b.Harm, worst, text.Number(runs)})
		if b.Safe != nil {
			anySafe = true
			notes = append(notes, fmt.Sprintf("%s: no failure in %s at %s", l.Name, text.Count(b.SafeRuns, "run"), wording.ValueText(p, *b.Safe)))
		} else if b.Unknown != "" && !m.Interrupted {
			notes = append(notes, l.Name+": no value was confirmed as safe: "+b.Unknown)
		} else if b.Holds != nil && b.Breaks != nil && !m.Interrupted {
			notes = append(notes, l.Name+": no value was confirmed as safe; widen the range with -from and -to")
		}
		if rollback := wording.RollbackText(p, l); rollback != "" {
			anyRollback = true
			notes = append(notes, l.Name+": "+rollback)
		}
		if left := wording.LeftKeyText(p, l); left != "" {
			notes = append(notes, l.Name+": "+left)
		}
		if b.Dip != nil {
			notes = append(notes, l.Name+": "+wording.DipText(p, *b.Dip))
		}
		if b.Replay != "" {
			replays = append(replays, fmt.Sprintf("%s at %s  → %s", l.Name, wording.ValueText(p, *b.Breaks), b.Replay))
		}
	}
	if anyRollback {
		notes = append(notes, "a rollback is a failure only if the scenario expects {aborted: none} of the lock")
	}
	if anySafe {
		notes = append(notes, wording.SafeCaveat(m))
	}
	t.table(table{rows: rows, fixed: 5, right: true})
	t.bullets(append(notes, replays...))
}

// marginMatrix has a column for each value of the second parameter.
func (t *printer) marginMatrix(m results.Margin) {
	first, second := m.Parameters[0], m.Parameters[1]
	t.line(fmt.Sprintf("the %s of the first failure seen, for each %s", first.Name, second.Name))
	var values []float64
	for _, l := range m.Locks {
		for _, b := range l.Boundaries {
			values = append(values, *b.Second)
		}
	}
	values = slices.Compact(slices.Sorted(slices.Values(values)))
	heads := wording.Map(values, func(v float64) string { return wording.ValueText(second, v) })
	rows := [][]string{t.row(dim, append([]string{second.Name}, heads...)...)}
	var dips []string
	for _, l := range m.Locks {
		row := t.row(plain, l.Name)
		for col, v := range values {
			i := slices.IndexFunc(l.Boundaries, func(b results.Boundary) bool { return *b.Second == v })
			if i < 0 {
				row = append(row, t.paint(warn, "?"))
				continue
			}
			b := l.Boundaries[i]
			row = append(row, t.paint(boundaryTone(b), wording.BoundaryText(first, b)))
			if b.Dip != nil {
				dips = append(dips, fmt.Sprintf("%s, %s %s: %s", l.Name, second.Name, heads[col], wording.DipText(first, *b.Dip)))
			}
		}
		rows = append(rows, row)
	}
	t.table(table{rows: rows, fixed: 1})
	t.bullets(append(dips, "rare failures begin earlier; vary one parameter to get a safe value"))
}

func boundaryTone(b results.Boundary) tone {
	if b.Breaks == nil {
		return good
	}
	return harm
}

func (t *printer) bullets(notes []string) {
	for _, note := range notes {
		t.line("· ", text.OneLine(note))
	}
	t.gap()
}
