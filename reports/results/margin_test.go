package results

import (
	"fmt"
	"testing"
)

// Each letter of a line is the point at the next value: . held, ? is unclear, and a digit
// is how many of 9 runs broke.
func TestFindBoundary(t *testing.T) {
	tests := []struct{ line, want string }{
		{"....99", "holds 3, breaks 4"},
		{"......", "holds 5"},
		{"999999", "breaks 0"},
		{"99....", "holds 2, breaks 1 and below"},
		{"??????", ""},
		{"..????", "holds 1"},
		{"..??99", "holds 1, breaks 4"},
		{"??9999", "breaks 2"},
		{"..99.9", "holds 1, breaks 2, dip from 3 to 4"},
		{"..1.99", "holds 1, breaks 2, dip from 2 to 3"},
		{"..9989", "holds 1, breaks 2"},
		{"..9919", "holds 1, breaks 2, dip from 3 to 4"},
		{"..99?9", "holds 1, breaks 2"},
		{"9.99..", "holds 4, breaks 3 and below, dip from 2 to 1"},
	}
	for _, tt := range tests {
		var points []MarginPoint
		for i, c := range tt.line {
			p := MarginPoint{Values: []float64{float64(i)}, Runs: 9}
			switch c {
			case '.':
			case '?':
				p.UnknownRuns = 9
			default:
				p.BrokenRuns = int(c - '0')
			}
			points = append(points, p)
		}
		got := ""
		b := FindBoundary(points, 9)
		if b.Holds != nil {
			got = fmt.Sprintf("holds %v", *b.Holds)
		}
		if b.Breaks != nil {
			if got != "" {
				got += ", "
			}
			got += fmt.Sprintf("breaks %v", *b.Breaks)
		}
		if b.Below {
			got += " and below"
		}
		if b.Dip != nil {
			got += fmt.Sprintf(", dip from %v to %v", b.Dip.Peak.Values[0], b.Dip.Low.Values[0])
		}
		if got != tt.want {
			t.Errorf("%s: %s, want %s", tt.line, got, tt.want)
		}
	}
}
