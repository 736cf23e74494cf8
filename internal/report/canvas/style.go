package canvas

import (
	"fmt"
	"math"
	"regexp"
	"strings"
)

// Font is Liberation Sans or Liberation Mono. Arial and Helvetica have the same
// widths as the first, so an SVG keeps its layout on other systems.
type Font struct {
	Size       float64
	Bold, Mono bool
}

// Style says how a text looks.
type Style struct {
	Font
	Fill  Paint
	Align float64 // the share of the text that lies left of its X: 0, 0.5 or 1
	Turn  float64 // degrees, clockwise about its position
}

// Sans returns a regular, left-aligned style.
func Sans(size float64, fill Paint) Style { return Style{Font: Font{Size: size}, Fill: fill} }

// Bold returns a bold, left-aligned style.
func Bold(size float64, fill Paint) Style {
	return Style{Font: Font{Size: size, Bold: true}, Fill: fill}
}

// Mono returns a left-aligned style for commands.
func Mono(size float64, fill Paint) Style {
	return Style{Font: Font{Size: size, Mono: true}, Fill: fill}
}

// Centered returns s with the middle of the text at its position.
func (s Style) Centered() Style {
	s.Align = 0.5
	return s
}

// Right returns s with the end of the text at its position.
func (s Style) Right() Style {
	s.Align = 1
	return s
}

// LineHeight is the distance between the lines of a paragraph.
func (f Font) LineHeight() float64 { return math.Round(1.3 * f.Size) }

// Widths of the ASCII characters from the space on, in thousandths of the font size.
// The tables keep font files out of lock tests. Package raster tests them against the fonts.
var (
	regularWidths = [...]uint16{
		278, 278, 355, 556, 556, 889, 667, 191, 333, 333, 389, 584, 278, 333, 278, 278, 556, 556, 556, 556, 556, 556, 556, 556,
		556, 556, 278, 278, 584, 584, 584, 556, 1015, 667, 667, 722, 722, 667, 611, 778, 722, 278, 500, 667, 556, 833, 722, 778,
		667, 778, 722, 667, 611, 722, 667, 944, 667, 667, 611, 278, 278, 278, 469, 556, 333, 556, 556, 500, 556, 556, 278, 556,
		556, 222, 222, 500, 222, 833, 556, 556, 556, 556, 333, 500, 278, 556, 500, 722, 500, 500, 500, 334, 260, 334, 584,
	}
	boldWidths = [...]uint16{
		278, 333, 474, 556, 556, 889, 722, 238, 333, 333, 389, 584, 278, 333, 278, 278, 556, 556, 556, 556, 556, 556, 556, 556,
		556, 556, 333, 333, 584, 584, 584, 611, 975, 722, 722, 722, 722, 667, 611, 778, 722, 278, 556, 722, 611, 833, 722, 778,
		667, 778, 722, 667, 611, 722, 667, 944, 667, 667, 611, 333, 278, 333, 584, 556, 333, 556, 611, 556, 611, 556, 333, 611,
		611, 278, 278, 556, 278, 889, 611, 611, 611, 611, 389, 556, 333, 611, 556, 778, 556, 556, 500, 389, 280, 389, 584,
	}
)

func (f Font) advance(r rune) float64 {
	switch {
	case r < ' ' || r > '~':
		return f.Size // few characters are wider
	case f.Mono:
		return 0.6 * f.Size
	case f.Bold:
		return float64(boldWidths[r-' ']) * f.Size / 1000
	default:
		return float64(regularWidths[r-' ']) * f.Size / 1000
	}
}

// Width measures a line. It overestimates characters outside ASCII.
func (f Font) Width(line string) (w float64) {
	for _, r := range line {
		w += f.advance(r)
	}
	return w
}

// prefix returns the longest start of a line that fits a width, and at least one character.
func (f Font) prefix(line string, width float64) string {
	for i, r := range line {
		if width -= f.advance(r); width < -0.01 && i > 0 {
			return line[:i]
		}
	}
	return line
}

// Fit shortens a line to a width.
func (f Font) Fit(line string, width float64) string {
	if f.prefix(line, width) == line {
		return line
	}
	return f.prefix(line, width-f.Width("…")) + "…"
}

// maxLines bounds the height of a picture whose texts come from a user's file.
const maxLines = 40

var numberAndUnit = regexp.MustCompile(`^\d (ms|s|min|h)\b`)

