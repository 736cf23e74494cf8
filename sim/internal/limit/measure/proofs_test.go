//go:build ci

package measure

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

// No run before the guarantee has an outage, so only the guarantee shows that nothing stops this holder.
func TestADefectThatOnlyTheGuaranteeProvesFailsUnlessAccepted(t *testing.T) {
	g, f := passedSpec(t, renewingSpec+"lease: 30s\nmax-work: 100s\n")
	r, err := withGuarantee(t.Context(), g, f)
	if err != nil || r.Verdict != results.Fail || len(r.Guarantees) > 0 {
		t.Fatalf("got the verdict %s and %d guarantees, want a failure and none: %v", r.Verdict, len(r.Guarantees), err)
	}
	open, proofs := openDefects(r.Defects), r.Scenarios[1:]
	if !slices.Contains(open, "no-deadline") || len(proofs) > len(open) {
		t.Errorf("got %d proofs of %v, want no-deadline, and at most one proof of each defect", len(proofs), open)
	}
	for _, sc := range proofs {
		if sc.Verdict != results.Fail || !strings.HasPrefix(sc.Name, "limit-") {
			t.Errorf("the proof %s has the verdict %s", sc.Name, sc.Verdict)
		}
	}
	t.Run("accepted", func(t *testing.T) {
		testneeds.OnlyAtNight(t)
		g.Lock.Accept = open
		accepting, err := withGuarantee(t.Context(), g, f)
		if err != nil || accepting.Verdict != results.Pass || len(accepting.Guarantees) != 1 {
			t.Errorf("with %v accepted, got the verdict %s and %d guarantees: %v", open, accepting.Verdict, len(accepting.Guarantees), err)
		}
	})
}
