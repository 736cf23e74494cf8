//go:build ci

package cause

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

func TestALongRunForgetsEventsButNoCause(t *testing.T) {
	const sections = attempt.Window / 3
	parts := [][]step{enters(0, "A"), suffers("A", "pause", 1, sections+40), does(30, "A", history.Expired)}
	for i := range sections {
		at := float64(31 + i)
		parts = append(parts, enters(at, "B"), does(at+0.5, "B", history.Left, history.Releasing, history.Unlocked, history.Released))
	}
	j := play(parts...)
	if got := overlaps(j); !slices.Equal(got, []string{"overlap paused-holder"}) || j.run.LogOf("B").Len() > attempt.Window {
		t.Errorf("got %q, and kept %d events", got, j.run.LogOf("B").Len())
	}
}
