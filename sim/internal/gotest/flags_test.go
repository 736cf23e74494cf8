package gotest

import (
	"flag"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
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

func TestOnlyBuiltinScenariosGetFewSeeds(t *testing.T) {
	own := ManySeeds
	if testing.Short() || limits.Race {
		own = FewSeeds
	}
	for name, want := range map[string]int{"expiry": FewSeeds, "testdata/few.yaml": own} {
		sc, _, err := scenarios.Read(name)
		if err != nil {
			t.Fatal(err)
		}
		if _, got, _ := seeds(strategy.Strategy{Name: "mine"}, sc); got != want {
			t.Errorf("%s gets %d seeds, want %d", name, got, want)
		}
	}
}
