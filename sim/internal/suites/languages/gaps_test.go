//go:build ci

package languages

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

// Each of these adapters has a statement of the test in its line 3, which runs before each try. The rest
// is a lock that passes the scenario sweep-tiny. It keeps its client and its token in its module.
var around = map[string]string{
	".py": `import _thread, concurrent.futures, os, socket, subprocess, sys, threading, time, uuid, redis
def before():
    STATEMENT
client, token = redis.Redis("255.255.255.255"), uuid.uuid4().hex
RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0"
def make_lock(env):
    def try_acquire():
        before()
        return bool(client.set(env.key, token, nx=True, px=int(env.lease * 1000)))
    return {"try_acquire": try_acquire, "release": lambda: client.eval(RELEASE, 1, env.key, token)}
`,
	".cjs": `const { Redis } = require("ioredis");
async function before() {
  STATEMENT;
}
const [client, token] = [new Redis(6379, "255.255.255.255"), crypto.randomUUID()];
const RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";
exports.makeLock = (env) => ({
  tryAcquire: () => before().then(async () => (await client.set(env.key, token, "PX", env.lease, "NX")) === "OK"),
  release: () => client.eval(RELEASE, 1, env.key, token),
});
`,
	".java": aroundJava,
}

type statement struct{ language, code, want string }

func (s statement) adapter(t *testing.T) string {
	t.Helper()
	need(t, s.language)
	return writeFile(t, "lock"+s.language, strings.Replace(around[s.language], "STATEMENT", s.code, 1))
}

func eachStatement(t *testing.T, all []statement, test func(*testing.T, statement)) {
	t.Helper()
	if !testneeds.AtNight() { // see javaOnlyAtNight
		all = slices.DeleteFunc(slices.Clone(all), func(s statement) bool { return s.language == ".java" })
	}
	for _, s := range testneeds.AllAtNight(t, 2, all) {
		t.Run(s.language+" "+s.code, func(t *testing.T) {
			t.Parallel()
			test(t, s)
		})
	}
}

func TestWhatTheLockReliesOnMustBeSimulated(t *testing.T) {
	t.Parallel()
	eachStatement(t, []statement{
		{".py", `subprocess.run(["true"])`, "a child process"},
		{".py", `socket.create_connection(("255.255.255.255", 25432))`, "a connection to port 25432"},
		{".py", `socket.create_connection(("255.255.255.255", 6390))`, "a connection to port 6390"},
		{".py", `while time.monotonic(): pass`, "a loop that waits for the clock"},
		{".cjs", `while (Date.now())`, "a loop that waits for the clock"},
	}, wantStop)
}

func TestAStallStopsTheTest(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	eachStatement(t, testneeds.Sample(t, 2, []statement{
		{".py", `while True: pass`, "a loop that never waits"},
		{".py", `raw = _thread.allocate_lock(); raw.acquire(); raw.acquire()`, "a wait in native code"},
		{".cjs", `for (;;)`, "a loop that never waits"},
	}), wantStop)
}

// wantStop fails the test unless simrun stops before its first run, and names the statement's line.
func wantStop(t *testing.T, s statement) {
	printed, code := call(t, t.TempDir(), "expiry", "-strategy", s.adapter(t))
	if want := "lock" + s.language + ":3: " + s.want; code != exitUsage || !strings.Contains(printed, want) {
		t.Errorf("exit code %d, want a stop with %q:\n%s", code, want, printed)
	}
}

// If two clients had the same copy of the module, the late release would remove the other's key.
func TestEachClientHasItsOwnModules(t *testing.T) {
	t.Parallel()
	eachStatement(t, []statement{
		{".py", `concurrent.futures.ThreadPoolExecutor(1).submit(client.ping).result()`, ""},
		{".py", `with threading.Lock(): client.ping(); time.sleep(0.01)`, ""},
		{".cjs", `process.on("unhandledRejection", () => {}); Promise.reject(new Error("handled"))`, ""},
	}, func(t *testing.T, s statement) {
		late := writeFile(t, "late.yaml", "name: late\nsummary: A release after the lease.\nclients: 2\nsections: 1\nlease: 2s\nthink: 0s\nwork: 3s\n")
		o := simrun(t, s.adapter(t), []string{late}, "-seed", "1")
		if want := []string{"loss-not-reported", "no-renewal"}; !slices.Equal(o.failing(), want) {
			t.Errorf("the defects are %v, want %v:\n%s", o.failing(), want, o.printed)
		}
	})
}

