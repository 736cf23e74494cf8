package terminal

import (
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// changes writes what differs from the baseline, the worst first.
func (t *printer) changes(r results.Results) {
	t.line("compared with ", text.OneLine(r.Baseline.Path+": "+r.Baseline.Summary))
	replayed := map[string]bool{} // a lock's results mostly get worse together
	for _, c := range wording.Changes(r) {
		t.hang(gap+pad(t.paint(verdictTones[c.Verdict()], text.OneLine(wording.CheckLabel(c))), labelWidth), wording.CheckText(c))
		if c.Replay != "" && !replayed[c.Strategy] {
			t.command(gap+t.label("")+"replay: ", c.Replay)
			replayed[c.Strategy] = true
		}
	}
	for _, note := range r.Baseline.Notes {
		t.hang(gap, text.OneLine(note))
	}
	t.gap()
}

// newFindings writes the proof and the fix of each failure that the baseline does not excuse.
func (t *printer) newFindings(r results.Results) {
	for _, lock := range wording.OwnLocks(r) {
		v := wording.NewDefects(r, lock)
		t.thresholds(v, r.Verdict)
		t.obstacle(v)
		t.defects(v, false)
	}
	if said := wording.UncheckedThresholds(r.Thresholds); said != "" && r.Verdict == results.Pass {
		t.hang(t.label("note"), text.OneLine(said))
	}
}

// leftOut names the expectations and the baseline's results that the chosen scenarios and locks leave out.
// It also says where a scenario file checks less than it seems to.
func (t *printer) leftOut(r results.Results) {
	for _, caveat := range wording.GateCaveats(r) {
		t.hang(t.label("note"), text.OneLine(caveat))
	}
	for _, what := range r.LeftOut {
		t.hang(t.label("skipped"), t.paint(warn, text.OneLine(what)))
	}
}

// Changes returns what go test prints for a test with a baseline.
func Changes(r results.Results, o Options) string {
	t := printer{o: o}
	t.changes(r)
	t.newFindings(r)
	t.leftOut(r)
	return strings.TrimRight(t.out.String(), "\n")
}
