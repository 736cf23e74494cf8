package languages

import (
	"path/filepath"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

func TestAnAdapterGetsFewSeedsAndASmallCrowd(t *testing.T) {
	testneeds.InCI(t)
	need(t, ".py")
	got := simrun(t, filepath.Join(examples, "python/libraries/redis_py.py"), []string{"crash", "thundering-herd"})
	got.wantSound(t)
	timed, race := got.Scenarios[0].Strategies[0], got.Scenarios[1].Strategies[0]
	if timed.Runs != 1 || race.Runs != 3 || race.Sections != 3*8 {
		t.Errorf("crash has %d runs, and the herd %d with %d sections; want 1, and 3 with 24", timed.Runs, race.Runs, race.Sections)
	}
}
