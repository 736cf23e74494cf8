package terminal

import (
	"path/filepath"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// choice writes the chosen lock, the leases of each lock, and how to use the answer.
func (t *printer) choice(r results.Results) {
	c, mark := *r.Choice, map[results.Verdict]results.Guarantee{results.Pass: results.Holds, results.Fail: results.Broken, results.Unknown: results.Unclear}
	t.headline(mark[r.Verdict], wording.ChoiceHeadline(c))
	for _, reason := range wording.ChoiceReasons(c) {
		t.hang(gap, text.OneLine(reason))
	}
	t.gap()
	t.hang("", wording.ChoiceRequirements(c))
	t.gap()
	if costs := wording.ChoiceCosts(c); len(costs) > 0 {
		t.line(t.strong(wording.CostsTitle))
		labels := widest(costs, func(line results.GuaranteeLine) string { return line.Label })
		for _, line := range costs {
			t.hang(pad(t.strong(line.Label), labels)+gap, line.Text)
		}
		t.gap()
	}
	t.line(t.strong(wording.LeasesTitle))
	names := widest(c.Locks, func(l results.LockLeases) string { return text.OneLine(l.Name) })
	leases := widest(c.Locks, wording.LeasesText)
	for _, l := range c.Locks {
		code, notes := harm, wording.LeaseMisses(c, l)
		if l.Fits() {
			code = good
		}
		if setup := wording.LeasesSetup(l); setup != "" && (l.Fits() || l.TooShort != nil) {
			notes = append([]string{setup}, notes...)
		}
		lead := pad(t.strong(l.Name), names) + gap + pad(t.paint(code, wording.LeasesText(l)), leases) + gap
		for _, note := range notes {
			t.hang(lead, text.OneLine(note))
			lead = pad("", text.Width(lead))
		}
	}
	t.hang("", t.dim(wording.ChoiceMethod(c)))
	t.gap()
	if l := c.Proposed(); l != nil && l.Constructor != "" {
		t.command(t.label("go"), l.Constructor)
	}
	if c.Chosen != nil && t.o.Dir != "" {
		t.command(t.label("gate"), wording.GateCommand(r, filepath.ToSlash(t.o.Dir)))
		t.hang(t.label(""), wording.GateNote(c))
	}
}
