//go:build ci

package languages

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

// cancelsItsWork has no lost(), so only the cancellation can stop its holder.
const cancelsItsWork = `from sound_asyncio import Lock, connect, options
async def make_lock(env):
    lock = Lock(connect(env.url), env.key, env.lease)
    return {"run": lock.run, "fence": lock.fence}
`

func TestTheAdviceForAsyncioStopsAHolder(t *testing.T) {
	testneeds.OnlyAtNight(t)
	need(t, ".py")
	t.Parallel()
	o := simrun(t, writeFile(t, "lock.py", cancelsItsWork), []string{"bare-extend", "last-moment", "eviction", "pause-before-write", "failed-work"}, "-seed", "1")
	o.wantSound(t)
	o.wantApplied(t)
}

func TestALockInAsyncioGetsItsOwnAdvice(t *testing.T) {
	testneeds.OnlyAtNight(t)
	need(t, ".py")
	t.Parallel()
	for file, want := range map[string]string{"wrong.py": "python-example", "wrong_asyncio.py": "asyncio-example"} {
		o := simrun(t, writeFile(t, "lock.py", mistake{defect: "no-renewal"}.adapter(file)), []string{"expiry"}, "-seed", "1")
		if !strings.Contains(o.printed, "explain "+want) {
			t.Errorf("%s: the fix does not name %s:\n%s", file, want, o.printed)
		}
	}
}

// At night, package fresh sweeps these locks on each version of their clients. Here, the timeout of each has to fire.
func TestTheRecipesForATimeoutSurviveAPartition(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	files := []string{"node-redis.mjs", "ioredis.mjs", "threads.py", "tasks.py"}
	forEach(t, files, func(t *testing.T, file string) {
		need(t, file)
		source, err := os.ReadFile(filepath.Join("..", "fresh", "testdata", "timeouts", file))
		if err != nil {
			t.Fatal(err)
		}
		o := simrun(t, writeFile(t, file, string(source)), []string{"sweep-tiny-a-set1-cut"}, "-seed", "1")
		if o.wantApplied(t); o.Verdict != results.Pass || slices.ContainsFunc(o.Defects, func(d results.Defect) bool { return !d.Minor }) {
			t.Errorf("the verdict is %s:\n%s", o.Verdict, o.printed)
		}
	})
}
