package check_test

import (
	"bytes"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/historytest"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/explain"
)

// FuzzJudge: whatever the reader accepts can be judged and told.
func FuzzJudge(f *testing.F) {
	for seed := range uint64(8) {
		h, events := historytest.Wild(seed, 60)
		f.Add(historytest.File(f, h, events))
	}
	h, events := historytest.Busy(100)
	f.Add(historytest.File(f, h, events))
	f.Fuzz(func(t *testing.T, b []byte) {
		h, events, _ := history.ReadAll(bytes.NewReader(b), "fuzz") // the events before an error count too
		violations := check.All(h, events).Violations
		for _, v := range violations[:min(5, len(violations))] {
			if len(explain.Narrate(h, events, v)) == 0 {
				t.Errorf("no story of %+v", v)
			}
		}
	})
}
