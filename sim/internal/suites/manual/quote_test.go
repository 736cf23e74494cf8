//go:build ci

package manual

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const gap = "…"

var (
	resultFolder = regexp.MustCompile(`results/\d{8}-\d{6}[\w-]*`)
	testTime     = regexp.MustCompile(`(?m)( \(\d+\.\d+s\)|\t\d+\.\d+s)$|^\w+: still running, .*\n`)
	// drawn matches what changes with a history: numbers and the names of clients.
	drawn = regexp.MustCompile(`\d+(\.\d+)?( (ms|s|min)\b)?|\b[A-Z]\b`)
)

// mask removes real times and dated paths. Virtual times stay, because they must repeat.
func mask(output string) string {
	return testTime.ReplaceAllString(resultFolder.ReplaceAllString(output, "results/latest"), "")
}

// shape returns a line without its numbers, client names and alignment.
func shape(line string) string {
	return strings.Join(strings.Fields(drawn.ReplaceAllString(line, "#")), " ")
}

// requote returns the up-to-date form of a quote. A quote without gaps becomes the whole
// output. In an excerpt only numbers and client names may change, so -update cannot drop
// the finding that a page describes. A part of a line grows to the whole line.
func requote(quote, output []string) ([]string, error) {
	if !slices.Contains(quote, gap) {
		return output, nil
	}
	if same, err := excerpt(quote, output, func(a, b string) bool { return a == b }); err == nil {
		return same, nil
	}
	return excerpt(quote, output, hasShape)
}

func hasShape(printed, quoted string) bool { return strings.Contains(shape(printed), shape(quoted)) }

// excerpt picks a line of output for each quoted line, in order, and marks the gaps.
func excerpt(quote, output []string, match func(printed, quoted string) bool) (picked []string, err error) {
	for _, quoted := range quote {
		if quoted == gap {
			continue
		}
		i := slices.IndexFunc(output, func(printed string) bool { return match(printed, quoted) })
		if i < 0 {
			return nil, fmt.Errorf("the output has no line like %q", quoted)
		}
		if i > 0 {
			picked = append(picked, gap)
		}
		picked, output = append(picked, output[i]), output[i+1:]
	}
	if len(output) > 0 && !slices.Contains(picked, gap) {
		picked = append(picked, gap)
	}
	return picked, nil
}

func TestRequote(t *testing.T) {
	const output = "1 s A enters|2 s B enters|3 s A writes: stale-write"
	for _, tt := range []struct{ name, quote, want string }{
		{"whole output", "old", output},
		{"an equal line wins", "…|2 s B enters", "…|2 s B enters"},
		{"new history", "…|9.5 ms C writes: stale-write", "…|3 s A writes: stale-write"},
		{"unmarked gap", "enters|writes|…", "1 s A enters|…|3 s A writes: stale-write"},
		{"stays an excerpt", "…|enters", "1 s A enters|…"},
		{"finding is gone", "…|3 s A writes: lost-update", ""},
		{"wrong order", "writes|…|enters", ""},
	} {
		got, err := requote(strings.Split(tt.quote, "|"), strings.Split(output, "|"))
		if strings.Join(got, "|") != tt.want || (err != nil) != (tt.want == "") {
			t.Errorf("%s: got %q, %v; want %q", tt.name, got, err, tt.want)
		}
	}
}
