package required

import (
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

func TestARefusalShortlyBeforeItsDeadlineIsATimeout(t *testing.T) {
	for allowed, want := range map[time.Duration]bool{150 * time.Millisecond: true, time.Minute: false} {
		all := events(t, "1 B fired 1s; 2 B over; 2 B waiting; 2 B refused")
		asked, refused := all[2], all[3]
		asked.Deadline, refused.At = asked.At+int64(allowed), asked.At+int64(100*time.Millisecond)

		var tracker attempt.Tracker
		st := state.New(history.Header{Happens: []string{"timed-out"}}, 0)
		w := NewWitness(st)
		for _, raw := range all {
			e := tracker.Follow(raw)
			st.Update(e)
			w.Event(e)
		}
		if w.timedOut != want {
			t.Errorf("a refusal after 100ms of %v is a timeout: %v", allowed, w.timedOut)
		}
	}
}
