package attempt

import (
	"testing"

	"github.com/lockchaos/simrun/internal/history"
)

func TestTheLastSendOfAnAcquire(t *testing.T) {
	for name, tt := range map[string]struct {
		version int
		second  history.Event // sent after an answered SET
		want    string        // the last send's name; an estimate has none
	}{
		"housekeeping":            {8, history.Event{Kind: history.Command, Detail: "unsubscribe", Answered: 7}, "set"},
		"a greeting that is lost": {8, history.Event{Kind: history.Command, Detail: "hello", ReplyFaults: "1"}, "hello"},
		"a lost try":              {8, history.Event{Kind: history.Undelivered, Detail: "eval"}, "eval"},
		"a failed dial":           {8, history.Event{Kind: history.Undelivered, Detail: history.Dialing}, history.Dialing},
		"a send of the service":   {8, history.Event{Kind: history.Undelivered, Detail: "get", Value: history.OfService}, ""},
		"an old history":          {7, history.Event{Kind: history.Command, Detail: "unsubscribe", Answered: 7}, ""},
	} {
		tt.second.At, tt.second.Sent, tt.second.Call, tt.second.Of = 6, 5, history.InAcquire, 1
		b := NewBuilder(history.Header{Version: tt.version, Clients: []string{"A"}}, func(*Event) {})
		for i, e := range []history.Event{
			{At: 1, Kind: history.Waiting, Sent: 5},
			{At: 3, Kind: history.Command, Detail: "set", Call: history.InAcquire, Of: 1, Sent: 2, Answered: 4},
			tt.second,
			{At: 9, Kind: history.Refused},
		} {
			e.Seq, e.Client = i+1, "A"
			b.Add(&e)
		}
		if got := b.Attempts()[0].LastAcquireSend(); got.Detail != tt.want {
			t.Errorf("%s: the last send is %+v, want %q", name, got.Event, tt.want)
		}
	}
}

// A partition holds up a renewal, which then arrives during the release.
func TestARequestBelongsToTheReleaseByWhenItWasSent(t *testing.T) {
	for name, tt := range map[string]struct {
		sent int64
		want int
	}{
		"before the release":   {4, 0},
		"as the release began": {5, 1},
		"during the release":   {6, 1},
		"at an unknown time":   {0, 1},
	} {
		b := NewBuilder(history.Header{Version: history.FormatVersion, Clients: []string{"A"}}, func(*Event) {})
		for i, e := range []history.Event{
			{At: 1, Kind: history.Waiting},
			{At: 2, Kind: history.Acquired},
			{At: 5, Kind: history.Releasing},
			{At: 7, Kind: history.Command, Detail: "eval", Of: 1, Sent: tt.sent},
			{At: 9, Kind: history.Released},
		} {
			e.Seq, e.Client = i+1, "A"
			b.Add(&e)
		}
		if got := b.Attempts()[0].ReleaseRequests().Len(); got != tt.want {
			t.Errorf("sent %s: the release has %d requests, want %d", name, got, tt.want)
		}
	}
}
