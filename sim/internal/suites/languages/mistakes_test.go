//go:build ci

package languages

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/examples/forms"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim"
	"github.com/lockchaos/simrun/sim/simtest"
)

// mistake is a wrong form that exists in each language.
type mistake struct {
	defect   string
	scenario string // shows it with seed 1: a built-in name, or the keys of a file
	at       string // matches the line at which the finding stands
}

const two = "clients: 2\nsections: 1\nthink: 0s\nwork: 1s\n"

var mistakes = []mistake{
	// No client sends a request again after an error reply. In cancelled-acquire, redis-py's retry gets the lock in time.
	{"acquire-leaves-key", two + "faults: [message: {do: error, part: reply, on: locked}]", `eval\(TAKE`},
	{"check-then-delete", "check-then-delete", "may have changed hands"},
	{"no-deadline", "last-moment", `eval\(EXTEND`},
	{"no-expiry", "crash-between-commands", `nx=True|"NX"|nx\(\)`},
	{"no-renewal", "expiry", `eval\(TAKE`}, // no line has the mistake, so it is that of the acquire's request
	{"non-atomic-acquire", "thundering-herd", "may have set it by now"},
	{"panic", "renewal-fails-once", `client.eval`},
	{"renewal-stops", "renewal-fails-once", `eval\(EXTEND`},
	{"shared-token", two, `eval\(TAKE`},
	{"unchecked-release", "failover", `client.del`},
	{"unchecked-renewal", "bare-extend", `client.pexpire`},
}

// inGo adapts the wrong form of examples/forms. It has the same methods as the adapters in testdata.
func (m mistake) inGo() sim.Strategy {
	return sim.Strategy{
		Name: "go-" + m.defect,
		New: func(e sim.Env) (lock.Locker, error) {
			l := forms.New(forms.Config{Redis: e.Redis, Key: e.Key, Lease: e.Lease, Jitter: e.Jitter})
			methods := &simtest.Methods{Lock: l.Lock, Unlock: l.Unlock, Lost: l.Lost}
			return methods, forms.Break(l, m.defect, e.Now)
		},
	}
}

// class returns the name of the mistake's class in testdata.
func (m mistake) class() (name string) {
	for word := range strings.SplitSeq(m.defect, "-") {
		name += strings.ToUpper(word[:1]) + word[1:]
	}
	return name
}

// adapter returns the text of the adapter for the mistake's class in a file of testdata.
func (m mistake) adapter(file string) string {
	const python = "import %s as wrong\noptions = wrong.options\n%sdef make_lock(env): return %swrong.make_lock(env, wrong.%s)\n"
	const node = "import * as wrong from %q;\nexport const { options } = wrong;\nexport const makeLock = (env) => wrong.makeLock(env, wrong.%s);\n"
	const java = "class adapter extends Wrong {\n static Object options = SoundJedis.options;\n adapter(simrun.Env env) { super(new %s(env)); }\n}\n"
	switch file {
	case "Wrong.java":
		return fmt.Sprintf(java, m.class())
	case "wrong.py":
		return fmt.Sprintf(python, "wrong", "", "", m.class())
	case "wrong_asyncio.py":
		return fmt.Sprintf(python, "wrong_asyncio", "async ", "await ", m.class())
	}
	return fmt.Sprintf(node, filepath.Join(testdata, file), m.class())
}

// files returns the files that have the mistake. In Python, an uncaught error ends only its thread or task.
func (m mistake) files() []string {
	if m.defect == "panic" {
		return []string{"wrong.mjs", "wrong-node-redis.mjs"}
	}
	return []string{"wrong.py", "wrong_asyncio.py", "wrong.mjs"}
}

// runsInJava chooses a single mistake for a push. In Java too, an uncaught error ends only its thread.
func (m mistake) runsInJava() bool {
	return testneeds.Size(m.defect == "renewal-stops", m.defect != "panic")
}

// Each mistake gets the verdict and the defects of its version in Go, and a line of the lock's own code.
func TestMistakes(t *testing.T) {
	t.Parallel()
	for _, m := range testneeds.Sample(t, 2, mistakes) {
		t.Run(m.defect, func(t *testing.T) {
			t.Parallel()
			files := testneeds.AllAtNight(t, 3, m.files())
			if m.runsInJava() {
				files = append(files, "Wrong.java")
			}
			need(t, files[0])
			scenario := []string{m.scenario}
			if strings.Contains(m.scenario, ":") {
				scenario[0] = writeFile(t, "case.yaml", "name: case\nsummary: A case.\n"+m.scenario)
			}
			want := simrun(t, m.inGo().Name, scenario, "-seeds", "1")
			if !slices.Contains(want.failing(), m.defect) {
				t.Fatalf("the scenario does not show the mistake in Go:\n%s", want.printed)
			}
			forEach(t, files, func(t *testing.T, file string) {
				adapter := writeFile(t, "adapter"+filepath.Ext(file), m.adapter(file))
				if file == "Wrong.java" {
					besideExamples(t, adapter)
				}
				got := simrun(t, adapter, scenario, "-seeds", "1")
				if got.Verdict != want.Verdict || !slices.Equal(got.failing(), want.failing()) {
					t.Fatalf("%s with %v, but in Go %s with %v:\n%s", got.Verdict, got.failing(), want.Verdict, want.failing(), got.printed)
				}
				d := got.Defects[slices.IndexFunc(got.Defects, func(d results.Defect) bool { return d.Name == m.defect })]
				if line := blamedLine(d); !ownFile.MatchString(d.Source) || !regexp.MustCompile(m.at).MatchString(line) {
					t.Errorf("the finding stands at %q (%s), want a line of the lock that matches %s:\n%s", d.Source, line, m.at, got.printed)
				}
			})
		})
	}
}

var ownFile = regexp.MustCompile(`(testdata/wrong|examples/testing/\w+/sound)[\w-]*\.(py|mjs|cjs):\d+$|(Wrong|Sound\w+)\.java:\d+$`)

// blamedLine returns the text of the line at which a finding stands.
func blamedLine(d results.Defect) string {
	var number int
	if _, err := fmt.Sscan(d.Source[strings.LastIndexByte(d.Source, ':')+1:], &number); err != nil || d.Code == nil {
		return ""
	}
	return d.Code.Lines[number-d.Code.FirstLine]
}
