//go:build ci

package languages

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

// tryLock is a lock that passes sweep-tiny. It needs the functions before and token.
const tryLock = `
import redis, uuid
RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0"
def make_lock(env):
    client, held = redis.Redis.from_url(env.url.replace("redis://", "rediss://user:example@")), []
    def try_acquire():
        before()
        held[:] = [token()]
        return client.set(env.key, held[0], nx=True, px=int(env.lease * 1000))
    return {"try_acquire": try_acquire, "release": lambda: client.eval(RELEASE, 1, env.key, held[0])}
`

const freshToken = "\ndef token(): return uuid.uuid4().hex\n"

func TestALateImportMayProbeAndTakeLong(t *testing.T) {
	testneeds.OnlyAtNight(t)
	if runtime.GOOS != "linux" {
		t.Skip("child processes run only on Linux")
	}
	t.Parallel()
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	library := fmt.Sprintf(`import os, signal, socket, subprocess, sys, time
os.urandom(1)  # so each client imports it
socket.socket(socket.AF_INET6).bind(("::1", 0))
signal.alarm(10), signal.alarm(0)
connect = "import socket; print(socket.socket().connect_ex(('127.0.0.1', %d)) != 0)"
assert subprocess.check_output([sys.executable, "-ISc", connect], timeout=60) == b"True\n", "a child has reached a server"
time.sleep(600)
end = time.monotonic() + (0 if os.path.exists(__file__ + ".warm") else 5)  # once is enough
open(__file__ + ".warm", "w").close()
while time.monotonic() < end: pass
`, server.Addr().(*net.TCPAddr).Port)
	const before = "options = {'allow_files': ['.']}\ndef before(): import library"
	simrun(t, pythonProject(t, before+freshToken+tryLock, library), []string{"sweep-tiny"}, "-seed", "1").wantSound(t)
}

func TestAnImportsThreadMayWaitInNativeCode(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const library = "import _thread, threading\nraw = _thread.allocate_lock()\nraw.acquire()\nthreading.Thread(target=raw.acquire).start()\n"
	simrun(t, pythonProject(t, "import library\ndef before(): pass"+freshToken+tryLock, library), []string{"sweep-tiny"}, "-seed", "1").wantSound(t)
}

func TestWhatCannotAffectAPythonLockIsAllowed(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const before = `import contextlib, fcntl, select, socket, subprocess, threading, urllib.request, redis
wrapped = socket.socket.recvfrom_into, socket.socket.recvmsg, socket.socket.dup
queue = redis.Redis("255.255.255.255")
queue.eval("redis.call('HSET', 'queue:meta', 'version', 1)", 0), queue.set("queue:id", 1)
events = queue.pubsub()
events.subscribe("queue:events"), events.psubscribe("queue:*")
def before():
    with contextlib.suppress(OSError): urllib.request.urlopen("http://metrics.invalid/")
    with contextlib.suppress(OSError): subprocess.run(["true"])
    with contextlib.suppress(OSError): socket.socket(socket.AF_UNIX).connect("/nonexistent")
    with contextlib.suppress(ProcessLookupError): os.kill(1, 0)
    with socket.socket(type=socket.SOCK_DGRAM) as udp:
        udp.connect(("255.255.255.255", 8125)), udp.send(b"tries:1|c"), udp.getsockname()
    with socket.socket() as listener:
        listener.bind(("", 9090)), listener.listen()
    with open(__file__) as file:
        fcntl.flock(file, fcntl.LOCK_EX)
    reader, writer = os.pipe()
    threading.Timer(0.001, os.write, (writer, b"x")).start()
    assert select.select([reader], [], [], 1)[0] == [reader]
`
	simrun(t, pythonProject(t, before+freshToken+tryLock, ""), []string{"sweep-tiny"}, "-seed", "1").wantSound(t)
}

