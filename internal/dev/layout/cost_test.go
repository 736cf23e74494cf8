//go:build ci

package layout

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// These tests bound what go test compiles. internal/dev/meter bounds what the tests start.

// goList returns the lines that go list prints for all packages, without the module's path.
func goList(t *testing.T, args ...string) []string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", slices.Concat([]string{"list"}, args, []string{"./..."})...)
	cmd.Dir, cmd.Stderr = "../../..", t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.ReplaceAll(strings.TrimSpace(string(out)), module+"/", ""), "\n")
}

// Each test binary takes seconds to link.
func TestNoMoreTestBinaries(t *testing.T) {
	for tags, most := range map[string]int{"": 84, "ci": 107} {
		if got := len(goList(t, "-tags="+tags, "-f", "{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}")); got > most {
			t.Errorf("with the tags %q, go test links %d binaries, want at most %d; add the new tests to a package that has some", tags, got, most)
		}
	}
}

// clientPackages may reach redis.Client, which is slow to compile; see Build time in docs/design.md.
//
// The cause is four fields in go-redis v9.24.1: baseClient.cscClientWeak, multidbFDRouter.lane, multidbFDRouter.hd and
// fdSlotTable.child. Each instantiates weak.Pointer or atomic.Pointer with a struct that has hundreds of promoted
// methods, and the compiler generates about 2,900 method wrappers again in each package that reaches them.
var clientPackages = []string{
	// They show it in the public API.
	"lock", "lock/published", "sim", "sim/adapter", "sim/livetest", "sim/simtest",
	// They talk to Redis, or hand a client to a lock.
	"internal/redis/redisserver", "sim/internal/shim", "sim/internal/strategy", "sim/internal/strategy/lockers", "sim/internal/strategy/lockspec",
	"sim/internal/world/live", "sim/internal/world/live/worker", "sim/internal/world/live/workercheck", "sim/internal/world/virtual",
	// They define locks to test.
	"examples/forms", "examples/gotest", "examples/studies/redlock", "examples/testing/ownlock", "examples/walk",
	"sim/internal/suites/habits", "sim/internal/suites/hostile", "sim/internal/suites/kit", "sim/internal/suites/kit/subtle", "sim/internal/suites/matrix",
}

// clientTests has, for each test binary, how many of its own compilations reach redis.Client. Those are its tests in
// the package and outside it, and each package that must be compiled again between the two.
var clientTests = map[string]int{
	"examples/gotest": 1, "examples/studies/redlock": 1, "examples/walk": 1, "internal/redis/miniserver": 1,
	"internal/redis/proxy": 2, "internal/redis/redisserver": 1, "lock": 2, "lock/published": 1, "sim": 1, "sim/livetest": 1,
	"sim/simtest": 1,

	"sim/internal/cli": 1, "sim/internal/gotest": 1, "sim/internal/runner": 1, "sim/internal/search/explore": 4,
	"sim/internal/limit/measure": 1, "sim/internal/shim": 1, "sim/internal/strategy": 2, "sim/internal/strategy/lockspec": 1,
	"sim/internal/world/live": 2, "sim/internal/world/live/worker": 1, "sim/internal/world/live/workercheck": 1,
	"sim/internal/world/scope": 1, "sim/internal/world/virtual": 5,

	"sim/internal/suites/bench": 1, "sim/internal/suites/bruteforce": 1, "sim/internal/suites/cluster": 1,
	"sim/internal/suites/gates": 1, "sim/internal/suites/habits": 1, "sim/internal/suites/hostile": 1,
	"sim/internal/suites/languages": 1, "sim/internal/suites/matrix": 1, "sim/internal/suites/model": 1,
	"sim/internal/suites/processes": 1, "sim/internal/suites/processes/kitlocks": 1, "sim/internal/suites/proofs": 1,
	"sim/internal/suites/redisconformance": 1,
}

// clientType is in the archive of each package that reaches the client. The brackets keep it out of this test's own.
var clientType = regexp.MustCompile(`go-redis/v9[.]hooksState`)

func TestFewPackagesReachTheRedisClient(t *testing.T) {
	var packages []string
	tests := map[string]int{}
	for _, line := range goList(t, "-tags=ci", "-test", "-deps", "-export", "-f", "{{if and .Module .Module.Main}}{{.ImportPath}}|{{.ForTest}}|{{.Export}}{{end}}") {
		fields := strings.Split(line, "|")
		archive, err := os.ReadFile(fields[2])
		switch {
		case fields[2] == "" || strings.HasSuffix(fields[0], ".test"): // no code, or the generated main
		case err != nil:
			t.Fatal(err)
		case !clientType.Match(archive):
		case fields[1] == "":
			packages = append(packages, fields[0])
		default:
			tests[fields[1]]++
		}
	}
	if diff := cmp.Diff(slices.Sorted(slices.Values(clientPackages)), slices.Sorted(slices.Values(packages))); diff != "" {
		t.Errorf("other packages reach redis.Client (-listed +found):\n%s", diff)
	}
	if diff := cmp.Diff(clientTests, tests); diff != "" {
		t.Errorf("other tests reach redis.Client (-listed +found):\n%s", diff)
	}
}

// skipsPlainTest matches a call in a test's own body that skips it in a plain go test.
var skipsPlainTest = regexp.MustCompile(`(?m)^func Test\w+\(t \*testing\.T\) \{\n(?:\t.*\n|\n)*?\t(?:[^\t\n].*)?testneeds\.(InCI|OnlyAtNight|TakesMinutes|RedisServer|Python)\(`)

func TestAPlainGoTestCompilesOnlyWhatItRuns(t *testing.T) {
	for _, files := range goList(t, "-tags=", "-f", `{{range .TestGoFiles}} {{$.ImportPath}}/{{.}}{{end}}{{range .XTestGoFiles}} {{$.ImportPath}}/{{.}}{{end}}`) {
		for file := range strings.FieldsSeq(files) {
			source, err := os.ReadFile("../../../" + file)
			if err != nil {
				t.Fatal(err)
			}
			if test := skipsPlainTest.Find(source); test != nil {
				t.Errorf("%s: move this test to a file with the build tag ci:\n%s", file, test)
			}
		}
	}
}
