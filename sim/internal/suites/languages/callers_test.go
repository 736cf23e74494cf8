//go:build ci

package languages

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

// handlers has an adapter around the sound lock for each API style that wraps the work. A case fills in BODY.
var handlers = map[string]string{
	"run.py": `import threading, logging, time
from sound import Lock, connect, options
def make_lock(env):
    lock, local = Lock(connect(env.url), env.key, env.lease), threading.local()
    def run(work, timeout):
        local.lock = lock
        BODY
    return {"run": run, "lost": lambda: local.lock.lost()}
`,
	"hold.py": `import contextlib
from sound import Lock, connect, options
def make_lock(env):
    lock = Lock(connect(env.url), env.key, env.lease)
    @contextlib.contextmanager
    def hold(timeout):
        BODY
    return {"hold": hold}
`,
	"async.py": `import asyncio, contextlib, contextvars
from sound_asyncio import Lock, connect, options
async def make_lock(env):
    lock, local = Lock(connect(env.url), env.key, env.lease), contextvars.ContextVar("lock")
    @contextlib.asynccontextmanager
    async def hold(timeout):
        local.set(lock)
        BODY
    return {"hold": hold, "lost": lambda: local.get().lost()}
`,
	"async_run.py": `import asyncio, contextvars
from sound_asyncio import Lock, connect, options
async def make_lock(env):
    lock, local = Lock(connect(env.url), env.key, env.lease), contextvars.ContextVar("lock")
    async def run(work, timeout):
        local.set(lock)
        BODY
    return {"run": run, "lost": lambda: local.get().lost()}
`,
	"run.mjs": `import { AsyncLocalStorage } from "node:async_hooks";
import { connect, Lock } from "EXAMPLES/node/sound.mjs";
export { options } from "EXAMPLES/node/sound.mjs";
export function makeLock(env) {
  const [lock, local] = [new Lock(connect(env.url), env.key, env.lease), new AsyncLocalStorage()];
  async function run(work, timeout) {
        BODY
  }
  return { run: (work, timeout) => local.run(lock, run, work, timeout), lost: () => local.getStore().lost() };
}
`,
	"Run.java": `import java.util.concurrent.*;
class Run {
  static Object options = SoundJedis.options;
  final SoundJedis lock;
  final ThreadLocal<SoundJedis> local = new ThreadLocal<>();
  Run(simrun.Env env) { lock = new SoundJedis(env); }
  boolean lost() { return local.get().lost(); }
  void run(Runnable work, java.time.Duration timeout) throws Exception {
        local.set(lock);
        BODY
  }
}
`,
}

func writeHandler(t *testing.T, file, body string) string {
	t.Helper()
	return writeFromTemplate(t, file, handlers[file], body)
}

// asksLost matches the part of a handler by which a release would stop the work.
var asksLost = regexp.MustCompile(`, "?lost"?: .*lost\(\)|boolean lost\(\).*`)

func writeFromTemplate(t *testing.T, file, template, body string) string {
	t.Helper()
	need(t, file)
	text := strings.NewReplacer("EXAMPLES", examples, "BODY", strings.ReplaceAll(body, "\n", "\n        ")).Replace(template)
	if filepath.Ext(file) == ".java" {
		return besideExamples(t, writeFile(t, file, text))
	}
	return writeFile(t, "handler_"+file, text)
}

