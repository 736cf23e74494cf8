package proc

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// owner is the argument that makes the test binary a process that is killed while
// it has a child and a directory.
const owner = "__owner"

// pinged is the argument that makes the test binary only answer pings.
const pinged = "__pinged"

func TestMain(m *testing.M) {
	switch {
	case len(os.Args) == 3 && os.Args[1] == owner:
		own(os.Args[2])
	case len(os.Args) == 2 && os.Args[1] == pinged:
		AnswerPings()
		time.Sleep(time.Hour)
	}
	os.Exit(m.Run())
}

// own starts a child, registers it and the directory with a reaper, prints the pids
// of both processes, and waits to be killed.
func own(dir string) {
	r, err := StartReaper()
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	child := exec.Command("sleep", "1000")
	child.SysProcAttr = ownSession()
	if err := child.Start(); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	r.Process(child.Process.Pid, "")
	r.Dir(dir)
	fmt.Println(r.cmd.Process.Pid, child.Process.Pid)
	time.Sleep(time.Hour) // without cgo, the runtime ends an empty select as a deadlock
}

func tempDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "simrun-reaper-test")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	if err := os.WriteFile(filepath.Join(dir, "file"), []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func TestAKilledOwnerLeavesNoChildAndNoDirectory(t *testing.T) {
	testneeds.Program(t, "sleep")
	dir := tempDir(t)
	cmd := exec.Command(os.Args[0], owner, dir)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	var reaper, child int
	if _, err := fmt.Sscan(line, &reaper, &child); err != nil {
		t.Fatalf("owner said %q: %v", line, err)
	}
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait() // killed
	// The reaper ends when it is done, within a bound.
	for alive(reaper) {
		runtime.Gosched()
	}
	if alive(child) {
		t.Errorf("child %d still runs", child)
	}
	if exists(dir) {
		t.Errorf("%s is still there", dir)
	}
}

func TestCloseCleansUpWhatWasNotForgotten(t *testing.T) {
	kept, lost := tempDir(t), tempDir(t)
	r, err := StartReaper()
	if err != nil {
		t.Fatal(err)
	}
	forget := r.Dir(kept)
	r.Dir(lost)
	forget()
	forget()
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	if err := r.Close(); err != nil {
		t.Errorf("second Close: %v", err)
	}
	if !exists(kept) {
		t.Error("a forgotten directory was removed")
	}
	if exists(lost) {
		t.Error("a directory that was not forgotten was not removed")
	}
}

func TestTheDeathOfTheReaperIsReported(t *testing.T) {
	r, err := StartReaper()
	if err != nil {
		t.Fatal(err)
	}
	if err := r.cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	if _, err := r.cmd.Process.Wait(); err != nil {
		t.Fatal(err)
	}
	r.Dir("/tmp/simrun-never-made")
	if err := r.Close(); !errors.Is(err, ErrReaper) {
		t.Errorf("Close: %v, want ErrReaper", err)
	}
}

func TestWithoutAReaper(t *testing.T) {
	var r *Reaper
	r.Process(os.Getpid(), "")()
	r.Dir(t.TempDir())()
	if err := r.Close(); err != nil {
		t.Error(err)
	}
}

func TestAReusedPidIsNotKilled(t *testing.T) {
	testneeds.Program(t, "sleep")
	child := exec.Command("sleep", "1000")
	child.SysProcAttr = ownSession()
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	pid := child.Process.Pid
	duty{Process: pid, Born: "1"}.kill()
	if !alive(pid) {
		t.Error("killed a process that started at another time")
	}
	duty{Process: pid, Born: bornOf(pid)}.kill()
	if err := child.Wait(); err == nil {
		t.Error("the duty for the child did not kill it")
	}
}

// A group's number is not reused while it has members: those that a dead leader has
// left behind are ours.
func TestAGroupWithoutItsLeaderIsKilled(t *testing.T) {
	testneeds.Program(t, "sh")
	leader := exec.Command("sh", "-c", "sleep 1000 >/dev/null 2>&1 & echo $!")
	leader.SysProcAttr = ownSession()
	out, err := leader.Output()
	if err != nil {
		t.Fatal(err)
	}
	var member int
	if _, err := fmt.Sscan(string(out), &member); err != nil {
		t.Fatalf("leader said %q: %v", out, err)
	}
	duty{Process: leader.Process.Pid, Born: "1"}.kill()
	for alive(member) { // until the test times out
		runtime.Gosched()
	}
}

// A process that leaves its group and its session is still told by its environment.
func TestWhatAChildHasStartedEndsWithIt(t *testing.T) {
	testneeds.Program(t, "sh")
	testneeds.Program(t, "dd")
	if runtime.GOOS != "linux" {
		t.Skip("only Linux shows the environment of a process")
	}
	// The process fills 64 MiB and blocks on a full pipe. It needs a while to free them once it is killed.
	const script = `setsid sh -c 'echo $$; exec dd if=/dev/zero bs=64M count=1' & wait`
	c, err := Start(t.Context(), exec.Command("sh", "-c", script), Options{Piped: true})
	if err != nil {
		t.Fatal(err)
	}
	var left int
	if _, err := fmt.Fscan(c.Out, &left); err != nil {
		t.Fatal(err)
	}
	if _, err := io.CopyN(io.Discard, c.Out, 2); err != nil {
		t.Fatalf("pid %d wrote no zeros: %v", left, err)
	}
	c.End()
	if c.Exit(); alive(left) {
		t.Errorf("pid %d still runs", left)
	}
	if got := c.Strays(); !slices.Equal(got, []int{left}) {
		t.Errorf("%v had left the group, want %d", got, left)
	}
}

// A process that nothing tells from others may go on writing for ever.
func TestTheOutputOfAChildEndsWithIt(t *testing.T) {
	testneeds.Program(t, "sh")
	c, err := Start(t.Context(), exec.Command("sh", "-c", `env -i setsid sh -c 'while echo $$; do sleep 0.01; done' & sleep 0.1`), Options{Piped: true})
	if err != nil {
		t.Fatal(err)
	}
	said, _ := io.ReadAll(c.Out)
	var writer int
	if _, err := fmt.Sscan(string(said), &writer); err != nil || !alive(writer) {
		t.Errorf("pid %d has ended too: %v", writer, err)
	}
	_ = c.Out.Close()   // which ends the writer
	for alive(writer) { // until the test times out
		runtime.Gosched()
	}
}

func TestOnlyTemporaryDirectoriesAreRemoved(t *testing.T) {
	for dir, want := range map[string]bool{
		"": false, "/": false, "/etc": false, "relative": false,
		os.TempDir():             false,
		os.TempDir() + "/../etc": false,
		filepath.Join(os.TempDir(), "simrun-123"): true,
	} {
		if got := removable(dir); got != want {
			t.Errorf("removable(%q) = %v, want %v", dir, got, want)
		}
	}
}

func TestTheTemporaryDirectoryMayBeRelative(t *testing.T) {
	here := t.TempDir()
	t.Chdir(here)
	t.Setenv("TMPDIR", "tmp")
	if !removable(filepath.Join(here, "tmp", "simrun-123")) || removable(filepath.Join(here, "simrun-123")) {
		t.Error("a relative $TMPDIR is not resolved")
	}
}

func FuzzReadDuties(f *testing.F) {
	line, err := json.Marshal(duty{Process: 12, Born: "34"})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(string(line) + "\n" + strings.Replace(string(line), "}", `,"done":true}`, 1) + "\n{\"dir\":\"/tm")
	f.Fuzz(func(t *testing.T, s string) {
		for _, d := range readDuties(strings.NewReader(s)) {
			if d.Done {
				t.Error("a duty that is done is left")
			}
		}
	})
}
