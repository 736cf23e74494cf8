package question

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// This file has the facts by which a rule tests its claim: who sent a request, what the sender had read, and
// what Redis answered. Each is false or nil if the history does not show it.

var (
	isScript        = attempt.IsCommand("eval", "evalsha", "fcall")
	isSet           = attempt.IsCommand("set", "setex", "psetex")
	readsOwner      = attempt.IsCommand("get", "hget", "hexists", "hgetall")
	hasAttempt      = attempt.Where("has an attempt", func(e *attempt.Event) bool { return e.Of > 0 }, history.Command)
	isRefusedScript = attempt.Where("refused script", func(e *attempt.Event) bool {
		return isScript.Match(e) && e.Call == history.InAcquire && e.Reply == history.NotHeld
	}, history.Command)
)

// gotNothing reports whether Redis answered a request with nil or 0. The request may be nil.
func gotNothing(e *attempt.Event) bool {
	return e != nil && (e.Result == history.NilResult || e.Result == history.ZeroResult)
}

// foundNoKey reports whether a read showed that the lock's key was absent. The read may be nil.
func foundNoKey(read *attempt.Event) bool {
	return attempt.IsCommand("get", "exists").Match(read) && gotNothing(read) && read.Keys == "1"
}

// IsRefusedSet reports whether Redis told a SET or SETNX that the key was taken. The request may be nil.
func IsRefusedSet(e *attempt.Event) bool {
	return attempt.IsCommand("set", "setnx").Match(e) && gotNothing(e)
}

// tokenOf returns the token of the request behind an event, or 0. The event may be nil.
func tokenOf(e *attempt.Event) int {
	if e.Command() == nil {
		return 0
	}
	return e.Request.Token
}

// scriptHasTokenOf reports whether a script with the token of a grant had an effect. A check of the owner passes then.
func scriptHasTokenOf(effect, grant *attempt.Event) bool {
	return isScript.Match(effect.Command()) && tokenOf(effect) > 0 && tokenOf(effect) == tokenOf(grant)
}

// HasOwnersToken reports whether a script has removed the key with that key's own token.
func (m *Removal) HasOwnersToken() bool { return scriptHasTokenOf(m.Effect, m.Victim) }

// MayHaveOwnersToken reports whether a script has removed the key, and the history does not rule out that it carried the
// key's token. It does not compare the tokens that scripts have drawn for the threads of one process.
func (m *Removal) MayHaveOwnersToken() bool {
	grant := m.Victim.Command()
	isDrawnByScript := m.Linked && m.Header.Records(history.Tokens) && isScript.Match(grant) && grant.Token == 0
	return m.HasOwnersToken() || m.ByScript() && isDrawnByScript && attempt.SameProcess(m.Thread, m.Effect.Owner)
}

// HasOtherToken reports whether the removal carried a token that the key did not have.
func (m *Removal) HasOtherToken() bool {
	sent, stored := tokenOf(m.Effect), tokenOf(m.Victim)
	return sent > 0 && stored > 0 && sent != stored
}

// HasOwnersToken reports whether a script has renewed the key with that key's own token.
func (n *Renewal) HasOwnersToken() bool {
	key := KeyAt(n.Run, n.Effect.At-1)
	return key != nil && scriptHasTokenOf(n.Effect, key.Locked)
}

// ByScript reports whether a script has removed the key. The history does not show what it has checked.
func (m *Removal) ByScript() bool { return isScript.Match(m.Effect.Command()) }

// OutsideAttempts reports whether the removal served no acquire, hold or release. That is so for the start of a
// process, and for a task without a token that continues no call, such as a cleaner.
func (m *Removal) OutsideAttempts() bool {
	if m.Effect.SentAtStart() {
		return true
	}
	if !m.Effect.SentIn(history.InBackground) && !m.Effect.SentIn(history.InCleanUp) {
		return false
	}
	if q := m.Effect.Request; q.Of > 0 || q.Token > 0 {
		return q.Token == 0 && !m.Own() && !m.continuesCall()
	}
	call := m.Asked
	if m.Phase == attempt.Releasing {
		call = cmp.Or(m.Releasing, call)
	}
	return call == nil || m.Requests().After(call).First(hasAttempt) != nil
}

