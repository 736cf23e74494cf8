package question

import (
	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// MissedFailover asks why a client kept dialling a dead primary, while its successor was healthy.
type MissedFailover struct {
	*attempt.Run
	First, Last *attempt.Event // of those dials; no request has arrived between them
}

// Culprit is the acquire, because no request shows where its client is set up.
func (m *MissedFailover) Culprit() *attempt.Event { return m.LatestGrant() }

// Only the address of a replaced node refuses a dial because of a fault that is over.
var dialsDeadPrimary = attempt.Where("dials a dead primary", func(e *attempt.Event) bool {
	isOver := func(f *attempt.Fault) bool { return f.Until < e.Sent }
	return e.Detail == history.Dialing && e.Hits().With(chaos.LosesData).Where(isOver).Any()
}, history.Undelivered)

func missedFailover(q Question) Question {
	var m *MissedFailover
	switch q := q.(type) {
	case *Expiry:
		m = deadDials(q.Run, q.LogOfProcess(q.Thread).During(q.Set.At, q.Due))
	case *Abort:
		m = deadDials(q.Run, q.LogOfProcess(q.Thread).During(q.Set.At, q.GaveUp.At))
	case *Orphan:
		if q.Entered != nil && q.Releasing != nil { // the renewals may have met the dead primary first
			m = deadDials(q.Run, q.LogOfProcess(q.Thread).During(q.Entered.At, q.Until))
		}
		if m != nil && m.Last.At < q.Releasing.At {
			return nil
		}
	case *Wait:
		// A client may also look after the old node in the background, while its waiter sleeps.
		dial := q.Log.First(dialsDeadPrimary)
		if dial != nil && (dial.Call == history.InAcquire || q.Log.First(attempt.Is(history.Refused)) != nil) {
			m = deadDials(q.Run, q.Log)
		}
	}
	if m == nil {
		return nil
	}
	return m
}

// deadDials returns nil if the client has found the new primary within the time of one request.
func deadDials(r *attempt.Run, l attempt.Log) *MissedFailover {
	first := l.First(dialsDeadPrimary)
	if first == nil {
		return nil
	}
	last := l.UpTo(l.After(first).First(attempt.IsRequest)).Last(dialsDeadPrimary)
	if last.At-first.At < history.ReplyTimeout {
		return nil
	}
	return &MissedFailover{r, first, last}
}
