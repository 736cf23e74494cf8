//go:build ci

package explore

import (
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

func TestTheVerdictDoesNotDependOnTheTimeToJudge(t *testing.T) {
	verdicts := map[string]results.Verdict{
		"guarded": results.Pass, "fenced": results.Pass, "redlock": results.Pass,
		"fencing/plain-delete": results.Fail, "fencing/renewal-unread": results.Fail, "fencing/enters-on-refusal": results.Fail,
	}
	for _, lock := range testneeds.Size([]string{"guarded"}, testneeds.Sample(t, 3, sortedKeys(verdicts))) {
		t.Run(lock, func(t *testing.T) {
			r := judged(t, lock, testneeds.Size(20, 300), noTime, lateWrite)
			if v, why := r.Verdict(); v != verdicts[lock] {
				t.Errorf("%s: %s: %s", v, why, Tally(r.Found))
			}
		})
	}
}
