package gotest

import (
	"flag"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestAPatternFitsOneTestAlone(t *testing.T) {
	const name = "TestLock/a_(b)|[c]/x.y"
	parts := strings.Split(only(name), "/")
	for i, element := range strings.Split(name, "/") {
		if !regexp.MustCompile(parts[i]).MatchString(element) {
			t.Errorf("%s does not fit %s", parts[i], element)
		}
		if regexp.MustCompile(parts[i]).MatchString(element + "s") {
			t.Errorf("%s fits %ss, too", parts[i], element)
		}
	}
}

func TestAReplayRepeatsTheFlagsOfTheTests(t *testing.T) {
	known := flag.NewFlagSet("", flag.ContinueOnError)
	known.Bool("broken", false, "")
	known.String("redis", "", "")
	known.String("test.run", "", "")
	known.Uint("simrun.seeds", 0, "")
	for _, tt := range []struct{ args, want string }{
		{"", ""},
		{"-test.run=X -test.v=true -broken", "-broken"},
		{"-broken -test.run X --redis localhost", "-broken --redis localhost"},
		{"-redis=a -simrun.seeds 3 -broken=true", "-redis=a -broken=true"},
		{"-broken file -redis=a", "-broken"},
		{"-broken -- -redis=a", "-broken"},
	} {
		if got := testsOwn(strings.Fields(tt.args), known); !slices.Equal(got, strings.Fields(tt.want)) {
			t.Errorf("of %q it repeats %q, want %q", tt.args, got, tt.want)
		}
	}
}
