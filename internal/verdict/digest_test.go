package verdict

import (
	"testing"

	"github.com/lockchaos/simrun/scenarios"
)

// Baselines store digests. If the way to compute them changed, every scenario would seem
// replaced, and no count would be compared.
func TestDigestIsStable(t *testing.T) {
	sc, err := scenarios.Load("gc-pause")
	if err != nil {
		t.Fatal(err)
	}
	const stored = "464cfe83af07"
	edited := *sc
	edited.Summary, edited.Expect = "Other words.", nil
	if got := Digest(&edited); got != stored {
		t.Errorf("got %s, want %s", got, stored)
	}
	edited.Work.Max *= 2
	if Digest(&edited) == stored {
		t.Error("longer work has the same digest")
	}
}
