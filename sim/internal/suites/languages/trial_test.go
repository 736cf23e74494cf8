//go:build ci

package languages

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// Each of these adapters has a statement of the test in its line 3, which runs between the grant and the work.
var beforeWork = map[string]string{
	".py": `import redis
def prepare(client, calls):
    STATEMENT
def make_lock(env):
    client, calls = redis.Redis(env.host), []
    def run(work, timeout):
        with client.lock(env.key, timeout=env.lease, blocking_timeout=timeout):
            calls.append(1), prepare(client, len(calls)), work()
    return {"run": run}
`,
	".cjs": `exports.makeLock = (env, client = new (require("ioredis"))(env.url)) => ({ async run(work) {
  if (!(await client.set(env.key, crypto.randomUUID(), "PX", env.lease, "NX"))) return;
  STATEMENT;
  await work();
} });
`,
}

func TestAnExceptionBeforeEachWorkStopsTheTest(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	eachStatement(t, []statement{
		{".py", `{}["zone"]`, "lock.py:3: KeyError"},
		{".cjs", `throw new RangeError("no zone")`, "lock.cjs:3: RangeError"},
		{".py", `assert calls > 1`, ""},
		{".py", `assert client.wait(1, 100)`, ""},
		{".py", `client.expire("lock:item", 1.5)`, ""},
	}, func(t *testing.T, s statement) {
		need(t, s.language)
		adapter := writeFile(t, "lock"+s.language, strings.Replace(beforeWork[s.language], "STATEMENT", s.code, 1))
		short := writeFile(t, "short.yaml", "name: short\nsummary: One hold.\nclients: 1\nsections: 1\nwork: 1ms\nlimit: 1s\n")
		printed, code := call(t, t.TempDir(), "-scenario", short, "-seed", "1", "-no-png", "-strategy", adapter)
		if (code == exitUsage) != (s.want != "") || !strings.Contains(printed, s.want) {
			t.Errorf("exit code %d, want the stop %q:\n%s", code, s.want, printed)
		}
	})
}

func TestAnAdapterThatTakesTheKeyUnaskedIsUnknown(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const adapter = `import redis
def make_lock(env):
    lock = redis.Redis(env.host).lock(env.key, timeout=env.lease)
    lock.acquire(blocking=False)
    return {"try_acquire": lambda: lock.owned() or lock.acquire(blocking=False), "release": lock.release}
`
	o := simrun(t, pythonProject(t, adapter, ""), []string{"sweep-tiny"}, "-seed", "1")
	if reason := o.Scenarios[0].Strategies[0].UnknownReason; len(o.Defects) > 0 || !strings.Contains(reason, "too early") {
		t.Errorf("want no defect, and the early start as the reason:\n%s", o.printed)
	}
}
