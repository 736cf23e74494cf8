//go:build ci

package languages

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

const (
	failedAssertion = "rule-no-assertion-fails"
	twoClients      = "summary: A case.\nclients: 2\nsections: 2\nlease: 30s\n"
)

func TestAFailedAssertionOfASoleHolderFailsTheTest(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const (
		inPython = "if not lock.acquire(timeout): return\ntry:\n  %s\nfinally: lock.release()\n"
		inJava   = "if (!lock.acquire(timeout)) return;\ntry {\n%s\n} finally { lock.release(); }\n"
		inNode   = "const { ok } = await import('node:assert');\nawait lock.run(async () => {\n%s\n}, timeout);\n"
	)
	locked := func(form, code string) string { return strings.Replace(form, "%s", code, 1) }
	cases := []struct{ file, when, body string }{
		{"run.py", "after the release", locked(inPython, "work()") + "assert False, 'overdrawn'  # HERE"},
		{"run.py", "before the work", locked(inPython, "local.n = getattr(local, 'n', 0) + 1\n  assert local.n != 2, 'overdrawn'  # HERE\n  work()")},
		{"run.py", "on a thread", "def check(): time.sleep(0.1); assert False, 'overdrawn'  # HERE\n" + locked(inPython, "threading.Thread(target=check).start(); work()")},
		{"async.py", "after the work", "assert await lock.acquire(timeout)\ntry:\n  yield True\n  assert False, 'overdrawn'  # HERE\nfinally: await lock.release()"},
		{"run.mjs", "after the work", locked(inNode, "await work();\nok(false, 'overdrawn'); // HERE")},
		{"Run.java", "after the work", locked(inJava, "work.run();\nassert false : \"overdrawn\"; // HERE")},
		{"Run.java", "on a thread", locked(inJava, "new Thread(() -> { java.util.concurrent.locks.LockSupport.parkNanos(100_000_000);\n"+
			"throw new AssertionError(\"overdrawn\"); }).start(); // HERE\nwork.run();")},
	}
	for _, c := range testneeds.AllAtNight(t, 3, cases) {
		t.Run(c.file+" "+c.when, func(t *testing.T) {
			t.Parallel()
			scenario := writeFile(t, "turns.yaml", twoClients+"name: turns\nwork: 1s\n")
			o := simrun(t, writeHandler(t, c.file, c.body), []string{scenario}, "-seed", "1")
			if !slices.Equal(o.failing(), []string{failedAssertion}) {
				t.Fatalf("want only %s:\n%s", failedAssertion, o.printed)
			}
			if d := o.Defects[0]; !strings.Contains(blamedLine(d), "HERE") || !strings.Contains(d.Evidence, "AssertionError: overdrawn") {
				t.Errorf("want the error, at the marked line:\n%s", o.printed)
			}
		})
	}
}

// Each sale asserts that it has taken one item, which a repeated DECRBY breaks.
func TestAnAssertionCountsUnderAFaultThatSparesTheLock(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const adapter = `import redis, uuid, zlib
from redis.backoff import NoBackoff
from redis.retry import Retry
DROP = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0"
options = {"lease": 30, "max_work": 2, "accept": ["minor", "library"]}
def make_lock(env):
    r, shelf = redis.Redis(host=env.host, port=env.port, retry=Retry(NoBackoff(), 1)), f"shelf{zlib.crc32(env.key.encode())}"
    def sell():
        before = int(r.get(shelf) or 0)
        assert r.decrby(shelf) == before - 1
    def run(work, timeout):
        token = uuid.uuid4().hex
        assert r.set(env.key, token, nx=True, px=30000)
        try:
            INSIDE
            work()
        finally:
            assert r.eval(DROP, 1, env.key, token)
        AFTER
    return {"run": run}
`
	const loseReply = "message: {do: reset, part: reply, on: command, command: %s}"
	need(t, "sells.py")
	for _, c := range []struct {
		name, inside, after, command string
		counts                       bool
	}{
		{"during the hold", "sell()", "pass", "DECRBY", true},
		{"after the release", "pass", "sell()", "DECRBY", false},
		{"the fault hits the release", "sell()", "pass", "EVAL", false},
	} {
		lock := writeFile(t, "sells.py", strings.NewReplacer("INSIDE", c.inside, "AFTER", c.after).Replace(adapter))
		scenario := "name: sale\nsummary: A case.\nclients: 1\nsections: 1\nwork: 1s\nfaults: [" + fmt.Sprintf(loseReply, c.command) + "]\n"
		o := simrun(t, lock, []string{writeFile(t, "sale.yaml", scenario)}, "-seed", "1")
		if slices.Contains(o.failing(), failedAssertion) != c.counts || o.Verdict == results.Unknown {
			t.Errorf("%s: the assertion counts: want %v:\n%s", c.name, c.counts, o.printed)
		}
	}
}

// This lock reports each refusal, misuse and loss by an assertion.
func TestAnAssertionMayReportARefusalOrALoss(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const adapter = `import redis
options = {"lease": 30, "max_work": 2, "accept": ["minor", "library"], "by_sections": BY_SECTIONS}
def make_lock(env):
    lock = redis.Redis.from_url(env.url).lock(env.key, timeout=30)
    def acquire(timeout):
        assert lock.acquire(blocking=False)
        return True
    def release():
        assert lock.owned()
        lock.release()
    return {"acquire": acquire, "release": release}
`
	need(t, "asserts.py")
	var all []string
	for name, keys := range map[string]string{
		"refused":  "work: 1s",
		"outlasts": "work: 31s",
		"evicted":  "work: 1s\nfaults: [delete: {keys: lock, on: read}]",
		"reenters": "work: 1s\nclient: {depth: 2}",
	} {
		all = append(all, writeFile(t, name+".yaml", twoClients+"name: "+name+"\n"+keys+"\n"))
	}
	all = append(all, writeFile(t, "alone.yaml", "name: alone\nsummary: A case.\nclients: 1\nsections: 1\nlease: 30s\nwork: 31s\n"))
	for _, bySections := range []string{"False", "True"} {
		o := simrun(t, writeFile(t, "asserts.py", strings.Replace(adapter, "BY_SECTIONS", bySections, 1)), all, "-seed", "1")
		if slices.Contains(o.failing(), failedAssertion) || len(o.Scenarios) != len(all) {
			t.Errorf("by_sections=%s: want no %s:\n%s", bySections, failedAssertion, o.printed)
		}
	}
}
