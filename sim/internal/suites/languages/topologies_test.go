//go:build ci

package languages

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/reports/results"
)

// discoveringClients has an expression for each client, by the name of its adapter.
var discoveringClients = map[string]string{
	"sentinel.py":  `redis.Sentinel([(env.host, env.sentinel_port)], sentinel_kwargs={"password": "a"}).master_for("mymaster", password="b")`,
	"cluster.py":   `redis.RedisCluster(env.host, env.port, password="b")`,
	"sentinel.cjs": `new Redis({ sentinels: [{ host: env.host, port: env.sentinelPort }], name: "orders", sentinelPassword: "a", password: "b" })`,
	"cluster.cjs":  `new Redis.Cluster([{ host: env.host, port: env.port }], { redisOptions: { password: "b" } })`,
}

// tokenLocks have their release in line 9.
var tokenLocks = map[string]string{
	".py": `import secrets, redis
options = {"lease": 30, "max_work": 2, "accept": ["minor"], OPTIONS}
def make_lock(env):
    client, token = CLIENT, [""]
    client.ping()
    def try_acquire():
        token[0] = secrets.token_hex()
        return client.set(env.key, token[0], nx=True, ex=30)
    return {"try_acquire": try_acquire, "release": lambda: client.eval(SCRIPT, 2, env.key, MARKER, token[0]) == 1}
`,
	".cjs": `const Redis = require("ioredis");
exports.options = { lease: 30000, maxWork: 2000, accept: ["minor"], OPTIONS };
exports.makeLock = async (env) => {
  const client = CLIENT.on("error", () => {});
  await client.ping();
  let token;
  return {
    tryAcquire: async () => "OK" === await client.set(env.key, token = crypto.randomUUID(), "EX", 30, "NX"),
    release: () => client.eval(SCRIPT, 2, env.key, MARKER, token),
  };
};
`,
}

// discovering writes the adapter of a sound lock. changes are pairs of a placeholder and its text.
func discovering(t *testing.T, name string, changes ...string) string {
	t.Helper()
	sound := []string{
		"CLIENT", discoveringClients[name], "OPTIONS", "", "MARKER", `env.key + ":{" + env.key + "}:marker"`,
		"SCRIPT", `"return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1], KEYS[2]) or 0"`,
	}
	return writeFile(t, name, strings.NewReplacer(append(changes, sound...)...).Replace(tokenLocks[filepath.Ext(name)]))
}

func (o outcome) wantAtRelease(t *testing.T, defect, adapter string) {
	t.Helper()
	isWanted := func(d results.Defect) bool {
		return d.Name == defect && d.Fails && strings.HasSuffix(d.Source, adapter+":9")
	}
	if !slices.ContainsFunc(o.Defects, isWanted) {
		t.Errorf("want %s at line 9:\n%s", defect, o.printed)
	}
}

func TestClientsOfSentinelAndCluster(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	names := []string{"sentinel.py", "cluster.cjs", "cluster.py", "sentinel.cjs"}
	scenarios := []string{"failover", "planned-failover", "crash", "redis-restart", "lagging-replica", "reply-lost", "scripts-lost"}
	forEach(t, testneeds.Size(names[:2], names), func(t *testing.T, name string) {
		got := simrun(t, discovering(t, name), testneeds.Size(scenarios[:1], scenarios), "-seeds", "1", "-check-determinism", "100")
		if d := got.Determinism; got.Verdict != results.Pass || d == nil || d.Runs == 0 || d.Differ > 0 {
			t.Errorf("want a pass and equal repeats, got %+v:\n%s", d, got.printed)
		}
		broken := discovering(t, name, "SCRIPT", `"return redis.call('DEL', KEYS[1])"`)
		simrun(t, broken, scenarios[:1], "-seeds", "1").wantAtRelease(t, "unchecked-release", name)
	})
}

