//go:build ci

package languages

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

func python() string { return cmp.Or(os.Getenv("SIMRUN_PYTHON"), "python3") }

// pythonProject writes an adapter, and a module named library that counts as an installed package.
func pythonProject(t *testing.T, adapter, library string) string {
	t.Helper()
	need(t, ".py")
	path := writeFile(t, "lock.py", "import os, sys; sys.path.append(os.path.dirname(__file__) + '/site-packages')\n"+adapter)
	packages := filepath.Join(filepath.Dir(path), "site-packages")
	if err := os.Mkdir(packages, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(packages, "library.py"), []byte(library), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

const pythonLock = `
import redis
def make_lock(env):
    lock = redis.Redis(env.host).lock(env.key, timeout=env.lease, sleep=1)
    return {"acquire": lambda timeout: lock.acquire(blocking_timeout=timeout), "release": lock.release}
`

func TestPythonImportsStartClean(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for _, c := range []struct{ name, adapter, library string }{
		{"probes", "import library", `import atexit, contextlib, ctypes.util, platform, signal, socket, subprocess, threading
with contextlib.suppress(OSError): socket.socket(socket.AF_INET6).bind(("::1", 0))
with contextlib.suppress(OSError): socket.socket(type=socket.SOCK_DGRAM).connect(("255.255.255.255", 6379))
with contextlib.suppress(OSError): subprocess.run(["true"])
ctypes.util.find_library("c"), platform.processor(), socket.gethostbyname_ex(socket.gethostname())
signal.signal(signal.SIGTERM, print), atexit.register(print)
threading.Thread(target=threading.Event().wait, daemon=True).start()
`},
		{"set-up runs once", "import library; library.setup()", `import os
calls = []
def setup():
    assert not calls
    calls.append(1)
    os.urandom(1)
`},
		{"environment", "assert 'MODE' not in os.environ; os.environ['MODE'] = 'a'; import library; assert library.mode == 'a'",
			"import os; mode = os.environ.get('MODE')"},
		{"identity", "import library; assert library.pid == os.getpid()", "import os; pid = os.getpid()"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			simrun(t, pythonProject(t, c.adapter+pythonLock, c.library), []string{"sweep-tiny"}, "-seed", "1").wantSound(t)
		})
	}
}

const lateRelease = "name: late\nsummary: A release after the lease.\nclients: 2\nsections: 1\nlease: 2s\nthink: 0s\nwork: 3s\n"

func TestAPythonFindingStandsInTheUsersCode(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const adapter = `import library, redis, uuid
class Wrapping(redis.Redis):
    def execute_command(self, *words, **options):
        return super().execute_command(*words, **options) if words[0] != "SET" else self.timed(words, options)
    def timed(self, words, options):
        return super().execute_command(*words, **options)
def make_lock(env):
    client = Wrapping(env.host)
    return {"try_acquire": lambda: library.take(client, env, uuid.uuid4().hex, 10), "release": lambda: client.delete(env.key)}
`
	const library = `def take(client, env, token, depth):
    return take(client, env, token, depth - 1) if depth else bool(client.set(env.key, token, nx=True, px=int(env.lease * 1000)))
`
	o := simrun(t, pythonProject(t, adapter, library), []string{writeFile(t, "late.yaml", lateRelease)}, "-seed", "1")
	if !strings.Contains(o.printed, "lock.py:10: no-renewal") || !strings.Contains(o.printed, "library.py:2)") {
		t.Errorf("want no-renewal at lock.py:10, in library.py:2:\n%s", o.printed)
	}
}

func TestAYieldedRefusalGetsAdvice(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const adapter = `import contextlib, redis, uuid
def make_lock(env):
    @contextlib.contextmanager
    def hold(timeout):
        yield redis.Redis(env.host).set(env.key, uuid.uuid4().hex, nx=True, px=int(env.lease * 1000))
    return {"hold": hold}
`
	if printed, code := call(t, t.TempDir(), "expiry", "-strategy", pythonProject(t, adapter, "")); code != exitUsage || !strings.Contains(printed, "hold yielded None") {
		t.Errorf("exit code %d, want advice:\n%s", code, printed)
	}
}

func TestThePythonShimBehavesAsTheInterpreter(t *testing.T) {
	t.Parallel()
	need(t, ".py")
	programs := filepath.Join(testdata, "python", "runtime.py")
	want, err := exec.CommandContext(t.Context(), python(), programs).Output()
	if err != nil {
		t.Fatal(err)
	}
	printed, _ := call(t, t.TempDir(), "expiry", "-strategy", programs)
	if _, got, _ := strings.Cut(printed, "RuntimeError: "); got != string(want) {
		t.Errorf("the shim gives\n%s\nand the interpreter\n%s", printed, want)
	}
}

func TestPythonProjectsRunUnedited(t *testing.T) {
	testneeds.TakesMinutes(t)
	need(t, ".py")
	for dir, line := range map[string]string{
		filepath.Join(examples, "django"):            "stock.py:11",
		filepath.Join(testdata, "python", "celery"):  "tasks.py:14",
		filepath.Join(testdata, "python", "fastapi"): "main.py:21",
	} {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			venv := t.TempDir()
			for _, words := range [][]string{
				{python(), "-m", "venv", venv},
				{filepath.Join(venv, "bin", "pip"), "install", "-q", "-r", filepath.Join(dir, "requirements.txt")},
			} {
				if printed, err := exec.CommandContext(t.Context(), words[0], words[1:]...).CombinedOutput(); err != nil {
					t.Fatalf("%v: %v\n%s", words, err, printed)
				}
			}
			t.Setenv("SIMRUN_PYTHON", filepath.Join(venv, "bin", "python"))
			adapter := filepath.Join(dir, "lock.py")
			simrun(t, adapter, []string{"crash"}, "-seed", "1").wantSound(t)
			o := simrun(t, adapter, []string{"expiry"}, "-seed", "1")
			atLine := func(d results.Defect) bool {
				return d.Name == "no-renewal" && d.Fails && (strings.HasSuffix(d.CalledFrom, line) || strings.HasSuffix(d.Source, line))
			}
			if !slices.ContainsFunc(o.Defects, atLine) {
				t.Errorf("want no-renewal, called from %s:\n%s", line, o.printed)
			}
		})
	}
}
