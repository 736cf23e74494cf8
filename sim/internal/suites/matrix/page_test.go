package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"text/template"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// page is the text of docs/detection.md.
func page(t *testing.T, cells []*cell) string {
	t.Helper()
	var out strings.Builder
	err := template.Must(template.ParseFiles("testdata/page.md.tmpl")).Execute(&out, map[string]any{
		"Styles": styleRows(), "Mistakes": len(kit.Mistakes) - 1, "Seeds": gotest.FewSeeds, "SoundSeeds": gotest.ManySeeds,
		"Rows": matrixRows(cells), "Wrong": slices.DeleteFunc(slices.Clone(cells), (*cell).right), "Summary": summary(cells),
	})
	if err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func row(fields ...string) string { return "| " + strings.Join(fields, " | ") + " |" }

func styleRows() (rows []string) {
	for i, s := range kit.Styles {
		var also []string
		if s.Lease > 0 {
			also = append(also, "chooses a lease of "+text.Duration(s.Lease))
		}
		if s.Fenced {
			also = append(also, "gives fencing tokens")
		}
		if s.Reentrant {
			also = append(also, "is reentrant")
		}
		rows = append(rows, row(fmt.Sprint(i+1), "`"+s.Name+"`", string(s.Commands), string(s.Renewal), string(s.Waiter), strings.Join(also, ", ")))
	}
	return rows
}

func matrixRows(cells []*cell) []string {
	head := []string{"mistake", "fitting properties"}
	for i := range kit.Styles {
		head = append(head, fmt.Sprint(i+1))
	}
	rows := []string{row(head...), row(slices.Repeat([]string{"---"}, len(head))...)}
	marks := map[string]string{}
	for _, c := range cells {
		marks[c.name()] = mark(c)
	}
	for _, m := range kit.Mistakes {
		fields := []string{"`" + m.Name + "`: " + m.Summary, strings.ReplaceAll(m.Fits, " ", ", ")}
		for _, s := range kit.Styles {
			fields = append(fields, marks[s.Name+"/"+m.Name])
		}
		rows = append(rows, row(fields...))
	}
	return rows
}

func mark(c *cell) string {
	switch {
	case c.right():
		return "✓"
	case c.outcome == unknown:
		return "?"
	case c.outcome == failed && !c.sound():
		return "~"
	}
	return "✗"
}
