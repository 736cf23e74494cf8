package cli

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/lockchaos/simrun/sim/internal/runner/shard"
)

const tinyScenario = "# A job.\nname: job\nsummary: Job #3 runs\nstory: >\n  It takes\n  5 µs.\nclients: 1\nsections: 1\nwork: 1s\n"

// output runs simrun, which must pass, and returns all that it prints.
func output(t *testing.T, args ...string) string {
	t.Helper()
	var out bytes.Buffer
	if code := Main(args, &out, &out); code != ExitPass {
		t.Fatalf("%v: exit code %d: %s", args, code, &out)
	}
	return out.String()
}

func save(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

var waysToSave = map[string]func(string) string{
	"byte order mark":        func(s string) string { return "\ufeff" + s },
	"CRLF":                   strings.NewReplacer("\n", "\r\n").Replace,
	"CR":                     strings.NewReplacer("\n", "\r").Replace,
	"blank lines at the end": func(s string) string { return s + "\n \n" },
	"no final newline":       strings.TrimSpace,
	"UTF-16": func(s string) string {
		var b []byte
		for _, unit := range utf16.Encode([]rune("\ufeff" + s)) {
			b = binary.LittleEndian.AppendUint16(b, unit)
		}
		return string(b)
	},
}

func TestFilesMeanTheSameHoweverTheyAreSaved(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	scenario := filepath.Join(dir, "a,b.yaml")
	save(t, scenario, tinyScenario)
	run := []string{"-q", "-scenario", scenario, "-strategy", "token", "-seeds", "2", "-procs", "1", "-out", dir}
	if got := output(t, run...); !strings.Contains(got, "put the text in quotes") {
		t.Errorf("no warning about the # in the summary:\n%s", got)
	}
	output(t, append(run, "-shard", "1/2")...)
	for name, meaning := range map[string]func(string) string{
		"a,b.yaml":                func(path string) string { return output(t, "explain", path) },
		"job/token/history.jsonl": func(path string) string { return output(t, "check", path) },
		"results.json":            func(path string) string { return output(t, "diff", path, path) },
		"shard-1-of-2.jsonl": func(path string) (lines string) {
			if _, err := shard.Read(path, func(_ shard.Header, line json.RawMessage) error { lines += string(line); return nil }); err != nil {
				t.Error(err)
			}
			return lines
		},
	} {
		path := filepath.Join(dir, name)
		original, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		want := meaning(path)
		for way, change := range waysToSave {
			save(t, path, change(string(original)))
			if got := meaning(path); got != want {
				t.Errorf("%s, %s: got\n%s\nwant\n%s", name, way, got, want)
			}
		}
	}
	if got := splitPaths("expiry, " + scenario + ",,crash"); !slices.Equal(got, []string{"expiry", scenario, "crash"}) {
		t.Errorf("the list is split into %q", got)
	}
}
