package terminal

import (
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// thresholds writes how the guarantee compares with the lock's thresholds. If it meets all, that takes one line.
// Without a guarantee they are unknown, which matters only if nothing fails the test.
func (t *printer) thresholds(v wording.Review, test results.Verdict) {
	if v.Guarantee == nil && (test != results.Unknown || len(wording.ThresholdNotes(v.Thresholds)) == 0) {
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
	if t.o.Details {
		t.gap()
	}
}
