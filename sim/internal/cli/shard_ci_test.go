//go:build ci

package cli

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports"
)

// shardsOfTest is how many processes stand for the pods of a Kubernetes Indexed Job.
var shardsOfTest = testneeds.Size(3, 8)

// manifestArguments are those of a container in examples/testing/scale, with paths below this folder
// in place of the volume.
func manifestArguments(t *testing.T, file, container string) (args []string) {
	t.Helper()
	text, err := os.ReadFile("../../../examples/testing/scale/" + file)
	if err != nil {
		t.Fatal(err)
	}
	objects := strings.Split(string(text), "\n---\n")
	path, err := yaml.PathString(container + ".args")
	if err == nil {
		err = path.Read(strings.NewReader(objects[len(objects)-1]), &args)
	}
	if err != nil || len(args) == 0 {
		t.Fatalf("%s has the arguments %q: %v", file, args, err)
	}
	for i := range args {
		args[i] = strings.TrimPrefix(args[i], "/work/")
	}
	return args
}

// simrunIn starts simrun in a folder, with the variables env.
func simrunIn(t *testing.T, dir string, env []string, args ...string) (*exec.Cmd, *bytes.Buffer) {
	t.Helper()
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	cmd := &exec.Cmd{Path: exe, Args: append([]string{"simrun"}, args...), Dir: dir, Env: append(os.Environ(), env...), Stdout: &out, Stderr: &out}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return cmd, &out
}

// What examples/testing/scale/README.md does on many machines, done on one: as many processes as pods, two of
// which are killed and started again, give what one run gives.
func TestManyProcessesGiveWhatOneGives(t *testing.T) {
	run := manifestArguments(t, "shards.yaml", "$.spec.template.spec.containers[0]")
	run[slices.Index(run, "-scenario")+1] = "expiry"
	run[slices.Index(run, "-seeds")+1] = strconv.Itoa(10 * shardsOfTest)
	run = append(run, "-strategy", "token,naive", "-procs", "1")
	one, many := t.TempDir(), t.TempDir()
	pod := func(index int) (*exec.Cmd, *bytes.Buffer) {
		env := []string{fmt.Sprintf("JOB_COMPLETION_INDEX=%d", index), fmt.Sprintf("JOB_COMPLETIONS=%d", shardsOfTest)}
		return simrunIn(t, many, env, run...)
	}
	for _, index := range []int{0, 2} {
		killInTheMiddle(t, pod, index, many)
	}
	var pods []*exec.Cmd
	var said []*bytes.Buffer
	for index := range shardsOfTest {
		cmd, out := pod(index)
		pods, said = append(pods, cmd), append(said, out)
	}
	for i, cmd := range pods {
		if err := cmd.Wait(); err != nil {
			t.Fatalf("shard %d: %v\n%s", i+1, err, said[i])
		}
	}
	whole, wholeOut := simrunIn(t, one, nil, append(run, "-out", "report")...)
	if err := whole.Wait(); err != nil {
		t.Fatalf("%v\n%s", err, wholeOut)
	}
	merge, mergeOut := simrunIn(t, many, nil, manifestArguments(t, "merge.yaml", "$.spec.containers[0]")...)
	if err := merge.Wait(); err != nil {
		t.Fatalf("%v\n%s", err, mergeOut)
	}
	want, got := filesWithoutTimes(t, filepath.Join(one, "report")), filesWithoutTimes(t, filepath.Join(many, "report"))
	for name := range want {
		if got[name] != want[name] {
			t.Errorf("%s differs", name)
		}
	}
	if len(got) != len(want) || got[reports.ResultsFile] == "" || got[reports.ReportFile] == "" {
		t.Errorf("%d files, want %d", len(got), len(want))
	}
	checkTornShard(t, many)
}

// killInTheMiddle kills a pod's process once a run is in, and leaves what it had done.
func killInTheMiddle(t *testing.T, pod func(int) (*exec.Cmd, *bytes.Buffer), index int, dir string) {
	t.Helper()
	file := filepath.Join(dir, "shards", fmt.Sprintf("shard-%d-of-%d.jsonl", index+1, shardsOfTest))
	for {
		cmd, _ := pod(index)
		until(t, "the first run of a shard", func() bool {
			text, _ := os.ReadFile(file)
			return bytes.Contains(text, []byte(`{"run":`)) || bytes.Contains(text, []byte(`{"end":`))
		})
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Contains(text, []byte(`{"end":`)) {
			return
		}
		if err := os.Remove(file); err != nil { // it was through before it was killed
			t.Fatal(err)
		}
	}
}

// filesWithoutTimes draws a result folder anew without the real times, and returns its files.
func filesWithoutTimes(t *testing.T, dir string) map[string]string {
	t.Helper()
	r, err := reports.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	r.WallSeconds, r.Made.Date = 1, time.Unix(0, 0).UTC().Format(time.RFC3339)
	r.Made.Command = strings.Replace(r.Made.Command, " -procs 1 -q", "", 1) // of the one machine
	for _, s := range r.Scenarios {
		for i := range s.Strategies {
			s.Strategies[i].WallSeconds = 1
		}
	}
	t.Chdir(filepath.Dir(dir)) // junit.xml names files from here
	if _, err := reports.Write(filepath.Base(dir), r); err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	err = filepath.WalkDir(dir, func(path string, f fs.DirEntry, err error) error {
		if err != nil || f.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		name, _ := filepath.Rel(dir, path)
		files[filepath.ToSlash(name)] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// checkTornShard cuts a shard short, as a copy may be: the merge names it.
func checkTornShard(t *testing.T, dir string) {
	t.Helper()
	file := filepath.Join(dir, "shards", fmt.Sprintf("shard-2-of-%d.jsonl", shardsOfTest))
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range []int{len(text) - 10, bytes.LastIndexByte(text[:len(text)-1], '\n') + 1} {
		if err := os.WriteFile(file, text[:n], 0o600); err != nil {
			t.Fatal(err)
		}
		merge, out := simrunIn(t, dir, nil, "merge", "-out", "none", "shards")
		if _ = merge.Wait(); merge.ProcessState.ExitCode() != ExitUsage || !strings.Contains(out.String(), filepath.Base(file)) {
			t.Errorf("exit code %d: %s", merge.ProcessState.ExitCode(), out)
		}
	}
}
