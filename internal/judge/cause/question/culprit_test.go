package question

import (
	"testing"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/check"
)

func TestALeakStandsAtTheLocksOwnSubscription(t *testing.T) {
	asked := history.Event{Kind: history.Waiting}
	own := history.Event{Kind: history.Command, Detail: "subscribe", Call: history.InAcquire, Of: 1}
	restored := history.Event{Kind: history.Command, Detail: "subscribe", Call: history.InBackground}
	for name, tt := range map[string]struct {
		events []history.Event
		want   int
	}{
		"restored later":         {[]history.Event{asked, own, restored}, 2},
		"subscribed again":       {[]history.Event{asked, own, restored, own}, 4},
		"only in the background": {[]history.Event{asked, restored}, 2},
	} {
		b := attempt.NewBuilder(history.Header{Version: 7, Clients: []string{"A"}}, func(*attempt.Event) {})
		for i, e := range tt.events {
			e.Seq, e.At, e.Client = i+1, int64(i+1), "A"
			b.Add(&e)
		}
		b.Flush()
		got := breachOf(b.Run, &check.Violation{At: 10, Left: history.LeftSubscription}).Culprit()
		if got == nil || got.Seq != tt.want {
			t.Errorf("%s: got %+v, want event %d", name, got, tt.want)
		}
	}
}
