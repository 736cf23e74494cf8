//go:build ci

package languages

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

func TestADeliberateExitHasItsOwnName(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	eachStatement(t, []statement{
		{".py", `os._exit(3)`, "os._exit(3)"},
		{".py", `sys.exit(2)`, "SystemExit(2)"},
		{".cjs", `process.exit(1)`, "process.exit(1)"},
	}, wantExit)
}

// A handler of last resort that exits does not make the error a caught one.
func TestAnUncaughtErrorIsAPanic(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	eachStatement(t, []statement{
		{".cjs", `setTimeout(async () => { throw new RangeError("boom") })`, "uncaught RangeError: boom"},
		{".cjs", `process.on("unhandledRejection", () => process.exit(1)); Promise.reject(new RangeError("boom"))`, "uncaught RangeError: boom"},
		{".py", `threading.excepthook = lambda _: os._exit(1); threading.Thread(target=lambda: 1 / 0).start()`, "uncaught ZeroDivisionError"},
	}, wantPanic)
}

func wantExit(t *testing.T, s statement)  { wantEnd(t, s, check.ExitWithoutError) }
func wantPanic(t *testing.T, s statement) { wantEnd(t, s, "") }

// wantEnd runs a statement that needs no fault, so an exit is no exit on an error.
func wantEnd(t *testing.T, s statement, code check.FindingCode) {
	const defect = "panic"
	o := simrun(t, s.adapter(t), []string{"sweep-tiny"}, "-seed", "1")
	if !slices.Equal(o.failing(), []string{defect}) || !strings.Contains(o.Defects[0].Evidence, s.want) || !strings.HasSuffix(o.Defects[0].Source, ":3") {
		t.Errorf("want the defect %s at line 3, for %q:\n%s", defect, s.want, o.printed)
	}
	if findings := o.Scenarios[0].Strategies[0].Findings; len(findings) == 0 || findings[0].Code != code {
		t.Errorf("findings: %+v, want the code %q", findings, code)
	}
}

// These services exit if Redis does not answer their first request.
var needsRedisToStart = map[string]string{
	"lock.py": `import sys, uuid, redis
RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0"
def make_lock(env):
    client, token = redis.Redis.from_url(env.url, socket_timeout=1), uuid.uuid4().hex
    try:
        client.ping()
    except redis.RedisError:
        sys.exit(1)
    return {"try_acquire": lambda: client.set(env.key, token, nx=True, px=5000), "release": lambda: client.eval(RELEASE, 1, env.key, token)}
`,
	"lock.cjs": `const { Redis } = require("ioredis");
const RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";
exports.makeLock = async (env) => {
  const [client, token] = [new Redis(env.url, { commandTimeout: 1000 }).on("error", () => {}), crypto.randomUUID()];
  await client.ping().catch(() => process.exit(1));
  return {
    tryAcquire: async () => (await client.set(env.key, token, "PX", 5000, "NX")) === "OK",
    release: () => client.eval(RELEASE, 1, env.key, token),
  };
};
`,
}

const restartInOutage = `name: restart
summary: A client starts again while Redis is down.
clients: 2
sections: 2
lease: 5s
work: 1s
client: {restart: 1s}
faults:
  - crash: {on: entered, nth: 1}
  - refuse: {error: LOADING, for: 3s, on: crashed}
`

func TestAnExitAtStartUpCountsAfterAFault(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for name, source := range needsRedisToStart {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			need(t, name)
			o := simrun(t, writeFile(t, name, source), []string{writeFile(t, "restart.yaml", restartInOutage)}, "-seed", "1")
			if o.Verdict != results.Fail || !slices.Contains(o.failing(), "exits-on-error") {
				t.Errorf("want the defect exits-on-error:\n%s", o.printed)
			}
		})
	}
}
