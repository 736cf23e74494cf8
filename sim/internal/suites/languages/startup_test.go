//go:build ci

package languages

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/reports/results"
)

// exitsUntil is a sound lock in a service that exits at an error of its client, unless that has had the event EVENT.
const exitsUntil = `const { Redis } = require("ioredis");
const redis = new Redis({ connectTimeout: 1000, socketTimeout: 2000, maxRetriesPerRequest: 0 });
let started = false;
redis.on("EVENT", () => (started = true)).on("error", () => started || process.exit(1));
exports.options = { lease: 10_000, maxWork: "200ms", accept: ["minor"] };
exports.makeLock = (env) => ({
  async run(work) {
    const token = crypto.randomUUID();
    if (!(await redis.set(env.key, token, "PX", 10_000, "NX"))) throw new Error("busy");
    try {
      await work();
    } finally {
      await redis.eval("return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])", 1, env.key, token);
    }
  },
});
`

const earlyPartition = `name: early
summary: A client is cut off as it starts.
clients: 2
sections: 2
lease: 10s
work: 100ms
faults:
  - partition: {for: 5s, on: waiting, nth: 1}
`

func TestAClientConnectsBeforeTheFirstFault(t *testing.T) {
	need(t, ".cjs")
	t.Parallel()
	early := writeFile(t, "early.yaml", earlyPartition)
	until := func(event string) string {
		return writeFile(t, "lock.cjs", strings.Replace(exitsUntil, "EVENT", event, 1))
	}
	if o := simrun(t, until("ready"), []string{"after-loss", early}, "-seed", "1"); o.Verdict != results.Pass {
		t.Errorf("a service that exits only at its start does not pass:\n%s", o.printed)
	}
	if o := simrun(t, until("never"), []string{early}, "-seed", "1"); !slices.Contains(o.failing(), "exits-on-error") {
		t.Errorf("a service that exits at any error is not blamed:\n%s", o.printed)
	}
}