// Wrap breaks text into lines of a width: at spaces, or within a word that is too long. A time keeps its unit.
func (f Font) Wrap(words string, width float64) (lines []string) {
	for rest := strings.Join(strings.Fields(words), " "); rest != ""; {
		if len(lines) == maxLines-1 {
			return append(lines, f.Fit(rest, width))
		}
		line := f.prefix(rest, width)
		if line != rest {
			i := strings.LastIndexByte(rest[:len(line)+1], ' ')
			if i > 0 && numberAndUnit.MatchString(rest[i-1:]) {
				i = max(strings.LastIndexByte(rest[:i], ' '), 0)
			}
			if i > 0 {
				line = rest[:i]
			}
		}
		lines, rest = append(lines, line), strings.TrimPrefix(rest[len(line):], " ")
	}
	return lines
}

// Paint is a colour of the pictures and the pages. Files use the light value. A page
// follows the reader's colour scheme.
type Paint struct {
	Name        string // of its CSS variable
	Light, Dark RGB
}

// RGB is a colour, as 0xRRGGBB.
type RGB uint32

// String returns the colour as CSS writes it.
func (c RGB) String() string { return fmt.Sprintf("#%06x", uint32(c)) }

// The palette. A page finds the paint of a shape by its light value, so these must differ.
var (
	Paper = Paint{"card", 0xffffff, 0x1a2024}
	Ink   = Paint{"ink", 0x1b2226, 0xe4e9eb}
	Quiet = Paint{"quiet", 0x566269, 0x9daab1}
	Rule  = Paint{"line", 0xd5dbde, 0x39444a}
	Soft  = Paint{"soft", 0xeef1f2, 0x232b30}
	White = Paint{"white", 0xfffffe, 0xffffff} // text on dark fills
	Black = Paint{"black", 0x10171a, 0x10171a} // text on bright fills

	// What clients, Redis and faults do.
	Held      = Paint{"held", 0x0f766e, 0x178077}
	Lost      = Paint{"lost", 0xc2410c, 0xc9460f}
	LostHatch = Paint{"lost-hatch", 0x8f2e06, 0x8f2e06}
	Rollback  = Paint{"back", 0x946200, 0x9c6900}
	Owner     = Paint{"own", 0x4f5e67, 0x66757e}
	Fault     = Paint{"fault", 0x5f509e, 0xb4a8e6}
	FaultSoft = Paint{"fault-soft", 0xe6e2f4, 0x322e4a}
	Harm      = Paint{"harm", 0xb03410, 0xff9468} // text
	HarmSoft  = Paint{"harm-soft", 0xfdebe2, 0x3a231c}

	// Results.
	WrongData = Paint{"wrong-data", 0x9c2340, 0xb82c4e}
	TwoInside = Paint{"two-inside", 0xee8a5c, 0xd97c50}
	LockedOut = Paint{"locked-out", 0xf0bd6c, 0xc9a05a}
	OtherFlaw = Paint{"other-flaw", 0xf2e6b1, 0x4d4420}
	OK        = Paint{"ok", 0xd3ece8, 0x183230}
)

// Series has the paints of lines that share a chart. Readers with colour blindness can distinguish them.
var Series = []Paint{
	{"series-1", 0xf0a8a0, 0x9c5048}, {"series-2", 0x3b9ad9, 0x4aa3dd}, {"series-3", 0xf2b01e, 0xf2b01e}, {"series-4", 0x22303a, 0xf2f5f6},
	{"series-5", 0x009e73, 0x1fbf90}, {"series-6", 0x9a4f9f, 0xcc86d1}, {"series-7", 0xd55e00, 0xf07a1f}, {"series-8", 0x7d8b93, 0x8c9aa2},
}

// Palette lists all paints.
var Palette = append([]Paint{
	Paper, Ink, Quiet, Rule, Soft, White, Black, Held, Lost, LostHatch, Rollback, Owner, Fault, FaultSoft, Harm, HarmSoft,
	WrongData, TwoInside, LockedOut, OtherFlaw, OK,
}, Series...)

// CSS defines a variable for each paint, and recolours the pictures of a page in dark mode.
func CSS() string {
	var light, dark, shapes strings.Builder
	for _, p := range Palette {
		fmt.Fprintf(&light, "--%s:%s;", p.Name, p.Light)
		fmt.Fprintf(&dark, "--%s:%s;", p.Name, p.Dark)
		fmt.Fprintf(&shapes, `[fill="%[1]s"]{fill:%[2]s}[stroke="%[1]s"]{stroke:%[2]s}`, p.Light, p.Dark)
	}
	return fmt.Sprintf(":root{%s}\n@media screen and (prefers-color-scheme: dark){:root{%s}%s}\n", &light, &dark, &shapes)
}
