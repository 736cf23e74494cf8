package terminal

import (
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/wording"
)

// guarantee writes what the lock guarantees, if it has passed its whole test. Details add each limit with its replay.
func (t *printer) guarantee(v wording.Review) {
	const width = 14
	if v.Guarantee == nil {
		return
	}
	for _, line := range v.Guarantee.Lines {
		t.hang(pad(t.strong(text.OneLine(line.Label)), width), text.OneLine(line.Text))
	}
	if !t.o.Details {
		return
	}
	t.gap()
	for _, note := range wording.LimitNotes(*v.Guarantee) {
		if lead := pad(t.dim(text.OneLine(note.Label)), width); note.IsCommand {
			t.command(lead, note.Text)
		} else {
			t.hang(lead, text.OneLine(note.Text))
		}
	}
	t.gap()
}
