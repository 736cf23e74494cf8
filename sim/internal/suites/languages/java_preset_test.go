//go:build ci

package languages

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

// defaultRedisson is an RLock with the library's default timeouts, retries, pings and pool. It takes the lease in seconds.
const defaultRedisson = `class Lock {
  static Object options = java.util.Map.of("lease", java.time.Duration.ofSeconds(%d), "reentrant", true);
  final org.redisson.api.RLock lock;
  Lock(simrun.Env env) {
    var config = new org.redisson.config.Config().setLockWatchdogTimeout(env.lease().toMillis()).setThreads(2).setNettyThreads(2);
    config.useSingleServer().setAddress("redis://" + env.host() + ":" + env.port()).setDatabase(env.db());
    lock = org.redisson.Redisson.create(config).getLock(env.key());
  }
  boolean acquire(java.time.Duration timeout) throws InterruptedException {
    return lock.tryLock(timeout.toMillis(), java.util.concurrent.TimeUnit.MILLISECONDS);
  }
  void release() { lock.unlock(); }
}
`

// The leases are the library's default, and the one at which its retries of a renewal take a third of the lease.
func TestThePresetSurvivesNoMoreThanRedisson(t *testing.T) {
	testneeds.TakesMinutes(t)
	t.Parallel()
	need(t, ".java")
	for _, seconds := range testneeds.Rotation(t, 1, []int{30, 60}) {
		t.Run(fmt.Sprint(seconds, "s"), func(t *testing.T) {
			adapter := writeFile(t, "Lock.java", fmt.Sprintf(defaultRedisson, seconds))
			spec := writeFile(t, "preset.yaml", fmt.Sprintf("%slease: %ds\n", lockspec.PresetText("redisson"), seconds))
			library, preset := guaranteeOf(t, adapter), guaranteeOf(t, spec)
			for _, theirs := range library.Limits {
				ours, measured := preset.Limit(theirs.Kind)
				t.Logf("%s: the preset has %v ms, and the library %v ms", theirs.Kind, ours.SafeMS, theirs.SafeMS)
				if !measured || ours.Unknown != "" || theirs.Unknown != "" {
					t.Errorf("%s is not measured: the preset has %+v, and the library %+v", theirs.Kind, ours, theirs)
				}
				if theirs.Harm != "" && ours.SafeMS > theirs.SafeMS {
					t.Errorf("%s: the preset keeps one holder for longer; the library does not in %s", theirs.Kind, theirs.Replay)
				}
				if d := theirs.Data; d != nil && d.BreaksMS > 0 && (ours.Data == nil || ours.Data.SafeMS > d.SafeMS) {
					t.Errorf("%s: the limits for right data are %+v for the preset, and %+v for the library", theirs.Kind, ours.Data, d)
				}
			}
		})
	}
}

// guaranteeOf accepts the defects that Redisson and its preset have, because only a lock that passes gets a guarantee.
func guaranteeOf(t *testing.T, lock string) results.LockGuarantee {
	t.Helper()
	got := simrun(t, lock, []string{"all"}, "-seeds", "1", "-sweep", "0", "-accept", "library,minor,loss-not-reported,release-leaves-key")
	if len(got.Guarantees) != 1 || len(got.Guarantees[0].Limits) == 0 {
		t.Fatalf("%s has no guarantee:\n%s", filepath.Base(lock), got.printed)
	}
	return got.Guarantees[0]
}
