package terminal

import (
	"cmp"
	"io"
	"regexp"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// Options has the fields of reports.TerminalOptions, which documents them.
type Options struct {
	Width           int
	Colour, Details bool
	Dir             string
	Steps, Exit     bool
}

// DefaultWidth is the width of output that goes to a file or a pipe.
const DefaultWidth = 100

// tone is the ANSI code of a colour or a weight.
type tone string

const (
	plain   tone = ""
	strong  tone = "1"
	dim     tone = "2"
	harm    tone = "31"
	warn    tone = "33"
	good    tone = "38;5;30"
	crimson tone = "38;5;161"
	orange  tone = "38;5;166"
	amber   tone = "38;5;172"
	sand    tone = "38;5;137"
)

// harmTones are the terminal's nearest colours to those of the page and the pictures.
var harmTones = map[check.Harm]tone{
	check.WrongData: crimson, check.TwoInside: orange, check.LockedOut: amber, check.OtherFlaw: sand,
	check.OK: good, wording.Unknown: strong, wording.NotApplicable: dim,
}

var verdictTones = map[results.Verdict]tone{results.Fail: harm, results.Unknown: warn}

// printer collects the lines of a report.
type printer struct {
	o   Options
	out strings.Builder

	single bool // it prints single runs, whose scenarios forbid nothing
}

const (
	gap        = "  " // between columns
	labelWidth = 8    // of the footer's labels
	listWidth  = 80   // at which a list of names wraps if there is no other limit
)

// line writes a line, and wraps it if it is too wide.
func (t *printer) line(parts ...string) {
	t.out.WriteString(text.Wrap(strings.Join(parts, ""), t.o.Width, 4) + "\n")
}

// hang writes a text after a lead, and aligns wrapped lines with the text. Code in backquotes stays on
// one line, because people copy it.
func (t *printer) hang(lead, what string) {
	const glue = "\x00" // no text has it, because text.OneLine removes control characters
	what = quotedCode.ReplaceAllStringFunc(what, func(code string) string { return strings.ReplaceAll(code, " ", glue) })
	t.out.WriteString(strings.ReplaceAll(text.Wrap(lead+what, t.o.Width, text.Width(lead)), glue, " ") + "\n")
}

var quotedCode = regexp.MustCompile("`[^`]+`")

// command writes a text that people copy or search for, so it stays on one line.
func (t *printer) command(lead, command string) {
	t.out.WriteString(lead + text.OneLine(command) + "\n")
}

// list writes names after a lead.
func (t *printer) list(lead string, names []string) {
	line := lead + text.OneLine(text.Some(names))
	t.out.WriteString(text.Wrap(line, cmp.Or(t.o.Width, listWidth), text.Width(lead)) + "\n")
}

// gap ends a paragraph, unless none has begun.
func (t *printer) gap() {
	if out := t.out.String(); out != "" && !strings.HasSuffix(out, "\n\n") {
		t.line()
	}
}

func (t *printer) dim(s string) string { return t.paint(dim, s) }

func (t *printer) strong(s string) string { return t.paint(strong, text.OneLine(s)) }

func (t *printer) label(s string) string { return pad(t.dim(s), labelWidth) }

func pad(s string, width int) string { return s + strings.Repeat(" ", max(width-text.Width(s), 0)) }

// harm returns the word for a harm in its colour.
func (t *printer) harm(h check.Harm) string { return t.paint(harmTones[h], h.String()) }

// verdict writes the first line. Curves have no verdict on a lock, and a choice has its own line.
func (t *printer) verdict(r results.Results) {
	if r.Curves != nil || r.Choice != nil {
		return
	}
	mark, sentence := wording.VerdictLine(r)
	if s := verdict.SweepAlone(r); s != nil && r.Baseline == nil {
		sentence = s.Strategy + ": " + wording.SweepBound(*s)
	}
	t.headline(mark, sentence)
}

func (t *printer) headline(g results.Guarantee, sentence string) {
	tones := map[results.Guarantee]tone{results.Holds: good, results.Broken: harm, results.Unclear: warn}
	t.line(strings.TrimPrefix(t.paint(tones[g], wording.LeadSign(g))+" ", " "), t.strong(sentence))
}

func (t *printer) paint(code tone, s string) string {
	if code == plain || !t.o.Colour || s == "" {
		return s
	}
	return "\x1b[" + string(code) + "m" + s + "\x1b[0m"
}

func (t *printer) flush(w io.Writer) error {
	_, err := io.WriteString(w, t.out.String())
	return err
}

// row paints the entries of a table, and makes each safe for a terminal.
func (t *printer) row(code tone, texts ...string) []string {
	return wording.Map(texts, func(s string) string { return t.paint(code, text.OneLine(s)) })
}

// table is a grid of texts. If it is too wide, it is split into blocks of columns, and
// every block repeats the fixed columns.
type table struct {
	rows  [][]string     // of equal length
	spans map[int]string // by row: a line that replaces it, and may be wider than its first column
	fixed int
	right bool // align the other columns to the right
	left  int  // but not the columns before this one
	split int  // if the table is too wide, a block begins at this column
}

// table writes each block of a table as a paragraph.
func (t *printer) table(grid table) {
	fixed, lines := make([]string, len(grid.rows)), make([]string, len(grid.rows))
	endBlock := func() {
		for i, line := range lines {
			if line = cmp.Or(grid.spans[i], strings.TrimRight(line, " ")); line != "" {
				t.line(line)
			}
		}
		t.line()
		copy(lines, fixed)
	}
	widths, whole := make([]int, len(grid.rows[0])), -len(gap)
	for col := range widths {
		widths[col] = widest(grid.rows, func(row []string) string { return row[col] })
		whole += widths[col] + len(gap)
	}
	tooWide := t.o.Width > 0 && whole > t.o.Width
	for col, width := range widths {
		full := col == grid.split || text.Width(lines[0])+width > t.o.Width
		if col == grid.fixed {
			copy(fixed, lines)
		} else if col > grid.fixed && tooWide && full {
			endBlock()
		}
		for i, row := range grid.rows {
			if grid.right && col >= max(grid.fixed, grid.left) {
				lines[i] += pad("", width-text.Width(row[col])) + row[col] + gap
			} else {
				lines[i] += pad(row[col], width) + gap
			}
		}
	}
	endBlock()
}

// widest returns the width of a column that shows one text for each item.
func widest[T any](items []T, entry func(T) string) (width int) {
	for _, item := range items {
		width = max(width, text.Width(entry(item)))
	}
	return width
}
