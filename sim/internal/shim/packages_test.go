package shim

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/lockchaos/simrun/internal/history"
)

// excerpt finds names in a file: within the first match of block, each match of item has a name, and perhaps its type.
type excerpt struct{ file, block, item string }

func (e excerpt) read(t *testing.T) map[string]string {
	t.Helper()
	source, err := os.ReadFile(e.file)
	if err != nil {
		t.Fatal(err)
	}
	found := map[string]string{}
	for _, m := range regexp.MustCompile(e.item).FindAllStringSubmatch(regexp.MustCompile(e.block).FindString(string(source)), -1) {
		found[m[1]] = m[len(m)-1]
	}
	return found
}

// The jar is absent, because it has the shim's own Env, and Java's options are a Map.
var packageTypes = map[history.Language]struct {
	file, block  string
	env, methods excerpt
	spelling     map[string]string // of the options' Go types
}{
	history.Python: {
		"python/simrun/__init__.py", `(?s)class %s\(.*?\n\n\n`,
		excerpt{"python/adapter.py", `(?s)class Env:.*?\n\n\n`, `(?:self\.|def |\n    )([a-z]\w*)(?:,| =|\()`},
		excerpt{"python/caller.py", `\nMETHODS = .*`, `"(\w+)"[^:]`},
		map[string]string{"[]string": "Sequence[str]", "[]int": "Sequence[int]", "string": "str", "int": "int", "bool": "bool",
			"time.Duration": "str | float | timedelta", "lockinfo.Thresholds": "Thresholds"},
	},
	history.Node: {
		"npm/index.d.cts", `(?s)interface %s \{.*?\n\}`,
		excerpt{"node/caller.cjs", `(?s)const env = .*?\n\}`, `(?:env = \{ |, "?)(\w+)`},
		excerpt{"node/caller.cjs", `const METHODS = .*`, `"(\w+)"`},
		map[string]string{"[]string": "readonly string[]", "[]int": "readonly number[]", "string": "string", "int": "number", "bool": "boolean",
			"time.Duration": "string | number", "lockinfo.Thresholds": "Thresholds"},
	},
}

func TestThePackagesDeclareWhatTheShimsHave(t *testing.T) {
	for language, p := range packageTypes {
		declared := func(name string) map[string]string {
			return excerpt{"../../../cmd/simrun/packages/" + p.file, fmt.Sprintf(p.block, name), `\n +(\w+)\??: ([^;\n]+)`}.read(t)
		}
		wantOptions := map[string]string{}
		for name, field := range new(options).fields(languages[language]) {
			wantOptions[name] = p.spelling[reflect.TypeOf(field).Elem().String()]
		}
		if got := declared("Options"); !maps.Equal(got, wantOptions) {
			t.Errorf("%s: Options has\n%q, want\n%q", p.file, got, wantOptions)
		}
		for name, fields := range map[string]map[string]string{"Env": p.env.read(t), "Lock": p.methods.read(t), "Thresholds": thresholdNames(languages[language])} {
			if got, want := slices.Sorted(maps.Keys(declared(name))), slices.Sorted(maps.Keys(fields)); !slices.Equal(got, want) {
				t.Errorf("%s: %s has %q, want %q", p.file, name, got, want)
			}
		}
	}
}

func TestOnlyAProjectsEnvironmentChoosesThePython(t *testing.T) {
	const packages = "lib/python3.12/site-packages/"
	for name, files := range map[string]fstest.MapFS{
		"project": {"pyvenv.cfg": {}, packages + "redis": {}},
		"pipx":    {"pyvenv.cfg": {}, packages + "simrun": {}},
		"system":  {packages + "redis": {}},
	} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, files); err != nil {
			t.Fatal(err)
		}
		if got := pythonBeside(filepath.Join(dir, "bin", "simrun")); (got != "") != (name == "project") {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