func TestAMistakeInTheAdapterIsRefused(t *testing.T) {
	t.Parallel()
	for _, s := range []statement{
		{".py", "def make_lock(env:\n", "lock.py:1: SyntaxError"},
		{".py", "import os\nimport missing_package\n", "lock.py:2: ModuleNotFoundError"},
		{".py", "x = 1\n", "make_lock(env) is missing"},
		{".py", "options = {'acept': []}\nmake_lock = print\n", `did you mean "accept"?`},
		{".py", "options = {'accept': 'panic'}\nmake_lock = print\n", "write a list of strings"},
		{".py", "make_lock = lambda env: {'acquire': lambda: True, 'release': print}\n", "must take the keyword argument timeout"},
		{".py", "def make_lock(env):\n    return {'acquire': lambda timeout: typo, 'release': print}\n", "lock.py:2: NameError"},
		{".py", "make_lock = lambda env: env.ports\n", `{"quorum": True}`},
		{".py", "make_lock = lambda env: {'try_acquire': lambda: None, 'release': print}\n", "returned no value"},
		{".py", "def make_lock(env):\n    return {'try_acquire': lambda: {}['url'], 'release': print}\n", "lock.py:2: KeyError: 'url'"},
		{".py", "import socket\nsocket.socket().connect_ex(('255.255.255.255', 1))\nraise ValueError('no key')\n", "lock.py:3: ValueError: no key\n"},
		{".mjs", "export function makeLock( {\n", "SyntaxError"},
		{".mjs", "import 'missing-package';\n", "missing-package"},
		{".mjs", "export const makeLock = () => ({ lock() {} });\n", "must return acquire and release, or run"},
		{".cjs", "exports.makeLock = () => ({\n  acquire: () => typo,\n  release() {},\n});\n", "lock.cjs:2: ReferenceError"},
	} {
		t.Run(s.want, func(t *testing.T) {
			t.Parallel()
			wantRefusal(t, s)
		})
	}
}

// wantRefusal takes the statement as the whole adapter.
func wantRefusal(t *testing.T, s statement) {
	need(t, s.language)
	printed, code := call(t, t.TempDir(), "expiry", "-strategy", writeFile(t, "lock"+s.language, s.code))
	if code != exitUsage || !strings.Contains(printed, s.want) || strings.Count(printed, "\n") != 1 {
		t.Errorf("exit code %d, want one line with %q:\n%s", code, s.want, printed)
	}
}

// A starter declares its work, so it passes a scenario that outlasts its lease. It also wraps the work, which can then fail.
func TestTheStartersRun(t *testing.T) {
	t.Parallel()
	for _, name := range testneeds.AllAtNight(t, 3, []string{"lock.py", "lock.mjs", "lock.cjs", "lock.ts", "Lock.java"}) {
		t.Run(name, func(t *testing.T) {
			javaOnlyAtNight(t, name)
			t.Parallel()
			need(t, name)
			dir := filepath.Dir(writeFile(t, "empty", ""))
			if printed, code := call(t, dir, "new", name); code != 0 {
				t.Fatalf("exit code %d:\n%s", code, printed)
			}
			adapter := filepath.Join(dir, name)
			o := simrun(t, adapter, []string{"sweep-tiny", "failed-work"}, "-seed", "1")
			o.wantSound(t)
			for _, s := range o.Scenarios {
				if why := s.Strategies[0].NotApplicable; why != "" {
					t.Errorf("%s does not apply: %s", s.Name, why)
				}
			}
			if o := simrun(t, adapter, []string{"expiry"}, "-seed", "1"); o.Verdict != results.Pass {
				t.Errorf("the verdict in expiry is %s:\n%s", o.Verdict, o.printed)
			}
		})
	}
}

const (
	exitUnknown = 2
	exitUsage   = 254
)

// call runs simrun in a folder.
func call(t *testing.T, dir string, args ...string) (printed string, code int) {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir, cmd.Env = dir, environ(args)
	output, _ := cmd.CombinedOutput() // the exit code tells
	return string(output), cmd.ProcessState.ExitCode()
}

func TestAnUnsupportedPackageIsNamed(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	lock := func(language string) string { return strings.Replace(around[language], "STATEMENT", "0", 1) }
	dir := nodeProject(t, map[string]string{
		"plain.py": lock(".py"), "green.py": "import gevent\n" + lock(".py"), "gevent.py": "__version__ = '25.1'",
		"plain.cjs": lock(".cjs"), "old/lock.cjs": `require("redis");` + lock(".cjs"),
		"old/node_modules/redis/index.js": "", "old/node_modules/redis/package.json": `{"version": "3.1.2"}`,
	})
	for adapter, want := range map[string]string{"plain.py": "", "plain.cjs": "", "green.py": "gevent 25.1", "old/lock.cjs": "redis 3.1.2"} {
		printed, code := call(t, dir, "sweep-tiny", "-strategy", adapter, "-seed", "1", "-no-png")
		if code != 0 || strings.Contains(printed, want+" is loaded") != (want != "") {
			t.Errorf("%s: exit code %d, want a pass that warns of %q:\n%s", adapter, code, want, printed)
		}
	}
}
