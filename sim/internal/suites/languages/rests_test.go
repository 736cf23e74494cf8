//go:build ci

package languages

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/scenarios"
)

// Each adapter has a lock that only tries, and runs a statement of the test before each try.
var pollers = map[string]string{
	".py": `import time, uuid, redis
options = {"accept": ["no-renewal", "loss-not-reported"]}
RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0"
def make_lock(env):
    client, token, refusals, refused_at = redis.Redis(env.host, env.port), None, 0, 0
    def try_acquire():
        nonlocal token, refusals, refused_at
        STATEMENT
        token = uuid.uuid4().hex
        won = bool(client.set(env.key, token, nx=True, px=int(env.lease * 1000)))
        refusals, refused_at = 0 if won else refusals + 1, time.monotonic()
        return won
    return {"try_acquire": try_acquire, "release": lambda: client.eval(RELEASE, 1, env.key, token), "close": client.close}
`,
	".cjs": `const { Redis } = require("ioredis");
exports.options = { accept: ["no-renewal", "loss-not-reported"] };
const RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";
exports.makeLock = (env) => {
  let [client, token, refusals, refusedAt] = [new Redis(env.url), "", 0, 0];
  async function tryAcquire() {
    STATEMENT;
    const won = (await client.set(env.key, (token = crypto.randomUUID()), "PX", env.lease, "NX")) === "OK";
    [refusals, refusedAt] = [won ? 0 : refusals + 1, performance.now()];
    return won;
  }
  return { tryAcquire, release: () => client.eval(RELEASE, 1, env.key, token), close: () => client.disconnect() };
};
`,
}

func TestRestsChangeNoNameOfAWaiterThatDependsOnItsPolls(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for _, s := range testneeds.Sample(t, 3, []statement{
		{".py", `if refusals % 400 == 399: client.delete(env.key)`, "waiter-deletes-key"},
		{".py", `if refusals: time.sleep(time.monotonic() - refused_at)`, ""},
		{".cjs", `if (refusals % 400 === 399) await client.del(env.key)`, "waiter-deletes-key"},
		{".cjs", `if (refusals) await new Promise((done) => setTimeout(done, performance.now() - refusedAt))`, ""},
	}) {
		t.Run(s.language+" "+s.code, func(t *testing.T) {
			t.Parallel()
			need(t, s.language)
			lock := writeFile(t, "lock"+s.language, strings.Replace(pollers[s.language], "STATEMENT", s.code, 1))
			builtin, copies := testneeds.Size([]string{"overrun"}, []string{"overrun", "crash"}), []string(nil)
			for _, name := range builtin {
				copies = append(copies, writeFile(t, name+".yaml", strings.Replace(string(scenarios.Text(name)), "fit: to-lock", "fit: none", 1)))
			}
			rested, polled := simrun(t, lock, builtin, "-seeds", "2"), simrun(t, lock, copies, "-seeds", "2")
			if rested.Verdict != polled.Verdict || !slices.Equal(rested.failing(), polled.failing()) {
				t.Errorf("with rests:\n%s\nwith true polls:\n%s", rested.printed, polled.printed)
			}
			if want := strings.Fields(s.want); !slices.Equal(rested.failing(), want) {
				t.Errorf("the defects are %q, want %q:\n%s", rested.failing(), want, rested.printed)
			}
		})
	}
}
