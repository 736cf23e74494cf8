package reporttest

import "regexp"

// masks match what changes although neither a run nor its wording does.
var masks = []struct {
	pattern *regexp.Regexp
	with    string
}{
	{regexp.MustCompile(`results/\d{8}-\d{6}[\w-]*`), "results/latest"},
	{regexp.MustCompile(`(?m)^( *--- \w+: \S+) \(\d+\.\d+s\)$`), "$1"},
	{regexp.MustCompile(`(?m)^\S+: still running, .*\n`), ""},
	{regexp.MustCompile(` -tags=ci\b`), ""},
	{regexp.MustCompile(`\.go:\d+`), ".go:N"},
	// The frames of a stack, in Go's form and in simrun's.
	{regexp.MustCompile(`(?m)^.*\n *\t\S+\.go:N.*\n`), ""},
	{regexp.MustCompile(`(?m)^.*\S  \S*/\S+\.go:N\n`), ""},
}

// Mask removes dated folders, go test's times and tags, stacks and the line numbers of Go files from output.
func Mask(output string) string {
	for _, m := range masks {
		output = m.pattern.ReplaceAllString(output, m.with)
	}
	return output
}