// With a network, such a lock would let a second client in. It must not pass because its fallback failed.
func TestAFallbackThatIsRefusedMakesTheRunUnknown(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const adapter = `import redis, socket
def make_lock(env):
    lock = redis.Redis(env.host).lock(env.key, timeout=env.lease)
    def try_acquire():
        try:
            return lock.acquire(blocking=False)
        except redis.RedisError:
            return socket.socket().connect_ex(("database", 5432)) == 0
    return {"try_acquire": try_acquire, "release": lock.release}
`
	refusing := writeFile(t, "refusing.yaml", "name: refusing\nsummary: Redis is full.\nclients: 2\nsections: 1\nwork: 1s\nfaults: [{refuse: {error: OOM, on: waiting, for: 1s}}]\n")
	o := simrun(t, pythonProject(t, adapter, ""), []string{refusing}, "-seed", "1")
	if reason := o.Scenarios[0].Strategies[0].UnknownReason; o.Verdict != results.Unknown || !strings.Contains(reason, "lock.py:9: a connection to port 5432") {
		t.Errorf("the verdict is %s, want unknown at line 9:\n%s", o.Verdict, o.printed)
	}
}

func TestAPythonProjectLoadsOnceForAllRuns(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const noteLoad = "\nopen(__file__ + '.loads', 'a').write('x')\ndef before(): pass"
	const survey, clients, workers = 3, 2, 2 // the first load is rehearsed too, and the probe has workers on one host
	for _, c := range []struct {
		name, top string
		loads     int
		shares    bool // its clients have the same token in reality too
	}{
		{"no token at its top level", "generator = random.Random()\ndef token(): return generator.random()", survey + 1, false},
		{"a random token", "mine = random.Random().random()\ndef token(): return mine", survey + clients + workers, false},
		{"the time of its start", "mine = time.time_ns()\ndef token(): return mine", survey + clients + workers, false},
		{"a chosen seed", "random.seed(7)\nmine = []\ndef token(): return mine.append(random.random()) or mine[0]", survey + 1, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			adapter := pythonProject(t, "import random, time\n"+c.top+noteLoad+tryLock, "")
			o := simrun(t, adapter, []string{writeFile(t, "late.yaml", lateRelease)}, "-seeds", "2", "-procs", "2")
			if loads, _ := os.ReadFile(adapter + ".loads"); len(loads) != c.loads || slices.Contains(o.failing(), "shared-token") != c.shares {
				t.Errorf("%d loads, want %d; want shared-token: %v\n%s", len(loads), c.loads, c.shares, o.printed)
			}
		})
	}
}

func TestAWrapperIsBlamedForWhatItDoes(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const adapter = `import contextlib, redis
def make_lock(env):
    lock = redis.Redis(env.host).lock(env.key, timeout=env.lease, sleep=1, blocking_timeout=20)
    def release():
        with contextlib.suppress(redis.exceptions.LockError):
            lock.release()
    return {"acquire": lambda timeout: lock.acquire(), "release": release}
`
	o := simrun(t, pythonProject(t, adapter, ""), []string{writeFile(t, "late.yaml", lateRelease), "two-keys"}, "-seed", "1")
	index := func(name string) int {
		return slices.IndexFunc(o.Defects, func(d results.Defect) bool { return d.Name == name })
	}
	if i := index("release-hides-loss"); i < 0 || !strings.HasSuffix(o.Defects[i].Source, "lock.py:7") {
		t.Errorf("want release-hides-loss at the wrapper's line 7:\n%s", o.printed)
	}
	if index("ignores-context") == 0 || o.Scenarios[0].Strategies[0].Probed.GivesUp == 0 {
		t.Errorf("a lock with a timeout of its own must not be led by ignores-context:\n%s", o.printed)
	}
}

func TestAClientOutsideSitePackagesIsNotTheUsersCode(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	adapter := pythonProject(t, "sys.path.insert(0, os.path.dirname(__file__) + '/target')\ndef before(): pass"+freshToken+tryLock, "")
	installed, _ := filepath.Glob(filepath.Join(filepath.Dir(python()), "..", "lib", "*", "site-packages"))
	if len(installed) == 0 {
		t.Skip("the interpreter has no virtual environment")
	}
	if err := os.Symlink(installed[0], filepath.Join(filepath.Dir(adapter), "target")); err != nil {
		t.Fatal(err)
	}
	o := simrun(t, adapter, []string{writeFile(t, "late.yaml", lateRelease)}, "-seed", "1")
	if len(o.Defects) == 0 || !strings.Contains(o.Defects[0].Source, "lock.py:") {
		t.Errorf("want a finding in the adapter:\n%s", o.printed)
	}
}
