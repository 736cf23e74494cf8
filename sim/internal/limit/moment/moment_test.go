package moment

import (
	"math"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
)

func TestASeedGivesItsMomentBack(t *testing.T) {
	for kind := First; kind <= lastKind; kind++ {
		for _, want := range []Moment{{Staging: Staging{Kind: kind}}, {Staging{kind, MaxFaults - 1, MaxParts, maxDraws - 1, MaxAfter, true}, maxPoints - 1}, {Staging{kind, 1, 2, 3, 5, false}, 4}} {
			if got, ok := Of(want.Seed()); !ok || got != want {
				t.Errorf("seed %d gives %+v, want %+v", want.Seed(), got, want)
			}
		}
	}
}

func TestOtherSeedsAreNoMoments(t *testing.T) {
	for _, seed := range []uint64{0, 1, history.AtEntry.Seed(), history.BeforeEnd.Seed(), 999_999_999_999, 9_000_000_000_000, math.MaxUint64} {
		if m, ok := Of(seed); ok {
			t.Errorf("seed %d gives %+v", seed, m)
		}
	}
}
