//go:build ci

package packages

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

const root = "../../../.."

// patience ends a wait for something that will never happen.
const patience = 10 * time.Minute

// dist has the packages, and the program in bin.
var dist string

func TestMain(m *testing.M) {
	var err error
	if dist, err = os.MkdirTemp("", "simrun-dist-"); err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dist)
	m.Run()
}

var build = sync.OnceValues(func() ([]byte, error) {
	cmd := exec.Command("sh", "-c", `go build -ldflags '-s -w' -o "$0/bin/" ./cmd/simrun && go run ./internal/dev/pack "$0" "$0/bin/simrun"`, dist)
	cmd.Dir = root
	return cmd.CombinedOutput()
})

// project is a user's project. Its commands see $DIST, $CHECKOUT and $PYTHON, but none of simrun's variables.
type project struct {
	t       *testing.T
	dir     string
	environ []string
	mark    string // begins a variable of all its processes; those that run a lock have a folder within
}

func newProject(t *testing.T, name string) *project {
	t.Helper()
	t.Parallel()
	if out, err := build(); err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
	p := &project{t: t, dir: filepath.Join(t.TempDir(), "my project"), mark: "TMPDIR=" + t.TempDir()}
	archive, err := txtar.ParseFile("testdata/" + name + ".txtar")
	p.must(err)
	files, err := txtar.FS(archive)
	p.must(err)
	p.must(os.CopyFS(p.dir, files))
	checkout, err := filepath.Abs(root)
	p.must(err)
	// Go may share its folder with the other programs, so a failing one hides it.
	hidden := t.TempDir()
	p.must(os.Symlink(testneeds.Program(t, "false"), filepath.Join(hidden, "go")))
	p.environ = append(slices.DeleteFunc(os.Environ(), func(entry string) bool { return strings.HasPrefix(entry, "SIMRUN_") }),
		p.mark, "DIST="+dist, "CHECKOUT="+checkout, "PYTHON="+cmp.Or(os.Getenv("SIMRUN_PYTHON"), "python3"), "PATH="+hidden+":"+os.Getenv("PATH"))
	t.Cleanup(func() {
		for pid := range p.processes() {
			syscall.Kill(pid, syscall.SIGKILL)
		}
	})
	return p
}

func (p *project) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *project) command(line string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(p.t.Context(), patience)
	p.t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, "sh", "-ec", line)
	cmd.Dir, cmd.Env, cmd.WaitDelay = p.dir, p.environ, time.Minute
	return cmd
}

// run runs a line in a shell. It must end with the code, print the words, and leave no process.
func (p *project) run(line string, code int, words ...string) {
	p.t.Helper()
	cmd := p.command(line)
	out, err := cmd.CombinedOutput()
	isMissing := func(word string) bool { return !bytes.Contains(out, []byte(word)) }
	if cmd.ProcessState.ExitCode() != code || slices.ContainsFunc(words, isMissing) {
		p.t.Fatalf("%s: %v, want the code %d and %q:\n%s", line, err, code, words, out)
	}
	p.t.Logf("%s\n%s", line, out)
	p.awaitNoProcess()
}

// edit replaces a text in a file, and returns its place as in lock.py:12.
func (p *project) edit(file, from, to string) (place string) {
	p.t.Helper()
	path := filepath.Join(p.dir, file)
	text, err := os.ReadFile(path)
	p.must(err)
	before, after, found := strings.Cut(string(text), from)
	if !found {
		p.t.Fatalf("%s lacks %q", file, from)
	}
	p.must(os.WriteFile(path, []byte(before+to+after), 0o600))
	return fmt.Sprintf("%s:%d", filepath.Base(file), strings.Count(before, "\n")+1)
}

// processes returns the command line of each of the project's processes.
func (p *project) processes() map[int]string {
	found := map[int]string{}
	all, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range all {
		if environ, _ := os.ReadFile(dir + "/environ"); bytes.Contains(environ, []byte(p.mark)) {
			var pid int
			fmt.Sscanf(dir, "/proc/%d", &pid)
			line, _ := os.ReadFile(dir + "/cmdline")
			found[pid] = fmt.Sprintf("%.300s", strings.ReplaceAll(string(line), "\x00", " "))
		}
	}
	return found
}

func (p *project) await(what string, done func() bool) {
	p.t.Helper()
	for deadline := time.Now().Add(patience); !done(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			p.t.Fatalf("timed out waiting for %s; running processes: %v", what, p.processes())
		}
	}
}

func (p *project) awaitNoProcess() {
	p.t.Helper()
	p.await("the end of all processes", func() bool { return len(p.processes()) == 0 })
}

// killOnceStarted kills a test runner as soon as it has a descendant with a word in its command line. Nothing may stay.
func (p *project) killOnceStarted(runner, word string) {
	p.t.Helper()
	cmd := p.command("exec " + runner)
	p.must(cmd.Start())
	p.await(word, func() bool { return strings.Contains(fmt.Sprint(p.processes()), word) })
	p.must(cmd.Process.Kill())
	cmd.Wait()
	p.awaitNoProcess()
}