func TestMistakesOfCallers(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const (
		skips, stray = "error-skips-release", "release-without-grant"
		inPython     = "if not lock.acquire(timeout): raise RuntimeError('busy')\n"
		inAsyncio    = "if not await lock.acquire(timeout): raise RuntimeError('busy')\n"
	)
	cases := []struct{ file, defect, body string }{
		{"run.py", skips, inPython + "work()  # HERE\nlock.release()"},
		{"hold.py", skips, inPython + "yield True  # HERE\nlock.release()"},
		{"async.py", skips, inAsyncio + "yield True  # HERE\nawait lock.release()"},
		{"async.py", skips, inAsyncio + "try: yield True  # HERE\nexcept Exception: await lock.release(); raise\nawait lock.release()"},
		{"async.py", skips, inAsyncio + "try: yield True  # HERE\nexcept RuntimeError: pass\nawait lock.release()"},
		{"async.py", "", inAsyncio + "try: yield True\nfinally: await lock.release()"},
		{"run.mjs", skips, "if (!(await lock.acquire(timeout))) return;\nawait work(); // HERE\nawait lock.release();"},
		{"Run.java", skips, "if (!lock.acquire(timeout)) return;\nwork.run(); // HERE\nlock.release();"},
		{"run.mjs", skips, "if (!(await lock.acquire(timeout))) return;\nconst timer = setInterval(() => lock.extend('old'), 9000);\n" +
			"try { await work(); clearInterval(timer); } // HERE\nfinally { await lock.release(); }"},
		{"run.py", stray, "try:\n  if lock.acquire(timeout): work()\nfinally: lock.release()  # HERE"},
		{"run.mjs", stray, "try { if (await lock.acquire(timeout)) await work(); }\nfinally { await lock.release(); } // HERE"},
		{"Run.java", stray, "try { if (lock.acquire(timeout)) work.run(); }\nfinally { lock.release(); } // HERE"},
		// The handler's line counts however many calls lie between it and the request, or the exception.
		{"run.py", stray, "def deep(n, f): return deep(n - 1, f) if n else f()\n" +
			"try:\n  if deep(30, lambda: lock.acquire(timeout)): work()\nfinally: deep(30, lock.release)  # HERE"},
		{"run.mjs", stray, "const deep = (n, f) => (n ? deep(n - 1, f) : f());\n" +
			"try { if (await deep(30, () => lock.acquire(timeout))) await work(); }\nfinally { await deep(30, () => lock.release()); } // HERE"},
		{"Run.java", stray, "class Deep { static boolean call(int n, Callable<Boolean> f) throws Exception { return n > 0 ? call(n - 1, f) : f.call(); } }\n" +
			"try { if (Deep.call(30, () -> lock.acquire(timeout))) work.run(); }\nfinally { Deep.call(30, lock::release); } // HERE"},
		{"run.py", "", inPython + "try: work()\nfinally: lock.release()"},
		{"run.py", "", "try:\n  " + inPython + "  work()\nfinally: lock.release() if lock.hold else lock.free('none')"},
		{"run.mjs", "", "await lock.run(work, timeout);"},
		{"run.py", "", "class Busy(Exception):\n  def __str__(self): return b'no text'\n" +
			"if not lock.acquire(timeout): raise Busy()\ntry: work()\nexcept Exception: raise Busy()\nfinally: lock.release()"},
	}
	for _, c := range cases {
		t.Run(c.file+" "+c.defect, func(t *testing.T) {
			t.Parallel()
			o := simrun(t, writeHandler(t, c.file, c.body), []string{"failed-work"}, "-seed", "1")
			if o.wantApplied(t); c.defect == "" {
				o.wantSound(t)
			} else if !slices.Equal(o.failing(), []string{c.defect}) || !strings.Contains(blamedLine(o.Defects[0]), "HERE") {
				t.Errorf("want only %s, at the marked line:\n%s", c.defect, o.printed)
			}
		})
	}
}

// Each handler gives up on its work after 5 s. The work goes on unless something stops it.
func TestWorkOutlivesAHandlerThatReturns(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const (
		long      = "name: long\nsummary: A case.\nclients: 2\nsections: 2\nwork: 2s..8s\n"
		inPython  = "with lock.holding(timeout):\n  def job(): local.lock = lock; work()\n  thread = threading.Thread(target=job); thread.start()\n  thread.join(5)"
		inAsyncio = "async with lock.holding(timeout):\n  task = asyncio.create_task(work())\n  await asyncio.wait([task], timeout=5)"
		inNode    = "const late = new AbortController(), timer = setTimeout(() => late.abort(), 5000);\n" +
			"const overdue = new Promise((end) => late.signal.addEventListener('abort', end));\nawait lock.run(() => %s, timeout).finally(() => clearTimeout(timer));"
		inJava = "if (!lock.acquire(timeout)) return;\nvar thread = new Thread(() -> { local.set(lock); work.run(); });\n" +
			"try { thread.start(); thread.join(5000); %s } finally { lock.release(); }"
	)
	for _, c := range []struct{ file, wrong, fixed string }{
		{"run.py", inPython, inPython + "\n  thread.join()"},
		{"async_run.py", inAsyncio, inAsyncio + "\n  task.cancel()\n  await asyncio.wait([task])"},
		{"run.mjs", fmt.Sprintf(inNode, "Promise.race([work(), overdue])"), fmt.Sprintf(inNode, "work(late.signal)")},
		{"Run.java", fmt.Sprintf(inJava, ""), fmt.Sprintf(inJava, "thread.interrupt(); thread.join();")},
	} {
		t.Run(c.file, func(t *testing.T) {
			t.Parallel()
			scenario, template := []string{writeFile(t, "long.yaml", long)}, asksLost.ReplaceAllString(handlers[c.file], "")
			o := simrun(t, writeFromTemplate(t, c.file, template, c.wrong), scenario, "-seeds", "3")
			if len(o.Defects) == 0 || o.Defects[0].Name != "early-release" || o.Defects[0].Harm != "wrong data" || !strings.Contains(o.Defects[0].Repair, "still wait for it") {
				t.Errorf("want early-release with wrong data, and the advice to wait:\n%s", o.printed)
			}
			if o = simrun(t, writeFromTemplate(t, c.file, template, c.fixed), scenario, "-seeds", "3"); o.Scenarios[0].Strategies[0].Violates(results.Overlap) {
				t.Errorf("the fix leaves two holders:\n%s", o.printed)
			}
		})
	}
}

