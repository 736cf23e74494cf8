package terminal

import (
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/wording"
)

// guarantee writes what the lock guarantees, if it has passed its whole test. Details add each limit with its replay.
func (t *printer) guarantee(v wording.Review) {
	const width = 14
	if v.Guarantee == nil {
		return
	}
	t.guaranteeTable(wording.GuaranteeTable(*v.Guarantee))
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

// guaranteeTable wraps the cells of a table that is too wide, because its rows make sense only as a whole.
func (t *printer) guaranteeTable(rows [][]string) {
	const spacing, narrowest = 3, 16
	widthOf := func(col int) int { return widest(rows, func(row []string) string { return text.OneLine(row[col]) }) }
	labels, middle, last := widthOf(0), widthOf(1), widthOf(2)
	if room := max(t.o.Width-labels-2*spacing, 2*narrowest); t.o.Width > 0 && middle+last > room {
		middle = min(middle, max(room/2, room-last))
		last = room - middle
	}
	for i, row := range rows {
		label, code := t.strong(row[0]), plain
		if i == 0 {
			code = strong
		}
		left, right := text.Wrap(text.OneLine(row[1]), middle, 0), text.Wrap(text.OneLine(row[2]), last, 0)
		for ; left != "" || right != ""; label = "" {
			var a, b string
			a, left, _ = strings.Cut(left, "\n")
			b, right, _ = strings.Cut(right, "\n")
			t.line(strings.TrimRight(pad(label, labels+spacing)+pad(t.paint(code, a+" "), middle+spacing)+t.paint(code, b), " "))
		}
	}
	t.gap()
}
