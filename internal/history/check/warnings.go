package check

import (
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// This file works out what a holder could know of its loss when it decided to write.
//
// A history has commands but no replies. A command counts as answered only if its reply can
// reveal the key's owner, no fault fired around that time, and the reply had time to arrive.

// answerTime allows for an exchange of several round trips.
func (st *state) answerTime() int64 {
	return after(max(int64(time.Second), lateNoticeProperty.bound(st.h)), 16*min(st.trip, int64(time.Hour)))
}

func (st *state) updateWarnings(e *history.Event) {
	if v := st.first; v != nil {
		if st.reader = v; st.lastFault.seq < v.entered.seq {
			st.trip = max(st.trip, e.At-v.entered.at)
		}
	}
	if c := st.lost; c != nil && st.watches(c) {
		c.inquiry = ref{}
	}
	if c := st.who; e.Kind == history.Fired {
		st.loseReplies()
	} else if c != nil && c.inside {
		st.warnHolder(c, e)
	}
	if st.sender = nil; e.Kind == history.Command {
		st.sender = st.who
	}
}

// loseReplies notes that an answer may not arrive.
func (st *state) loseReplies() {
	for _, c := range st.inside {
		if (st.who == nil || st.who == c) && st.now.at-c.inquiry.at <= st.answerTime() {
			c.inquiry = ref{}
		}
	}
}

// warnHolder takes an event of a client that is inside.
func (st *state) warnHolder(c *client, e *history.Event) {
	v := c.current
	answered := func(sent ref) bool { return sent.known() && e.At-sent.at > st.answerTime() }
	switch e.Kind {
	case history.Command:
		// A delayed command arrives when the fault ends. Its sender may have given up by then.
		calm := st.active == 0 && (!st.faulty || answered(st.lastFault))
		if calm && st.deprived(c) && !c.inquiry.known() && Inquires(e.Detail) && st.h.Keys <= 1 {
			c.inquiry = st.now
		}
	case history.Locked:
		if r := st.reader; st.sender == c && v.lost.known() && r != nil && r.follows(v) {
			v.retaken = st.now
		}
	case history.Checked:
		switch {
		case answered(v.retaken):
			v.warned = v.retaken
		case st.deprived(c) && answered(c.inquiry):
			v.warned = c.inquiry
		}
	}
}

// watches reports whether the history shows how long the client's key lives.
func (st *state) watches(c *client) bool { return st.seesKey() && c.locked.known() }

// deprived reports whether a client that has entered has lost its key.
func (st *state) deprived(c *client) bool { return st.watches(c) && c.lost.known() }

// Inquires reports whether locks use the command to renew or to check their key.
func Inquires(command string) bool {
	switch command {
	case "eval", "evalsha", "fcall", "get", "getex", "hget", "hexists", "expire", "pexpire", "expireat", "pexpireat":
		return true
	}
	return false
}