func TestABlockEndsOnlyTheRenewalsOnItsEventLoop(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const blocked = "name: blocked\nsummary: A case.\nclients: 2\nsections: 1\nwork: 2s\nfaults: [block: {on: read, for: 45s}]\n"
	const onThread = "import sound\nlocal.set(own := sound.Lock(sound.connect(env.url), env.key, env.lease))\n" +
		"if not await asyncio.to_thread(own.acquire, timeout): return\ntry: await work()\nfinally: await asyncio.to_thread(own.release)"
	for _, c := range []struct {
		file, body string
		starves    bool
	}{
		{"async_run.py", "async with lock.holding(timeout): await work()", true},
		{"async_run.py", onThread, false},
		{"run.py", "with lock.holding(timeout): work()", false},
		{"run.mjs", "await lock.run(work, timeout);", true},
		{"Run.java", "if (lock.acquire(timeout)) try { work.run(); } finally { lock.release(); }", false},
	} {
		t.Run(c.file, func(t *testing.T) {
			t.Parallel()
			o := simrun(t, writeHandler(t, c.file, c.body), []string{writeFile(t, "blocked.yaml", blocked)}, "-seed", "1")
			o.wantSound(t)
			if cell := o.Scenarios[0].Strategies[0]; cell.Violates(results.Overlap) != c.starves || cell.Probed.Starves != c.starves {
				t.Errorf("want two holders and the probe's note only if the renewals starve (%v):\n%s", c.starves, o.printed)
			}
		})
	}
}

// wake pauses a holder just before its check, until its rival has entered.
const wake = "name: wake\nsummary: A case.\nclients: 2\nsections: 1\nwork: 1us\nfaults: [pause: {for: 2m, on: read, until: entered, plus: 1s}]\n"

// The handlers keep their lock for each thread or task, so lost fails anywhere else.
func TestAWokenHolderChecksBeforeItsTimers(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for _, c := range []struct {
		file, body string
		aborted    int
	}{
		{"run.py", "with lock.holding(timeout): work()", 1},
		{"async.py", "async with lock.holding(timeout): yield True", 1},
		{"run.mjs", "await lock.run(work, timeout);", 1},
		{"Run.java", "if (lock.acquire(timeout)) try { work.run(); } finally { lock.release(); }", 1},
		{"run.py", "lock.lost = lambda: lock.hold.ended.is_set()\nwith lock.holding(timeout): work()", 0},
		{"run.mjs", "lock.lost = () => lock.hold.signal.aborted;\nawait lock.run(work, timeout);", 0},
	} {
		t.Run(c.file, func(t *testing.T) {
			t.Parallel()
			o := simrun(t, writeHandler(t, c.file, c.body), []string{writeFile(t, "wake.yaml", wake)}, "-seed", "1")
			if o.wantSound(t); o.Scenarios[0].Strategies[0].Aborted != c.aborted {
				t.Errorf("want %d rollbacks:\n%s", c.aborted, o.printed)
			}
		})
	}
}

func TestAFindingShowsTheExceptionThatEndedARenewal(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const (
		long     = "name: long\nsummary: A case.\nclients: 2\nsections: 1\nlease: 3s\nwork: 5s\n"
		inThread = "lock.watch = lambda *_: threading.Timer(1, renew).start()\nwith lock.holding(timeout): work()"
		inJava   = `{
    var timer = Executors.newSingleThreadScheduledExecutor();
    timer.scheduleAtFixedRate(() -> { throw new IllegalStateException("no token"); }, 1, 1, TimeUnit.SECONDS); }`
	)
	for name, adapter := range map[string]func(*testing.T) string{
		"thread": func(t *testing.T) string {
			return writeHandler(t, "run.py", "def renew(): raise KeyError('no token')\n"+inThread)
		},
		"log": func(t *testing.T) string {
			return writeHandler(t, "run.py", "def renew():\n  try: raise KeyError('no token')\n  except KeyError: logging.warning('failed')\n"+inThread)
		},
		"task": func(t *testing.T) string {
			return writeHandler(t, "async.py", "async def renew(): await asyncio.sleep(1); raise KeyError('no token')\n"+
				"lock.watch = lambda *_: asyncio.create_task(renew())\nasync with lock.holding(timeout): yield True")
		},
		"console": func(t *testing.T) string {
			return writeHandler(t, "run.mjs", "lock.watch = () => setTimeout(() => console.error(new Error('no token')), 1000);\nawait lock.run(work, timeout);")
		},
		"executor": statement{".java", inJava, ""}.adapter,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := simrun(t, adapter(t), []string{writeFile(t, "long.yaml", long)}, "-seed", "1")
			shows := func(s results.Step) bool { return strings.Contains(s.Text, "no token") && s.Source != "" }
			if len(o.Defects) == 0 || !slices.ContainsFunc(o.Defects[0].Proof.Outline, shows) {
				t.Errorf("no step has the exception and its line:\n%s", o.printed)
			}
		})
	}
}
