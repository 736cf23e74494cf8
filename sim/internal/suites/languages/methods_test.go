//go:build ci

package languages

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// byHand has a lock in each language that never renews by itself. Its holder extends it and asks it.
var byHand = map[string]string{
	".py": `import redis
def make_lock(env):
    client = redis.Redis(env.host, env.port)
    lock = client.lock(env.key, timeout=env.lease, sleep=1)
    return {
        "acquire": lambda timeout: lock.acquire(blocking_timeout=timeout), "try_acquire": lambda: lock.acquire(blocking=False),
        "release": lock.release, "extend": lambda time: lock.extend(time, replace_ttl=True), "held": lock.owned, "close": client.close,
    }
`,
	".mjs": `import { Redis } from "ioredis";
const ifOwner = (command) => "return redis.call('GET', KEYS[1]) == ARGV[1] and " + command + " or 0";
export default (env) => {
  const client = new Redis(env.url);
  let token;
  return {
    tryAcquire: async () => (await client.set(env.key, (token = crypto.randomUUID()), "PX", env.lease, "NX")) === "OK",
    release: () => client.eval(ifOwner("redis.call('DEL', KEYS[1])"), 1, env.key, token),
    extend: (time) => client.eval(ifOwner("redis.call('PEXPIRE', KEYS[1], ARGV[2])"), 1, env.key, token, time),
    held: async () => (await client.get(env.key)) === token,
    close: () => client.disconnect(),
  };
};
`,
}

func TestOptionalMethods(t *testing.T) {
	t.Parallel()
	const common = "summary: A case.\nclients: 2\nsections: 1\nlease: 3s\nthink: 0s\n"
	for _, language := range []string{".py", ".mjs"} {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			need(t, language)
			lock := writeFile(t, "lock"+language, byHand[language])
			extends := writeFile(t, "extends.yaml", "name: extends\n"+common+"work: 5s\nclient: {extend: 1s, acquire: try}\n")
			asks := writeFile(t, "asks.yaml", "name: asks\n"+common+"work: 1s\nfaults: [delete: {keys: lock, on: entered, after: 100ms}]\n")
			closes := writeFile(t, "closes.yaml", "name: closes\n"+common+"work: 1s\nclient: {close: inside}\n")
			o := simrun(t, lock, []string{extends, asks, closes}, "-seed", "1")
			o.wantApplied(t)
			if slices.Contains(o.failing(), "no-renewal") || o.Scenarios[0].Strategies[0].Sections != 2 || len(o.Scenarios[0].Strategies[0].Violations) > 0 {
				t.Errorf("extend did not keep the lock:\n%s", o.printed)
			}
			if o.Scenarios[1].Strategies[0].Aborted == 0 {
				t.Errorf("held did not stop the holder whose key was gone:\n%s", o.printed)
			}
			if cell := o.Scenarios[2].Strategies[0]; cell.UnknownRuns > 0 || len(cell.Findings) > 0 {
				t.Errorf("close failed:\n%s", o.printed)
			}
		})
	}
}

// By default, ioredis waits for as long as the connection to a hung primary lasts. The waiter is silent
// meanwhile, but it does not back off.
func TestARequestWithoutTimeoutIsNoBackoff(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	lock := filepath.Join(examples, "node", "libraries", "redlock.mjs")
	need(t, lock)
	o := simrun(t, lock, []string{"sweep-tiny-eval1-failover", "sweep-brisk-evalsha5-failover"}, "-seeds", "1")
	if !slices.Equal(o.failing(), []string{"ignores-context"}) {
		t.Errorf("the defects are %v:\n%s", o.failing(), o.printed)
	}
}
