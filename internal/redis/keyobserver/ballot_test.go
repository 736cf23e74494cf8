package keyobserver

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/history"
)

// The lock is whose key a majority of the servers holds.
func TestBallot(t *testing.T) {
	const lease = int64(30 * time.Second)
	locked := func(who string) history.Event { return history.Event{Kind: history.Locked, Client: who, Dur: lease} }
	unlocked := func(by, owner string) history.Event {
		return history.Event{Kind: history.Unlocked, Client: by, Owner: owner}
	}
	expired := func(owner string) history.Event { return history.Event{Kind: history.Expired, Owner: owner} }
	renewed := func(by, owner string) history.Event {
		return history.Event{Kind: history.Renewed, Client: by, Owner: owner, Dur: lease}
	}
	type vote struct {
		server int
		event  history.Event
		after  time.Duration // since the vote before
	}
	tests := map[string]struct {
		votes []vote
		want  []string
	}{
		"from the second of three on": {
			[]vote{{0, locked("A"), 0}, {1, locked("A"), time.Millisecond}, {2, locked("A"), time.Millisecond}},
			[]string{"locked A 29.999s by servers 1, 2 of 3"},
		},
		"nobody has one of a split vote": {
			[]vote{{0, locked("A"), 0}, {1, locked("B"), 0}, {2, locked("C"), 0}, {1, unlocked("B", "B"), 0}},
			nil,
		},
		"until the second last key is gone": {
			[]vote{{0, locked("A"), 0}, {1, locked("A"), 0}, {2, locked("A"), 0}, {0, unlocked("A", "A"), 0}, {1, unlocked("A", "A"), 0}, {2, unlocked("A", "A"), 0}},
			[]string{"locked A 30s by servers 1, 2 of 3", "unlocked A A servers 3 of 3"},
		},
		"a server forgets, and another client takes its key": {
			[]vote{{0, locked("A"), 0}, {1, locked("A"), 0}, {2, locked("B"), 0}, {1, expired("A"), 0}, {1, locked("B"), 0}},
			[]string{"locked A 30s by servers 1, 2 of 3", "expired A servers 1 of 3", "locked B 30s by servers 2, 3 of 3"},
		},
		"another removes the key": {
			[]vote{{0, locked("A"), 0}, {1, locked("A"), 0}, {1, unlocked("B", "A"), 0}},
			[]string{"locked A 30s by servers 1, 2 of 3", "unlocked B A servers 1 of 3"},
		},
		"renewed once a majority is, and once a round": {
			[]vote{
				{0, locked("A"), 0}, {1, locked("A"), 0}, {2, locked("A"), 0},
				{0, renewed("A", "A"), 10 * time.Second}, {1, renewed("A", "A"), time.Millisecond}, {2, renewed("A", "A"), time.Millisecond},
			},
			[]string{"locked A 30s by servers 1, 2 of 3", "renewed A A 29.999s"},
		},
		"a minority renews nothing": {
			[]vote{{0, locked("A"), 0}, {0, renewed("A", "A"), time.Second}, {0, renewed("B", "A"), time.Second}},
			nil,
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var got []string
				b := NewBallot(3, 1, true, func(e history.Event) {
					if e.Kind == history.Voted {
						return
					}
					text := string(e.Kind)
					for _, part := range []string{e.Client, e.Owner} {
						if part != "" {
							text += " " + part
						}
					}
					if e.Dur > 0 {
						text += " " + time.Duration(e.Dur).String()
					}
					if e.Kind == history.Locked {
						text += " by"
					}
					if e.Detail != "" {
						text += " " + e.Detail
					}
					got = append(got, text)
				})
				for _, v := range tt.votes {
					time.Sleep(v.after)
					b.count(v.server, v.event)
				}
				if diff := cmp.Diff(tt.want, got); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
			})
		})
	}
}

// A lock that does not span the servers is decided by the first, event by event.
func TestBallotOfOne(t *testing.T) {
	var got []history.Event
	b := NewBallot(3, 1, false, func(e history.Event) { got = append(got, e) })
	there := func() State { return State{There: true, Value: "a"} }
	first, second := b.Observe(there, Slack{}), b.Observe(there, Slack{})
	second.Try()
	second.Sync("B")
	if b.Unkept() {
		t.Error("a command on the second server counts as one for the key")
	}
	first.Sync("A")
	if diff := cmp.Diff([]history.Event{{Kind: history.Locked, Client: "A"}}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
