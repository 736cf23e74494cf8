package question

import (
	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// BrokenRule asks why the application broke its own rule, although each client that used the record
// still had its key.
type BrokenRule struct {
	*attempt.Run
	Report *attempt.Event
	Uses   []recordUse // the oldest first
}

// recordUse is one use of a shared record.
type recordUse struct {
	*attempt.Attempt
	Access *attempt.Event
}

// aboutRule asks first why a client that used the record lost its key. The application is to blame only
// if none did.
func (b *Breach) aboutRule() []Question {
	q := &BrokenRule{Run: b.Run, Report: b.last}
	for _, e := range b.ProofLog.All(attempt.Is(history.Accessed)).Events {
		if t := e.Attempt; t.Asked != nil {
			q.Uses = append(q.Uses, recordUse{t, e})
		}
	}
	for _, u := range q.Uses {
		h := u.Access.Attempt.Hold()
		switch {
		case h == nil:
		case h.Keyless():
			if u.PhaseAt(u.Access) != attempt.Asking && u.Access.At < attempt.At(u.Released) {
				return []Question{&Admission{h}}
			}
		case lostBefore(h, min(attempt.At(h.Released), b.At)):
			return []Question{Loss(h)}
		}
	}
	return []Question{q}
}

// lostBefore reports whether the key ended before a time, while its holder lived, and not by its own release.
func lostBefore(h *attempt.Hold, t int64) bool {
	ownRelease := h.Lost != nil && attempt.SameProcess(h.Lost.Client, h.Thread) && h.Lost.At >= attempt.At(h.Releasing)
	diedFirst := attempt.At(h.Crashed) <= h.Gone && h.Crashed != nil
	return h.Gone < t && !ownRelease && !diedFirst
}

// Interruption returns what stopped an earlier user of the record before it could finish, and that use.
// The event is nil if all of them were left in peace.
func (q *BrokenRule) Interruption() (*attempt.Event, recordUse) {
	reporter := q.Report.Attempt
	for _, u := range q.Uses {
		if u.Failed != nil && u.Access.Seq < u.Failed.Seq && u.Failed.Seq < q.Report.Seq { // the same call may repeat it
			return u.Failed, u
		}
		if u.Asked == reporter.Asked || u.Acquired == nil {
			continue
		}
		end := min(attempt.At(u.Released), q.Report.At)
		crash := u.Log().After(u.Access).Until(end).First(attempt.By(u.Thread, history.Crashed))
		hindrances := u.FaultsBetween(u.Access.At, end, chaos.Blocks, attempt.Busy)
		switch {
		case crash != nil:
			return crash, u
		case hindrances.Any():
			return hindrances.Fired(), u
		case u.Released != nil && u.Released.HasEndedContext():
			return u.Released, u
		case u.Noticed != nil:
			return u.Noticed, u
		case u.Closed != nil:
			return u.Closed, u
		}
	}
	return nil, recordUse{}
}

// Unguarded returns a use of the record without the lock, the reporter's if it has one, or nil. If the history
// does not show the key, only a use before the acquire's first request is known to be one.
func (q *BrokenRule) Unguarded() (use *attempt.Event) {
	for _, u := range q.Uses {
		if q.Keyed() && !u.HadKeyAt(u.Access) || u.LastRequest(u.Access) == nil {
			if use = u.Access; u.Attempt == q.Report.Attempt {
				break
			}
		}
	}
	return use
}

// OutdatedRead returns the reporter's last request of the service before its work, if that read a key which another
// client wrote before the grant. Otherwise it returns nil.
func (q *BrokenRule) OutdatedRead() *attempt.Event {
	t := q.Report.Attempt
	read := t.ServiceSends(0, attempt.At(t.Acquired)).Newest()
	if read == nil || t.Acquired == nil || !history.OnlyReads(read.Detail) || read.At > t.GrantedAt() {
		return nil
	}
	if write := q.LastWrite(read, t.Acquired); write == nil || write.Seq < read.Seq {
		return nil
	}
	return read
}

// DataLoss returns the last fault that may have taken the application's own keys since the record's
// first use, or nil.
func (q *BrokenRule) DataLoss() *attempt.Event {
	if len(q.Uses) == 0 {
		return nil
	}
	return q.LastFaultOn("", q.Uses[0].Access.At, q.Report.At, chaos.LosesData, chaos.LosesKey, chaos.SkewsClock)
}