// continuesCall reports whether a removal in the background does what its attempt's acquire or release has left undone.
// A task that the attempt has merely started may serve any purpose.
func (m *Removal) continuesCall() bool {
	t, sent := cmp.Or(m.Effect.Request.Attempt, m.Attempt), m.Effect.Request.Sent
	switch {
	case attempt.At(t.Releasing) <= sent:
		last := t.ReleaseRequests().Last(attempt.Where("of a release", func(e *attempt.Event) bool { return e.Call == history.InRelease }))
		return last == nil || attempt.HasMishap.Match(last) || sent-t.Grace <= attempt.At(t.Released)
	case attempt.At(t.Acquired) <= sent:
		return false
	}
	return sent-t.Grace <= attempt.At(t.Refused) || t.AcquireFaults().Any()
}

// OutdatedOwnerRead returns the last read of the owner before the removal, if the client still had the key then, and
// the removed key is newer. In a release, other requests may lie between the two.
func (m *Removal) OutdatedOwnerRead() *attempt.Event {
	read := cmp.Or(m.OwnerCheck(), m.SentSinceRelease().UpTo(m.Effect).Last(readsOwner))
	if !readsOwner.Match(read) || !m.IsOutdated(read) {
		return nil
	}
	return read
}

// SawOwnToken reports whether the release had read its own token in the key before it deleted that.
func (m *Removal) SawOwnToken() bool {
	t := m.Attempt
	if m.Effect.Request.Linked() { // a late request may belong to an earlier hold
		t = m.Effect.Request.Attempt
	}
	read := t.SentSinceRelease().UpTo(m.Effect).Last(readsOwner)
	return t.Releasing != nil && read != nil && read.Result == history.TokenResult
}

// IsOutdated reports whether a read met the client's own key, before the removed key was made. The read may be nil.
func (m *Removal) IsOutdated(read *attempt.Event) bool {
	return m.HadKeyAt(read) && read.At < attempt.At(m.Victim)
}

// TestsAndSets reports whether one script has both decided to take the key and taken it: Redis has refused such scripts,
// and the acquire had no other answer on which to act.
func (m *Removal) TestsAndSets() bool {
	if !m.ByScript() || m.Effect.Request.Result == "" {
		return false
	}
	if next := m.Requests().After(m.Effect).UpTo(m.Acquired).Oldest(); next.SentIn(history.InAcquire) {
		return false // the victim's acquire may have been between its two steps
	}
	earlier := m.Requests().Before(m.Effect.Command()).Last(GotAnswer)
	if earlier == nil {
		return m.Latest(attempt.Never, isRefusedScript) != nil
	}
	return isRefusedScript.Match(earlier) && earlier.At > attempt.At(m.Victim)
}

// GotAnswer selects the requests that Redis did not answer with an error.
var GotAnswer = attempt.Where("no error", func(e *attempt.Event) bool { return e.Reply != history.Error }, history.Command)

// LastTry returns the last request of the acquire, or nil. A task of the process counts only if it has sent them all.
func (a *Admission) LastTry() *attempt.Event {
	sent := a.Requests().UpTo(a.Acquired)
	return cmp.Or(sent.Last(hasAttempt), sent.Newest())
}

// KeyMet returns the key that stood when the acquire returned, or nil. If Redis has accepted the last try on another
// client's key, it is that key, which may be gone by the end of the caller's steps.
func (a *Admission) KeyMet() *StandingKey {
	if try := a.LastTry(); try != nil && try.Reply == history.Held {
		if key := KeyAt(a.Run, try.At); key != nil && key.Locked.Client != a.Thread {
			return key
		}
	}
	return KeyAt(a.Run, a.Acquired.At)
}

// VacancyCheck returns the read that found no key, if Redis then accepted the acquire's SET over another's key.
func (a *Admission) VacancyCheck() *attempt.Event {
	set := a.LastTry()
	if !isSet.Match(set) || set.Result != history.StatusResult {
		return nil
	}
	read := a.Requests().Before(set).Newest()
	if !foundNoKey(read) {
		return nil
	}
	if taken := a.Earliest(read, attempt.Is(history.Locked)); attempt.At(taken) > a.Acquired.At || taken.Client == a.Thread {
		return nil
	}
	return read
}

// MayHaveBeenGranted reports whether the client entered on an answer that was no refusal. Redis then either had
// the token of that try, or no key for which to refuse it.
func (a *Admission) MayHaveBeenGranted() bool {
	try := a.LastTry()
	if canGrant := isScript.Match(try) || isSet.Match(try); !canGrant || a.Spread || a.Header.Keys > 1 {
		return false
	}
	if !try.Request.WasReadBy(a.Acquired.At) || a.LastTryFaults().Any() {
		return false
	}
	switch {
	case try.Reply == history.Error, gotNothing(try), a.GrantedAt()-try.Answered > a.Header.Prompt():
		return false
	case try.Reply == history.Held, isSet.Match(try) && try.Result == history.StatusResult:
		return true
	}
	return len(try.Request.Effects) == 0 && try.Undisturbed() && KeyAt(a.Run, try.At) == nil || a.AnsweredAsGrant() != nil
}

