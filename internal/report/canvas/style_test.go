package canvas

import (
	"strings"
	"testing"
)

func TestWrap(t *testing.T) {
	f := Font{Size: 10, Mono: true} // five characters in 30 pixels
	for in, want := range map[string]string{"": "", "ab cd ef": "ab cd|ef", " a\n b ": "a b", "abcdefg h": "abcde|fg h", "ääää": "äää|ä"} {
		if got := strings.Join(f.Wrap(in, 30), "|"); got != want {
			t.Errorf("Wrap(%q) = %q, want %q", in, got, want)
		}
	}
	if n := len(f.Wrap(strings.Repeat("x", 1000), -1)); n != maxLines {
		t.Errorf("%d lines, want %d", n, maxLines)
	}
}

func TestSVGStatesTheWidthOfLongText(t *testing.T) {
	for line, want := range map[string]bool{
		"violations of mutual exclusion": true,
		"naive":                          false,
		"shortened by an ellipsis…":      false,
		"two  spaces in a row":           false,
	} {
		var c Canvas
		style := Sans(12, Ink)
		c.Text(0, 0, line, style)
		if got := strings.Contains(c.Inline(), `textLength="`+num(style.Width(line))+`"`); got != want {
			t.Errorf("%q: got %s", line, c.Inline())
		}
	}
}

func TestATimeKeepsItsUnit(t *testing.T) {
	f := Font{Size: 12}
	if got := strings.Join(f.Wrap("a pause of 120 s.", f.Width("a pause of 120")), "|"); got != "a pause of|120 s." {
		t.Errorf("got %q", got)
	}
}
