package question

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// StaleRead asks why a lock acted on the answer of a replica that lacked a grant.
type StaleRead struct{ Grant, Read *attempt.Event }

// Culprit is the read.
func (s *StaleRead) Culprit() *attempt.Event { return s.Read }

var asksAnyNode = attempt.Where("asks a primary or a replica", func(e *attempt.Event) bool {
	return !history.Housekeeping(e.Detail)
}, history.Command, history.AtReplica)

func staleRead(q Question) Question {
	grant, read := lastAnswer(q)
	if grant == nil || read == nil || read.Kind != history.AtReplica {
		return nil
	}
	if lacksGrant := grant.At <= read.At && read.At < grant.At+read.Dur; lacksGrant {
		return &StaleRead{grant, read}
	}
	return nil
}

// lastAnswer returns the grant that a client has got wrong, and its last request before it did. Either may be nil.
func lastAnswer(q Question) (grant, request *attempt.Event) {
	switch q := q.(type) {
	case *Removal:
		if write := q.Effect.Command(); write != nil {
			return q.Victim, q.LogOfProcess(q.Thread).Before(write).Last(asksAnyNode)
		}
	case *Abort:
		return q.Locked, q.LogOfProcess(q.Thread).UpTo(q.GaveUp).Last(asksAnyNode)
	}
	if grant = grantBehind(q); grant == nil || grant.Attempt == nil || grant.Attempt.Released == nil {
		return nil, nil
	}
	t := grant.Attempt
	return grant, t.LogOfProcess(t.Thread).After(t.Releasing).UpTo(t.Released).Last(asksAnyNode)
}
