//go:build ci

package languages

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// Each handler takes the last two of three servers, and skips the release if its work fails.
func TestACallerOfAQuorumLock(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for file, text := range map[string]string{
		"lock.py": `import redis
options = {"quorum": True}
def make_lock(env):
    servers = [redis.Redis(env.host, port) for port in env.ports[1:]]
    def run(work, timeout):
        if all(s.set(env.key, env.owner, nx=True, ex=30) for s in servers):
            work()
            for s in reversed(servers): s.delete(env.key)
    return {"run": run}
`,
		"lock.mjs": `import { Redis } from "ioredis";
export const options = { quorum: true };
export function makeLock(env) {
  const servers = env.ports.slice(1).map((port) => new Redis(port, env.host));
  return { async run(work) {
    for (const s of servers) if (!(await s.set(env.key, env.owner, "EX", 30, "NX"))) return;
    await work();
    for (const s of [...servers].reverse()) await s.del(env.key);
  } };
}
`,
		"Run.java": `import redis.clients.jedis.*;
class Run {
  static Object options = java.util.Map.of("quorum", true);
  final java.util.List<Jedis> servers = new java.util.ArrayList<>();
  final simrun.Env env;
  Run(simrun.Env env) {
    this.env = env;
    for (int port : env.ports()) servers.add(new Jedis(env.host(), port));
    servers.remove(0);
  }
  void run(Runnable work, java.time.Duration timeout) {
    for (var s : servers) if (s.set(env.key(), env.owner(), new redis.clients.jedis.params.SetParams().nx().ex(30)) == null) return;
    work.run();
    for (int i = servers.size() - 1; i >= 0; i--) servers.get(i).del(env.key());
  }
}
`,
	} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			need(t, file)
			path := writeFile(t, file, text)
			if filepath.Ext(file) == ".java" {
				path = besideExamples(t, path)
			}
			if o := simrun(t, path, []string{"failed-work"}, "-seed", "1"); !slices.Equal(o.failing(), []string{"error-skips-release"}) {
				t.Errorf("want only error-skips-release:\n%s", o.printed)
			}
		})
	}
}
