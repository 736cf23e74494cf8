package cli

import (
	"bytes"
	"image"
	"image/png"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/reports"
)

// contents returns all files below dir, by their paths in it.
func contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(filepath.Join(dir, name))
		files[name] = string(content)
		return err
	}))
	return files
}

// runIn runs a command in which OUT stands for dir, and checks its exit code.
func runIn(t *testing.T, dir, command string, codes ...int) {
	t.Helper()
	args := strings.Fields(command)
	for i := range args {
		args[i] = strings.Replace(args[i], "OUT", dir, 1)
	}
	var out bytes.Buffer
	if code := Main(args, &out, &out); !slices.Contains(codes, code) {
		t.Fatalf("%s: exit code %d, want %v:\n%s", command, code, codes, &out)
	}
}

func checkRefusedWithoutChange(t *testing.T, dir, command string) {
	t.Helper()
	before := contents(t, dir)
	runIn(t, dir, command, ExitUsage)
	if diff := cmp.Diff(before, contents(t, dir)); diff != "" {
		t.Errorf("%s has changed the folder:\n%s", command, diff)
	}
}

const shortTest = "expiry -strategy token -seeds 1 -q -out OUT"

// Each command runs twice in one folder. Then each file that it has written is replaced by another tool's in turn.
func TestACommandReplacesItsOwnFilesAndNoOthers(t *testing.T) {
	t.Parallel()
	var picture bytes.Buffer
	must(t, png.Encode(&picture, image.NewRGBA(image.Rect(0, 0, 1200, 10))))
	foreign := map[string]string{
		".json": `{"version": 1, "tests": []}`, ".xml": `<?xml version="1.0"?><testsuites name="pytest"/>`, ".png": picture.String(),
		".html": "<!DOCTYPE html><title>Coverage</title>", ".sarif": `{"runs": [{"tool": {"driver": {"name": "lint"}}}]}`,
		".svg": `<svg xmlns="http://www.w3.org/2000/svg"/>`, ".jsonl": "{}\n", ".yaml": tinyScenario,
	}
	for _, c := range []struct {
		command string
		skip    string // the files whose names are known only after the runs
		inCI    bool
	}{
		{command: shortTest},
		{command: "expiry -strategy token -seeds 2 -q -shard 1/2 -out OUT"},
		{command: "expiry,crash -strategy token,naive -seeds 1 -q -out OUT", inCI: true},
		{command: "curves -strategy token -seeds 1 -q -out OUT", inCI: true},
		{command: "margin expiry -strategy token -vary work -from 10s -to 50s -seeds 1 -q -out OUT", skip: "work=", inCI: true},
		{command: "risk -work 5s -every 30d -lease redsync -pause 1s -seeds 1 -q -out OUT", inCI: true},
		{command: "explore -strategy token -runs 3 -q -out OUT", skip: ".yaml", inCI: true},
		{command: "shrink expiry -strategy token -seeds 1 -q -out OUT/small.yaml", inCI: true},
	} {
		t.Run(c.command, func(t *testing.T) {
			if c.inCI {
				testneeds.InCI(t)
			}
			if strings.HasPrefix(c.command, "curves") {
				testneeds.OnlyAtNight(t)
			}
			t.Parallel()
			dir := t.TempDir()
			save(t, filepath.Join(dir, "notes.txt"), "not in the way")
			for range 2 {
				runIn(t, dir, c.command, ExitPass, ExitFail, ExitUnknown)
			}
			for name, own := range contents(t, dir) {
				if name == "notes.txt" || c.skip != "" && strings.Contains(name, c.skip) {
					continue
				}
				save(t, filepath.Join(dir, name), foreign[filepath.Ext(name)])
				checkRefusedWithoutChange(t, dir, c.command)
				save(t, filepath.Join(dir, name), own)
			}
		})
	}
}

func TestARefusedCommandLeavesTheEarlierResults(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	runIn(t, dir, shortTest, ExitPass)
	runIn(t, dir, shortTest+" -shard 1/1", ExitPass)
	file := filepath.Join(dir, "shard-1-of-1.jsonl")
	header, _, _ := strings.Cut(contents(t, dir)[filepath.Base(file)], "\n")
	save(t, file, header+"\n") // only the merge itself finds that it is unfinished
	checkRefusedWithoutChange(t, dir, "merge -out OUT OUT")
	checkRefusedWithoutChange(t, dir, "merge -baseline OUT -out OUT OUT")
	save(t, filepath.Join(dir, reports.JUnitFile), "<testsuites/>")
	checkRefusedWithoutChange(t, dir, "report OUT")
}

const endlessTest = "expiry,crash -strategy token -seeds 1000000 -procs 1 -q -out OUT"

// startIn starts a command, and returns when a file exists in dir. The returned function kills the command.
func startIn(t *testing.T, dir, command, file string) (kill func()) {
	t.Helper()
	cmd := simrun(t, strings.Fields(strings.ReplaceAll(command, "OUT", dir))...)
	must(t, cmd.Start())
	end := func() { _, _ = cmd.Process.Kill(), cmd.Wait() }
	t.Cleanup(end)
	until(t, file, func() bool { return isFile(filepath.Join(dir, file)) })
	return func() {
		end()
		// A child that the command was just starting shares its lock until the child's program is loaded.
		until(t, "the release of the folder", func() bool {
			folder, err := store.Claim(dir)
			if err == nil {
				folder.Close()
			}
			return err == nil
		})
	}
}

func TestAKilledTestLeavesItsBaselineButNoVerdictAndNoLock(t *testing.T) {
	t.Parallel()
	for _, flags := range []string{"", " -baseline OUT"} {
		checkKilled(t, t.TempDir(), flags)
	}
}

func checkKilled(t *testing.T, dir, flags string) {
	t.Helper()
	runIn(t, dir, shortTest, ExitPass)
	passed := contents(t, dir)[reports.ResultsFile]
	kill := startIn(t, dir, endlessTest+flags, savedBaseline)
	until(t, "the end of the earlier page", func() bool { return !isFile(filepath.Join(dir, reports.ReportFile)) })
	runIn(t, dir, shortTest, ExitUsage)
	runIn(t, dir, shortTest+" -shard 1/2", ExitUsage)
	kill()
	left := contents(t, dir)
	for _, name := range []string{reports.ResultsFile, reports.JUnitFile, "findings.sarif"} {
		if left[name] != "" {
			t.Errorf("%s is left", name)
		}
	}
	if left[savedBaseline] != passed {
		t.Error("the baseline is lost")
	}
	runIn(t, dir, shortTest+" -baseline OUT", ExitPass)
	if isFile(filepath.Join(dir, savedBaseline)) {
		t.Error("the results of a test that has passed are not the next baseline")
	}
}

func TestOnlyDifferentShardsShareAFolder(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	kill := startIn(t, dir, endlessTest+" -shard 1/2", "shard-1-of-2.jsonl")
	runIn(t, dir, shortTest+" -shard 2/2", ExitPass)
	runIn(t, dir, shortTest, ExitUsage)
	second := simrun(t, strings.Fields(strings.ReplaceAll(endlessTest+" -shard 1/2", "OUT", dir))...)
	if out, _ := second.CombinedOutput(); second.ProcessState.ExitCode() != ExitUsage {
		t.Errorf("the same shard is not refused:\n%s", out)
	}
	kill()
	runIn(t, dir, shortTest, ExitPass)
}
