//go:build ci

package playground

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

func TestRepairsLeadEachPresetToNoDefects(t *testing.T) {
	catalog := NewCatalog()
	for _, preset := range testneeds.Sample(t, len(catalog.Presets), catalog.Presets) {
		lock := preset.Text
		for i := 0; i < len(catalog.Stories); i++ {
			s := Setup{Lock: lock, Scenario: catalog.Stories[i].Name}
			v, _ := ask[Verdict](t, "judge", s)
			if len(v.Causes) == 0 || v.Causes[0].Kind != verdict.Defect {
				continue
			}
			s.Cause = v.Causes[0].Name
			mends, _ := ask[[]lockspec.Mend](t, "mends", s)
			at := slices.IndexFunc(mends, func(m lockspec.Mend) bool {
				v, r := ask[Verdict](t, "judge", Setup{Lock: m.Text, Scenario: s.Scenario})
				return r.Error == "" && !slices.ContainsFunc(v.Causes, func(c Cause) bool { return c.Name == s.Cause })
			})
			if at < 0 {
				t.Errorf("%s: nothing repairs %s in %s", preset.Name, s.Cause, s.Scenario)
				continue
			}
			t.Logf("%s: %s in %s: %q", preset.Name, s.Cause, s.Scenario, mends[at].Advice)
			lock, i = mends[at].Text, -1 // a repair may uncover a defect in an earlier scenario
		}
	}
}