// AnsweredAsGrant returns the acquire's last script, if it met another's key and yet had the reply of the script that
// made that key. The lock's refusals must have another reply. Otherwise it returns nil.
func (a *Admission) AnsweredAsGrant() *attempt.Event {
	try := a.LastTry()
	if !isScript.Match(try) || try.Result == "" || gotNothing(try) || !try.Request.WasReadBy(a.Acquired.At) {
		return nil
	}
	key := KeyAt(a.Run, try.At)
	if key == nil || key.Locked.Client == a.Thread || !isScript.Match(key.Locked.Command()) || key.Locked.Request.Result != try.Result {
		return nil
	}
	if a.Latest(attempt.Never, isEmptyHandedTry) == nil {
		return nil
	}
	return try
}

var isEmptyHandedTry = attempt.Where("script of an acquire that got nothing", func(e *attempt.Event) bool {
	return isScript.Match(e) && e.Call == history.InAcquire && gotNothing(e)
}, history.Command)

// LostGrantUnseen reports whether Redis did grant the key, and a TTL of 0 or another task ended it during the acquire.
func (a *Admission) LostGrantUnseen() bool {
	ended := a.Log().After(a.Asked).UpTo(a.Acquired).Last(attempt.EndsKeyOf(a.Thread))
	if ended.Command() == nil {
		return false
	}
	return ended.SetsZeroTTL() || ended.SentIn(history.InBackground) || removalAt(ended).OutsideAttempts()
}

// EnteredAfterRefusal reports whether the owner went to work although the last answer to its acquire was a refusal.
func (o *Orphan) EnteredAfterRefusal() bool {
	if o.Acquired == nil || o.Spread {
		return false
	}
	last := o.Requests().UpTo(o.Acquired).Newest()
	return IsRefusedSet(last) && o.AcquireFaults().Any() // without a fault, nil is the grant of a SET with GET
}

// showsFreeKey is for a time without a key, in which a negative TTL cannot mean a key without an expiry.
var showsFreeKey = attempt.Where("shows a free key", func(e *attempt.Event) bool {
	hasNoTTL := history.Glances(e.Detail) && e.Result == history.NegativeResult && e.Keys == "1"
	return foundNoKey(e) || hasNoTTL
}, history.Command)

// IgnoredFreeKey returns the first read that showed the waiter no key, if it sent only such reads for as long as its bound.
func (w *Wait) IgnoredFreeKey() *attempt.Event {
	sent := w.Log.During(w.From+w.Grace, w.From+w.Bound).All(attempt.IsRequest)
	if sent.Len() < attempt.Pattern || w.Spread {
		return nil
	}
	if sent.All(showsFreeKey).Len() < sent.Len() {
		return nil
	}
	return sent.Oldest()
}

// DrawnAfterLoss returns the last request of the older acquire, if its key was gone by then.
func (t *Tokens) DrawnAfterLoss() *attempt.Event {
	return t.Older.Log().After(t.Older.Lost).UpTo(t.Older.Acquired).Last(attempt.IsRequest)
}

// AskedAgain returns the try by which the acquire got the lock well after an earlier one had set the key's expiry.
func (s *Stay) AskedAgain() *attempt.Event {
	if s.Partial() {
		return nil
	}
	again := s.Requests().After(s.Set).UpTo(s.Acquired).Last(attempt.AskedAgain)
	if again == nil || again.Sent-s.Set.At <= s.Grace {
		return nil
	}
	return again
}

// HasBlockedCall reports whether a call never returned. It may still need what seems to be left behind.
func (b *Breach) HasBlockedCall() bool { return b.Latest(b.At, attempt.IsBlockedCall) != nil }

// SkippedRedis reports whether the acquire returned at once and without a send, while its client still counted on
// its connection. A client that knows of an outage may fail a request without sending it.
func (a *Admission) SkippedRedis() bool {
	if !a.Header.Records(history.EverySend) || a.Asked.Sent > 0 || a.Acquired.At-a.Asked.At > a.Slack {
		return false
	}
	last := a.Log().Until(a.Acquired.At + a.Header.Trip()).Last(attempt.Is(history.Command, history.Undelivered))
	return last != nil && last.Keys != "" && max(last.Answered, last.Ended) > a.Acquired.At
}
