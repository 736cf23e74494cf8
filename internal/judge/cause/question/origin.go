package question

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// This file has the mistakes that show in many ways: as an orphan, a sleeping waiter or a late renewal. The record
// proves each by itself, so one rule answers it, and needs no relation to the entries that describe its symptoms.

// Origin returns the question about such a mistake if one lies behind q, or else nil.
func Origin(q Question) Question {
	for _, find := range []func(Question) Question{mixedKey, selfWait, abandonedAcquire, blockedConnection, deadTask, emptyHold, staleRead, mixedSlots, missedFailover} {
		if origin := find(q); origin != nil {
			return origin
		}
	}
	return nil
}

// grantBehind returns the creation of the key that was in the way, or nil.
func grantBehind(q Question) *attempt.Event {
	var key *StandingKey
	switch q := q.(type) {
	case *Orphan:
		return q.Locked
	case *StandingKey:
		key = q
	case *Renewal:
		if !q.Foreign() {
			key = KeyAt(q.Run, q.Effect.At)
		}
	case *Wait:
		key = KeyAt(q.Run, q.At-1)
	}
	if key == nil {
		return nil
	}
	return key.Locked
}

// MixedKey asks why the lock's key held a kind of value that the lock's commands cannot use.
type MixedKey struct{ Write, Errored *attempt.Event }

// Culprit is the write of that value.
func (m *MixedKey) Culprit() *attempt.Event { return m.Write }

func mixedKey(q Question) Question {
	write := grantBehind(q)
	if write.Command() == nil {
		return nil
	}
	t := write.Attempt
	errored, ended := t.Earliest(write, attempt.HasWrongType), t.Log().After(write).First(attempt.EndsKeyOf(write.Client))
	if errored == nil || attempt.At(ended) < errored.At || write.Phase == attempt.Asking && attempt.At(t.Acquired) < attempt.At(ended) {
		return nil
	}
	return &MixedKey{write, errored}
}

// SelfWait asks why a caller waited for a key that it had.
type SelfWait struct{ Grant, Try *attempt.Event }

// Culprit is the second acquire.
func (s *SelfWait) Culprit() *attempt.Event { return s.Try }

func selfWait(q Question) Question {
	if grant := grantBehind(q); grant != nil {
		if try := grant.Attempt.NestedTry(grant); try != nil {
			return &SelfWait{grant, try}
		}
	}
	return nil
}

// AbandonedAcquire asks why an acquire kept asking for the lock after its caller had given up.
type AbandonedAcquire struct {
	*attempt.Attempt
	Try *attempt.Event
}

// Culprit is the late try.
func (a *AbandonedAcquire) Culprit() *attempt.Event { return a.Try }

func abandonedAcquire(q Question) Question {
	try, renews := grantBehind(q).Command(), false
	switch q := q.(type) {
	case *Renewal:
		try, renews = q.Effect.Command(), !q.Foreign()
		if !renews {
			return nil
		}
	case *StandingKey: // its life is wrong, whoever has asked for it
		return nil
	case *Breach:
		if try = q.ProofLog.Last(attempt.IsRequest); q.Left == history.LeftGoroutine {
			try = q.Latest(q.At, attempt.IsRequest)
		}
	}
	if t := try.AbandonedBy(); t != nil && t.Refused.HasEndedContext() && (renews || t.ChoseToSend(try)) {
		return &AbandonedAcquire{t, try}
	}
	return nil
}

// BlockedConnection asks why a blocking command harmed a call, although Redis was healthy.
type BlockedConnection struct {
	Command *attempt.Event
	Step    *attempt.Event // the start of the call that waited behind it, or the refusal with which its own call ended
}

// Culprit is the blocking command.
func (b *BlockedConnection) Culprit() *attempt.Event { return b.Command }

func blockedConnection(q Question) Question {
	switch q := q.(type) {
	case *Orphan:
		if q.AfterRelease() {
			return blockedRelease(q.Attempt, q.From+q.Bound)
		}
	case *Wait:
		return q.blockedConnection()
	}
	return nil
}

func blockedRelease(t *attempt.Attempt, now int64) Question {
	if blocker := t.Blocker(t.Releasing, now); blocker != nil {
		return &BlockedConnection{blocker, t.Releasing}
	}
	return nil
}

func (w *Wait) blockedConnection() Question {
	now := w.From + w.Bound
	// The waiters get no message if the key expires while its release waits.
	if ended := w.Latest(now, attempt.Is(history.Locked, history.Unlocked, history.Expired)); ended != nil && ended.Kind == history.Expired {
		if found := blockedRelease(w.AttemptAt(ended.Owner, ended), ended.At); found != nil {
			return found
		}
	}
	asked := w.LogOf(w.Thread).Until(now).Last(attempt.By(w.Thread, history.Waiting))
	if asked == nil {
		return nil
	}
	t := asked.Attempt
	// A thread may leave it to another to wait for the same key.
	if blocker := t.Blocker(asked, now); blocker.SentIn(history.InNeighbour) {
		return &BlockedConnection{blocker, asked}
	}
	if wait := t.TimedOutWait(); wait != nil && w.Property == "false-refusal" {
		return &BlockedConnection{wait, t.Refused}
	}
	return nil
}

// DeadTask asks why a process never asked for the lock again after an uncaught exception.
type DeadTask struct {
	*attempt.Run
	Raised *attempt.Event
}

// Culprit is the exception.
func (d *DeadTask) Culprit() *attempt.Event { return d.Raised }

var isUncaught = attempt.Where("uncaught", func(e *attempt.Event) bool { return e.IsUncaught() }, history.Raised)

func deadTask(q Question) Question {
	w, isWait := q.(*Wait)
	if !isWait {
		return nil
	}
	l := w.LogOfProcess(w.Thread).Until(w.At)
	raised := l.Last(isUncaught)
	since := l.After(raised)
	asked := since.Last(attempt.By(w.Thread, history.Waiting))
	if asked == nil || asked.Sent > 0 || raised.At < w.HorizonOf(w.Thread) {
		return nil
	}
	if since.First(attempt.IsRequest) != nil || since.First(attempt.Is(history.Restarted, history.Releasing)) != nil {
		return nil
	}
	return &DeadTask{w.Run, raised}
}

// EmptyHold asks why a caller released the lock before it began its work.
type EmptyHold struct{ Grant, Removal *attempt.Event }

// Culprit is the release.
func (h *EmptyHold) Culprit() *attempt.Event { return h.Removal }

func emptyHold(q Question) Question {
	if a, isAdmission := q.(*Admission); isAdmission {
		if grant, removal := a.ReleaseBeforeWork(); removal != nil {
			return &EmptyHold{grant, removal}
		}
	}
	return nil
}
