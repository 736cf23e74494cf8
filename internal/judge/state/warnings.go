package state

import (
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// This file works out what a holder could know of its loss when it decided to write.

// AnswerTime is how long a lock may take from a request to acting on its answer. It allows for several
// round trips.
func (st *State) AnswerTime() int64 {
	return After(max(int64(time.Second), st.notice), 16*min(st.trip, int64(time.Hour)))
}

func (st *State) updateWarnings(e *attempt.Event) {
	if v := st.First; v != nil {
		if st.Reader = v; st.LastFault.Seq < v.Entered.Seq {
			st.trip = max(st.trip, e.At-v.Entered.At)
		}
	}
	if c := st.Lost; c != nil && st.Watches(c) {
		c.inquiries = nil
	}
	if c := st.Who; c != nil && c.Inside {
		st.warnHolder(c, e)
	}
	if st.sender = nil; e.Kind == history.Command {
		st.sender = st.Who
	}
}

// warnHolder takes an event of a client that is inside.
func (st *State) warnHolder(c *Client, e *attempt.Event) {
	v := c.Current
	switch e.Kind {
	case history.Command:
		if st.deprived(c) && e.Request != nil && e.Request.Inquires() {
			c.inquiries = append(c.inquiries, e)
		}
	case history.Locked:
		if r := st.Reader; st.sender == c && v.Lost.Known() && r != nil && r.Follows(v) {
			v.retaken = st.Now
		}
	case history.Checked:
		switch {
		case v.retaken.Known() && e.At-v.retaken.At > st.AnswerTime():
			v.Warned = v.retaken
		case st.deprived(c) && len(c.inquiries) > 0:
			v.Warned = RefOf(v.Warning(c.inquiries, e.At, st.AnswerTime()))
		}
	}
}

// Watches reports whether the history shows how long the client's key lives.
func (st *State) Watches(c *Client) bool { return st.SeesKey() && c.Locked.Known() }

// deprived reports whether a client that has entered has lost its key.
func (st *State) deprived(c *Client) bool { return st.Watches(c) && c.Lost.Known() }
