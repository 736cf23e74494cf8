//go:build ci

package languages

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

// The starter hands lock.release itself to simrun, so that request has no line of the user's.
func TestLibraryAcceptsFlawsInEachStyleOfPython(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for name, tt := range map[string]struct{ adapter, scenario, flaw string }{
		"a bound method":        {filepath.Join(examples, "python/libraries/redis_py.py"), "refused-release", "release-not-retried"},
		"the caller's deadline": {filepath.Join(testdata, "rightuses/python/short_work.py"), "cancelled-acquire", "acquire-leaves-key"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			need(t, tt.adapter)
			o := simrun(t, tt.adapter, []string{tt.scenario}, "-seeds", "1", "-accept", "library")
			isFlaw := func(d results.Defect) bool { return d.Name == tt.flaw && d.FlawOf == "redis-py" }
			if o.Verdict != results.Pass || !slices.ContainsFunc(o.Defects, isFlaw) {
				t.Errorf("the verdict is %s:\n%s", o.Verdict, o.printed)
			}
		})
	}
}

func TestALibrarysContextManagerStandsAtTheAdaptersLine(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	adapter := writeFile(t, "update.py", `from datetime import timedelta
import redis
options = {"accept": ["minor", "library"], "max_work": timedelta(seconds=10)}


def make_lock(env):
    client = redis.Redis(env.host, env.port, db=env.db)
    return {"hold": lambda timeout: client.lock(env.key, timeout=5, blocking_timeout=timeout)}
`)
	need(t, adapter)
	o := simrun(t, adapter, []string{"expiry"}, "-seeds", "1")
	if len(o.Defects) == 0 || o.Defects[0].Name != "no-renewal" || filepath.Base(o.Defects[0].OwnLine()) != "update.py:8" {
		t.Errorf("want no-renewal at update.py:8:\n%s", o.printed)
	}
}

// redis-py gives up one poll before its time is up. With a short lease, that is soon after the scenario's fault.
func TestAnEarlyTimeoutCounts(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	adapter := writeFile(t, "short.py", `import redis

options = {"accept": ["minor", "library"], "lease": 9}


def make_lock(env):
    client = redis.Redis(env.host, env.port, db=env.db)
    return {"hold": lambda timeout: client.lock(env.key, timeout=9, blocking_timeout=timeout)}
`)
	need(t, adapter)
	if o := simrun(t, adapter, []string{"failed-acquire"}, "-seeds", "1"); o.Verdict != results.Pass {
		t.Errorf("the verdict is %s:\n%s", o.Verdict, o.printed)
	}
}

func TestAPassSaysThatReentryNeedsItsOption(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	adapter := filepath.Join(examples, "python/lock.py")
	need(t, adapter)
	if o := simrun(t, adapter, []string{"reentrant", "try-lock"}, "-seed", "1"); !strings.Contains(o.printed, "reentrant, set") {
		t.Errorf("want a note on the option reentrant:\n%s", o.printed)
	}
}

// With this seed, Redis restarts between the SCRIPT LOAD of redis-py and its second EVALSHA.
func TestAScriptThatIsLostAfterItsReloadIsNoDefect(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	adapter := filepath.Join(examples, "python/lock.py")
	need(t, adapter)
	o := simrun(t, adapter, []string{"limit-down500ms-any-work2s-lease30s"}, "-seed", "1000000000010")
	if o.Verdict != results.Pass || len(o.Defects) != 1 || o.Defects[0].Name != "release-not-retried" {
		t.Errorf("want a pass with release-not-retried, but the verdict is %s:\n%s", o.Verdict, o.printed)
	}
}
