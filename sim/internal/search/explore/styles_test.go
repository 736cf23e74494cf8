package explore

import (
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

const (
	alone     = "clients: 1\nlease: 2s\nwork: 2s\n"
	deleted   = alone + "faults: [delete: {keys: lock, on: entered}]\n"
	slowWrite = "clients: 2\nlease: 2s\nwork: 1ms\nfaults: [delayed-write: {by: 4s, on: entered}]\n"
	closed    = "clients: 1\nlease: 900ms\nwork: 1ms\nclient: {close: inside}\n"
)

// styles are registered locks with another reference or timing. Each violates a property in its scenario.
var styles = []struct {
	name, base, like string
	lease, renew     time.Duration
	scenario         string
	want             results.Verdict
	inCI             bool
}{
	{"like token", "token", "token", 0, 0, longWork, results.Pass, false},
	{"worse than token", "naive", "token", 0, 0, longWork, results.Fail, true},
	{"worse than watchdog", "token", "watchdog", 0, 0, longWork, results.Fail, true},
	{"worse than fenced", "guarded", "fenced", 0, 0, lateWrite, results.Fail, true},
	{"never renews", "guarded", "", 2 * time.Second, 0, slowWrite, results.Pass, true},
	{"renews late", "guarded", "", 2 * time.Second, 1600 * time.Millisecond, deleted, results.Pass, true},
	{"own lease", "guarded", "", 8 * time.Second, time.Second, closed, results.Pass, false},
	{"lease of hours", "guarded", "", 8 * time.Hour, time.Second, closed, results.Fail, true},
	{"lease of milliseconds", "token", "", 2 * time.Millisecond, time.Millisecond, longWork, results.Fail, true},
	{"own lease and a mistake", entersOnSignal, "", 8 * time.Second, time.Second, "clients: 3\nwork: 5s\n", results.Fail, true},
}

// RegisterStyles registers the styles, for TestMain.
func RegisterStyles() {
	for _, style := range styles {
		s, _ := strategy.Lookup(style.base)
		s.Name, s.Like = style.name, style.like
		if build := strategy.ConstructorOf(s); style.lease > 0 {
			s.New = func(e strategy.Env) (lock.Locker, error) {
				if e.Lease, e.Renew = style.lease, style.renew; e.Renew == 0 {
					return lock.NewGuarded(e.Redis, e.Key, lock.WithLease(e.Lease), lock.WithJitter(e.Jitter), lock.WithoutRenewal())
				}
				return build(e)
			}
		}
		strategy.Register(s)
	}
}

func TestOnlyADefectFailsALock(t *testing.T) {
	for _, style := range styles {
		t.Run(style.name, func(t *testing.T) {
			if style.inCI {
				testneeds.InCI(t)
			}
			r := judged(t, style.name, 1, 0, style.scenario)
			if v, why := r.Verdict(); v != style.want || len(r.Found) == 0 {
				t.Fatalf("%s: %s: %+v", v, why, r.Found)
			}
			if f := r.Found[0]; style.want == results.Pass && f.Verdict != Inherent && f.AvoidableBy == "" {
				t.Errorf("the finding does not name the better lock: %+v", f)
			}
		})
	}
}
