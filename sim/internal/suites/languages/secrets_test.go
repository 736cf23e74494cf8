//go:build ci

package languages

import (
	"encoding/json"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// The secrets of the locks in testdata/secrets. They are plain words, which the scrubbing of errors would keep.
// The sources have them only in parts, because a report quotes source lines as they are.
var secrets = []string{"insource", "inenviron", "sentinauth", "inurl", "=tiny", "onflag"}

var secretsFolder = filepath.Join(testdata, "secrets")

// leakyLock is one of those locks. failure says whether it returns its secrets in an error, or crashes with them.
type leakyLock struct{ file, failure, flags string }

// command returns a command that tests the lock, and to which a result folder must be appended.
func (l leakyLock) command(t *testing.T) string {
	t.Helper()
	if filepath.Ext(l.file) == ".go" {
		return "go test -vet=off -count=1 . -scenario=password-reset.yaml -db.password=onflag -simrun.seeds=2 " + l.flags
	}
	need(t, l.file)
	return text.Quote(executable(t)) + " password-reset.yaml -seeds 2 -procs 1 -no-png -v -strategy " + l.file
}

func executable(t *testing.T) string {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return program
}

// run runs a shell command for the lock. It returns its results, and all that it has printed and written, by file name.
func (l leakyLock) run(t *testing.T, command string, variables ...string) (o outcome, texts map[string]string) {
	t.Helper()
	o.dir = t.TempDir()
	flag := " -out "
	if strings.HasPrefix(command, "go test") {
		flag = " -simrun.out="
	}
	cmd := exec.CommandContext(t.Context(), testneeds.Program(t, "sh"), "-c", command+flag+text.Quote(o.dir))
	cmd.Dir = secretsFolder
	cmd.Env = slices.Concat(environ([]string{l.file}), variables, []string{
		"FAILURE=" + l.failure, "DB_PASSWORD=inenviron", "PYTHONDONTWRITEBYTECODE=1", "NODE_PATH=" + filepath.Join(examples, "node", "node_modules"),
	})
	printed, _ := cmd.CombinedOutput() // the results have the verdict
	o.printed, texts = string(printed), map[string]string{"the output": string(printed)}
	err := filepath.WalkDir(o.dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		texts[entry.Name()] += string(content)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range texts {
		for _, secret := range secrets {
			if i := strings.Index(text, secret); i >= 0 {
				t.Errorf("%s has %s: %q", name, secret, text[max(0, i-80):i+len(secret)])
			}
		}
	}
	if stored, has := texts["results.json"]; has && json.Unmarshal([]byte(stored), &o.Results) != nil {
		t.Fatalf("the results are damaged:\n%s", printed)
	}
	return o, texts
}

func TestNothingStoredOrPrintedHasASecret(t *testing.T) {
	t.Parallel()
	for _, l := range testneeds.Sample(t, 3, []leakyLock{
		{"secret.py", "error", ""},
		{"secret.py", "crash", ""},
		{"secret.cjs", "error", ""},
		{"secret.cjs", "crash", ""},
		{"secret.java", "error", ""},
		{"secret.java", "crash", ""},
		{"secret_test.go", "error", ""},
		{"secret_test.go", "crash", ""},
		{"secret_test.go", "error", "-simrun.processes"},
		{"secret_test.go", "crash", "-simrun.processes"},
	}) {
		t.Run(l.file+" "+l.failure+l.flags, func(t *testing.T) {
			if javaOnlyAtNight(t, l.file); l.flags != "" { // processes need a build of their own
				testneeds.OnlyAtNight(t)
			}
			t.Parallel()
			o, texts := l.run(t, l.command(t))
			if len(o.Defects) == 0 {
				t.Fatalf("the lock has no defect:\n%s", o.printed)
			}
			if l.failure == "error" {
				checkKeptNamesAndReplay(t, l, o, texts)
			}
		})
	}
}

// checkKeptNamesAndReplay replays a finding with secrets that equal what must never be masked.
func checkKeptNamesAndReplay(t *testing.T, l leakyLock, first outcome, firstTexts map[string]string) {
	t.Helper()
	replay := first.Defects[0].Proof.Replay
	if hasSecretFlag := filepath.Ext(l.file) == ".go"; strings.Contains(replay, "FILL_IN") != hasSecretFlag {
		t.Errorf("the replay is %s", replay)
	}
	again, texts := l.run(t, strings.ReplaceAll(replay, "FILL_IN_SECRET", "onflag"),
		"A_SECRET=password-reset", "B_SECRET=lock:item", "C_SECRET=testdata", "LOCK_TOKEN=plaintoken")
	if !slices.Equal(again.failing(), first.failing()) || texts["history.jsonl"] != firstTexts["history.jsonl"] {
		t.Errorf("the replay has another history, or the defects %v and not %v:\n%s", again.failing(), first.failing(), again.printed)
	}
	for file, words := range map[string][]string{
		"history.jsonl": {"password-reset", "lock:item xxxxx xxxxx secret=xxxxx"},
		"results.json":  {"password-reset.yaml", "plaintoken", l.file + ":"},
	} {
		for _, word := range words {
			if !strings.Contains(texts[file], word) {
				t.Errorf("%s lacks %q:\n%s", file, word, again.printed)
			}
		}
	}
}

func TestAShardHasNoSecret(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	l := leakyLock{file: "secret.py", failure: "crash"}
	if o, texts := l.run(t, l.command(t)+" -shard 1/1"); !strings.Contains(texts["shard-1-of-1.jsonl"], "xxxxx") {
		t.Errorf("the shard lacks the lock's last words:\n%s", o.printed)
	}
}

func TestALiveRunStoresNoSecret(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	need(t, ".py")
	program := text.Quote(executable(t))
	worker := writeFile(t, "worker.sh", `echo "started with $2 and $DB_PASSWORD, secret=tiny" >&2; exec `+program+" __simrun-worker\n")
	command := program + " password-reset.yaml -strategy token -scale 50 -no-png -worker " + text.Quote("sh "+worker+" --password onflagtoo")
	if o, texts := (leakyLock{}).run(t, command); !strings.Contains(texts["stderr.log"], "started with") {
		t.Errorf("the worker's output is missing:\n%s", o.printed)
	}
}
