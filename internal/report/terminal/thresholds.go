package terminal

import (
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// thresholds writes how the guarantee compares with the lock's thresholds. If it meets all, that takes one line.
// A lock that fails its whole test has only unknown ones, which matters only if nothing fails the test.
func (t *printer) thresholds(v wording.Review, test results.Verdict) {
	isDecided := func(t results.Threshold) bool {
		return t.Status == results.ThresholdMet || t.Status == results.ThresholdMissed
	}
	if v.Guarantee == nil && test != results.Unknown && !slices.ContainsFunc(v.Thresholds, isDecided) {
		return
	}
	notes := wording.ThresholdNotes(v.Thresholds)
	if len(notes) > 0 {
		t.gap()
	}
	for _, note := range notes {
		if lead := pad(t.strong(note.Label), labelWidth); note.IsCommand {
			t.command(lead, note.Text)
		} else {
			t.hang(lead, text.OneLine(note.Text))
		}
	}
	if met := wording.MetThresholds(v.Thresholds); met != "" {
		t.line(text.OneLine(met))
	}
	if t.o.Details && (v.Guarantee != nil || len(notes) > 0) {
		t.gap()
	}
}
