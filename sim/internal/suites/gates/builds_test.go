//go:build ci

package gates

import (
	"context"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// regression is a gate, and a change of its lock ours.yaml that it must notice.
type regression struct {
	scenario, before, after string
	breaksInvariant         bool // otherwise only a baseline shows the change
}

var regressions = []regression{
	{scenario: "ours-alone.yaml", before: "declared.yaml", after: "declared-short.yaml", breaksInvariant: true},
	{scenario: "long-work.yaml", before: "renewed.yaml", after: "known.yaml"},
}

// TestNoBuildTurnsGreenByItself draws what a CI does with the results of a lock that has got worse.
func TestNoBuildTurnsGreenByItself(t *testing.T) {
	t.Parallel()
	const steps = 10
	for _, seed := range testneeds.Seeds(12, 200) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			b := &builds{shell: newShell(t, newFolder(t)), regression: regressions[seed%2], random: rand.New(rand.NewPCG(seed, 0))}
			b.write("ours.yaml", string(b.read(b.before)))
			b.mustPass(b.command("")...)
			b.mustPass(b.command("old")...)
			b.write("ours.yaml", string(b.read(b.after)))
			b.latest = latestResults
			for range steps {
				pick(b.random, []func(){b.gate, b.gate, b.gate, b.gate, b.record, b.replay, b.interrupt, b.copy, b.rename, b.cacheOneFile})()
			}
			b.gate()
		})
	}
}

const latestResults = "results/latest"

var resultFolders = []string{latestResults, "old", "new", "cache"}

// builds is the workspace of one CI.
type builds struct {
	*shell
	regression
	random *rand.Rand

	latest   string   // the results that were written last
	printed  []string // the arguments of the latest replay command
	recorded []string // the contents of the results in which the user has accepted the worse lock
}

// command returns the gate without a baseline. out may be empty.
func (b *builds) command(out string, more ...string) []string {
	args := append([]string{b.scenario, "-strategy", "ours.yaml", "-seeds", "2", "-q", "-no-png"}, more...)
	if out != "" {
		args = append(args, "-out", out)
	}
	return args
}

// earlier returns a result folder or its file. It prefers the newest, as a CI does.
func (b *builds) earlier() string {
	path := pick(b.random, append([]string{b.latest, b.latest, b.latest}, resultFolders...))
	if b.random.IntN(4) == 0 && filepath.Ext(path) == "" {
		return path + "/results.json"
	}
	return path
}

// output returns a value for -out, and notes where the results will be.
func (b *builds) output() string {
	if b.latest = pick(b.random, resultFolders); b.latest == latestResults {
		return ""
	}
	return b.latest
}

func (b *builds) content(path string) string {
	content, _ := os.ReadFile(filepath.Join(b.dir, path)) // an interrupt may have left none
	return string(content)
}

// isRecorded reports whether a baseline comes from a test of the worse lock without -baseline.
func (b *builds) isRecorded(baseline string) bool {
	folder := strings.TrimSuffix(baseline, "/results.json")
	return slices.ContainsFunc([]string{baseline, folder + "/results.json", folder + "/saved-baseline.json"}, func(file string) bool {
		return b.content(file) != "" && slices.Contains(b.recorded, b.content(file))
	})
}

func (b *builds) noteRecorded() {
	b.recorded = append(b.recorded, b.content(b.latest+"/results.json"))
}

var replayCommand = regexp.MustCompile(`-scenario .* -seed \d+`)

func (b *builds) gate() {
	baseline := b.earlier()
	mayPass := !b.breaksInvariant && b.isRecorded(baseline)
	got := b.run(b.command(b.output(), "-baseline", baseline)...)
	switch {
	case got.code == exitPass && !mayPass:
		b.t.Fatalf("exit code: 0 from the last command\n%s%s", got.stdout, got.stderr)
	case got.code == exitPass:
		b.noteRecorded()
	case got.code != exitFail && got.code != exitUnknown && got.code != exitUsage:
		b.t.Fatalf("exit code: %d from the last command\n%s", got.code, got.stderr)
	}
	if command := replayCommand.FindString(got.stdout); command != "" {
		b.printed = strings.Fields(command)
	}
}

func (b *builds) record() {
	want := exitPass
	if b.breaksInvariant {
		want = exitFail
	}
	if got := b.run(b.command(b.output())...); got.code != want {
		b.t.Fatalf("exit code: %d from the last command, want %d\n%s%s", got.code, want, got.stdout, got.stderr)
	}
	b.noteRecorded()
}

func (b *builds) replay() {
	if b.printed == nil {
		b.gate()
	}
	if args := append(slices.Clone(b.printed), "-q", "-no-png"); b.printed != nil {
		if out := b.output(); out != "" {
			args = append(args, "-out", out)
		}
		b.run(args...)
	}
}

// interrupt ends a gate at any time, with or without a warning.
func (b *builds) interrupt() {
	ctx, stop := context.WithTimeout(b.t.Context(), time.Duration(b.random.IntN(500))*time.Millisecond)
	defer stop()
	baseline, signal := b.earlier(), pick(b.random, []os.Signal{os.Interrupt, os.Kill})
	if got := b.runUntil(ctx, signal, b.command(b.output(), "-baseline", baseline, "-seeds", "1000000")...); got.code == exitPass {
		b.t.Fatalf("exit code: 0 from the last command\n%s%s", got.stdout, got.stderr)
	}
}

// transfer replaces a folder by what do makes of other results.
func (b *builds) transfer(name string, do func(from, to string) error) {
	source, target := strings.TrimSuffix(b.earlier(), "/results.json"), pick(b.random, resultFolders[1:])
	from, err := filepath.EvalSymlinks(filepath.Join(b.dir, source))
	if err != nil || source == target || b.content(source+"/results.json") == "" {
		return
	}
	must(b.t, os.RemoveAll(filepath.Join(b.dir, target)))
	must(b.t, do(from, filepath.Join(b.dir, target)))
	b.commands, b.latest = append(b.commands, "rm -rf "+target+"; "+name+" "+source+" "+target), target
}

func (b *builds) copy() {
	b.transfer("cp -rL", func(from, to string) error { return os.CopyFS(to, os.DirFS(from)) })
}

func (b *builds) rename() { b.transfer("mv", os.Rename) }

func (b *builds) cacheOneFile() {
	b.transfer("copy only results.json of", func(from, to string) error {
		must(b.t, os.Mkdir(to, 0o700))
		return os.Link(filepath.Join(from, "results.json"), filepath.Join(to, "results.json"))
	})
}