// redis-py refuses the keys by itself, and ioredis leaves that to the Cluster.
func TestOnlyAClusterRefusesMixedSlots(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	names := []string{"cluster.py", "cluster.cjs", "sentinel.py"}
	forEach(t, testneeds.Size(names[:1], names), func(t *testing.T, name string) {
		got := simrun(t, discovering(t, name, "MARKER", `env.key + ":marker"`), []string{"sweep-tiny"}, "-seeds", "1")
		if strings.HasPrefix(name, "cluster") {
			got.wantAtRelease(t, "cross-slot", name)
		} else {
			got.wantSound(t)
		}
	})
}

// A factory that reads INFO gets the single server, on which its keys may mix slots. A client that works only with a
// Cluster gets that.
func TestINFOShowsAClusterOnlyToALockThatNeedsOne(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const plain, cluster = `redis.Redis(env.host, env.port)`, `redis.RedisCluster(env.host, env.port)`
	const asksInfo = cluster + ` if ` + plain + `.info()["cluster_enabled"] else `
	factory := discovering(t, "cluster.py", "CLIENT", asksInfo+plain, "MARKER", `env.key + ":marker"`)
	simrun(t, factory, []string{"sweep-tiny"}, "-seeds", "1").wantSound(t)
	for name, changes := range map[string][]string{
		"at the start":    {"CLIENT", asksInfo + "None"},
		"in each acquire": {"CLIENT", cluster, "client.set(env.key,", plain + `.info()["cluster_enabled"] == 1 and client.set(env.key,`},
	} {
		got := simrun(t, discovering(t, "cluster.py", changes...), []string{"sweep-tiny"}, "-seed", "1")
		if got.wantSound(t); !got.Scenarios[0].Strategies[0].Probed.ClusterSeed {
			t.Errorf("a check %s: the probe has not chosen the Cluster", name)
		}
	}
}

// handOver runs a planned failover, and returns for how long the client went on using the old primary.
func handOver(t *testing.T, adapter string) (got outcome, stayed time.Duration) {
	t.Helper()
	got = simrun(t, adapter, []string{"../processes/testdata/handover.yaml"}, "-seed", "1")
	const promotion = 2 * time.Second
	for line := range bytes.Lines(got.history(t, 0)) {
		if e := (history.Event{}); json.Unmarshal(line, &e) == nil && e.Kind == history.AtOldPrimary {
			stayed = time.Duration(e.At) - promotion
		}
	}
	return got, stayed
}

// On real servers, both clients write to the old primary until Sentinel closes their connections. A Cluster redirects them.
func TestWhoStaysOnAnOldPrimary(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	names := []string{"sentinel.py", "sentinel.cjs", "cluster.py", "cluster.cjs"}
	forEach(t, testneeds.Size(names[:2], names), func(t *testing.T, name string) {
		got, stayed := handOver(t, discovering(t, name))
		want := 10 * time.Second
		if strings.HasPrefix(name, "cluster") {
			want = 0
		}
		if stayed.Round(time.Second) != want || got.Verdict != results.Pass {
			t.Errorf("the client stays for %v, want %v and a pass:\n%s", stayed, want, got.printed)
		}
	})
}

func TestOptionsNameSentinelsPortAndGroup(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const name, client = "sentinel.py", `redis.Sentinel([("sentinel.invalid", %d)]).master_for("orders")`
	need(t, name)
	declared := discovering(t, name, "CLIENT", fmt.Sprintf(client, 5000), "OPTIONS", `"sentinel_ports": [5000], "sentinel_group": "orders"`)
	simrun(t, declared, []string{"sweep-tiny"}, "-seed", "1").wantSound(t)
	for _, c := range []struct {
		port          int
		options, want string
	}{
		{5001, `"sentinel_ports": [5000], "sentinel_group": "orders"`, "list the port in the option sentinel_ports"},
		{26379, "", "option sentinel_group"},
		{26379, `"sentinel_ports": [6379]`, "belongs to the simulated Redis"},
	} {
		adapter := discovering(t, name, "CLIENT", fmt.Sprintf(client, c.port), "OPTIONS", c.options)
		if printed, code := call(t, t.TempDir(), "sweep-tiny", "-strategy", adapter); code != exitUsage || !strings.Contains(printed, c.want) {
			t.Errorf("exit code %d, want a stop with %q:\n%s", code, c.want, printed)
		}
	}
}
