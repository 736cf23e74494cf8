package attempt

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
)

// This file says whose token a request carries. Histories before version 5 and live runs have no numbers
// of tokens. They show only that a client has presented the token of the key's owner.

// chooseToken sets the token of an attempt that has got the lock. An acquire may draw one for each try, and
// tries overtake each other. So it is the token that the most servers had confirmed, up to a majority, and
// of those the one whose answer came last.
func (r *Run) chooseToken(t *Attempt) {
	confirmed := slices.DeleteFunc(slices.Clone(t.Requests().Events), func(e *Event) bool {
		return e.Reply != history.Held || e.Answered == 0 || e.Answered > t.Acquired.At
	})
	slices.SortStableFunc(confirmed, func(a, b *Event) int { return cmp.Compare(a.Answered, b.Answered) })
	servers, most := map[int][]int{}, 0 // by token
	for _, e := range confirmed {
		if !slices.Contains(servers[e.Token], e.Server) {
			servers[e.Token] = append(servers[e.Token], e.Server)
		}
		if n := min(len(servers[e.Token]), r.Header.Majority()); n >= most {
			t.Token, most = e.Token, n
		}
	}
	r.granted[t.Token] = true
}

// hasSpentToken reports whether the request carries the token of a try that its acquire has replaced.
// Redis's answer about that token says nothing about the holder's lease.
func (q *Request) hasSpentToken() bool {
	other := q.Token > 0 && q.Attempt.Token > 0 && !q.Attempt.granted[q.Token]
	return other || q.IsAbandoned()
}

// CleansUp reports whether the request follows a call or a try that has failed.
func (q *Request) CleansUp() bool {
	if q.Call != history.InBackground {
		return q.Call == history.InCleanUp
	}
	return q.hasSpentToken() || q.mayFollowLostTry()
}

// tokenOf returns the token of the request behind an event, or 0. e may be nil.
func tokenOf(e *Event) int {
	if e.Command() == nil {
		return 0
	}
	return e.Request.Token
}

// OfAnotherTry reports whether a grant may have another token than the one that its attempt holds.
func (e *Event) OfAnotherTry() bool { return tokenOf(e) == 0 || tokenOf(e) != e.Attempt.Token }

// HasBorrowedToken reports whether the request behind an event carries the token of another hold, which no try of its
// own attempt has sent. The two acquires then had different tokens.
func (e *Event) HasBorrowedToken() bool {
	t, token := e.Attempt, tokenOf(e)
	if token == 0 || t.Token == 0 || token == t.Token || !t.granted[token] {
		return false
	}
	return !slices.ContainsFunc(t.Requests().UpTo(t.Acquired).Events, func(try *Event) bool { return try.Token == token })
}

// PresentsToken reports whether the attempt has used the token or the key of another client's grant as its
// own, up to an event. Without tokens, a request whose thread is not known may have.
func (t *Attempt) PresentsToken(grant, until *Event) bool {
	if t.Log().After(t.Asked).UpTo(until).Last(By(t.Thread, history.SameToken, history.Joined, history.Renewed)) != nil {
		return true
	}
	last := t.LastRequest(until)
	if tokenOf(last) > 0 && tokenOf(grant) > 0 {
		return tokenOf(last) == tokenOf(grant)
	}
	return last == nil || last.Attempt.Thread != t.Thread
}

// TokenOfOtherProcess returns the event that shows that the attempt and a client of another process used
// one token, up to an event. It returns nil if there is none.
func (t *Attempt) TokenOfOtherProcess(until *Event) *Event {
	same := t.Log().After(t.Asked).UpTo(until).Last(Is(history.SameToken))
	if betweenProcesses.Match(same) {
		return same
	}
	if len(t.threads) == 0 || !t.PresentsToken(t.Latest(At(until), Is(history.Locked)), until) {
		return nil
	}
	return t.LogOfProcess(t.Thread).Last(betweenProcesses)
}

// ComparedToken returns the event that shows that an acquire read its own token in another process's
// grant, or nil. The history notes an equal token once for each key, maybe in an earlier attempt.
func (t *Attempt) ComparedToken(grant *Event) *Event {
	if !isRead.Match(t.LastRequest(t.Acquired)) {
		return nil
	}
	return t.Log().After(grant).UpTo(t.Entered).Last(betweenProcesses)
}

// LaterSharedToken returns the first event after another that shows that the attempt's process shares its
// token, or nil. A client that compares the token itself shows it only with its next acquire.
func (t *Attempt) LaterSharedToken(after *Event) *Event {
	return t.LogOfProcess(t.Thread).After(after).First(betweenProcesses)
}

var betweenProcesses = Where("between processes", func(e *Event) bool { return !SameProcess(e.Client, e.Owner) }, history.SameToken)

// TokenOfSibling returns the event that shows that two threads of the process used one token during this
// attempt, or nil.
func (t *Attempt) TokenOfSibling(until *Event) *Event {
	same := t.LogOfProcess(t.Thread).After(t.Asked).UpTo(until).Last(Is(history.SameToken))
	if same == nil || !SameProcess(same.Client, same.Owner) {
		return nil
	}
	return same
}
