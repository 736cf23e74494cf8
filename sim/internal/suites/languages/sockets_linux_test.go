//go:build ci

package languages

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// watchSockets logs for each socket that Python receives whether another process still has it open.
const watchSockets = `import os, socket
receive, listdir, readlink, write = socket.recv_fds, os.listdir, os.readlink, os.write
log = os.open(os.path.join(os.path.dirname(__file__), "log"), os.O_WRONLY | os.O_APPEND | os.O_CREAT)

def has(process, name):
    numbers = attempt(listdir, f"/proc/{process}/fd")
    return any(attempt(readlink, f"/proc/{process}/fd/{number}") == name for number in numbers)

def attempt(read, path):
    try:
        return read(path)
    except OSError:
        return ""

def recv_fds(*args):
    answer = receive(*args)
    for descriptor in answer[1]:
        name, own = readlink(f"/proc/self/fd/{descriptor}"), readlink("/proc/self")
        others = [process for process in listdir("/proc") if process.isdigit() and process != own]
        # A sender moves its copy to another number once, so one look at its numbers can miss both.
        kept = any(has(process, name) for process in others * 2)
        write(log, b"kept\n" if kept else b"closed\n")
    return answer

socket.recv_fds = recv_fds
`

// macOS can shut a socket that only a message holds. Linux shows whether the sender still has it.
func TestAPassedSocketStaysOpenUntilItIsReceived(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	adapter := discovering(t, "cluster.py", "CLIENT", "redis.Redis(env.host, env.port)", "import secrets, redis", "import secrets, redis; name = secrets.token_hex()")
	need(t, adapter)
	dir := filepath.Dir(writeFile(t, "sitecustomize.py", watchSockets))
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	args := []string{"crash", "-strategy", adapter, "-seed", "1", "-q", "-no-png", "-out", t.TempDir()}
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Env = append(environ(args), "PYTHONDONTWRITEBYTECODE=1", "PYTHONPATH="+dir)
	if printed, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, printed)
	}
	log, err := os.ReadFile(filepath.Join(dir, "log"))
	if kept, closed := strings.Count(string(log), "kept"), strings.Count(string(log), "closed"); err != nil || kept == 0 || closed > 0 {
		t.Errorf("the senders kept %d sockets and closed %d: %v", kept, closed, err)
	}
}
