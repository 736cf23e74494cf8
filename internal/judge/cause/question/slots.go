package question

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// MixedSlots asks why a Cluster, or its client, refused the keys of a request.
type MixedSlots struct{ Refusal *attempt.Event }

// Culprit is the error, or the release whose request has not left its client.
func (m *MixedSlots) Culprit() *attempt.Event {
	if m.Refusal.Kind == history.Released {
		return ReleaseRequest(m.Refusal.Attempt)
	}
	return m.Refusal
}

func mixedSlots(q Question) Question {
	if refusal := slotRefusalBehind(q); refusal != nil {
		return &MixedSlots{refusal}
	}
	return nil
}

// slotRefusalBehind looks at the step that has failed: a renewal, a release, or else an acquire.
func slotRefusalBehind(q Question) *attempt.Event {
	switch q := q.(type) {
	case *Expiry:
		return finalSlotRefusal(q.Log().After(q.Set).Until(q.Due))
	case *Abort:
		return finalSlotRefusal(q.Log().After(q.Set).UpTo(q.GaveUp))
	}
	if grant := grantBehind(q); grant != nil {
		if t := grant.Attempt; t != nil && t.Released != nil {
			return finalSlotRefusal(t.Log().After(t.Releasing).UpTo(t.Released))
		}
		return nil
	}
	if w, isWait := q.(*Wait); isWait && w.Log.First(attempt.Is(history.Locked)) == nil {
		return w.Log.First(attempt.MixesSlots)
	}
	return nil
}

// finalSlotRefusal returns nil if a later request got through, because the lock then has another way.
func finalSlotRefusal(l attempt.Log) *attempt.Event {
	if last := l.Last(attempt.MixesSlots); last == nil || l.After(last).First(attempt.IsRequest) != nil {
		return nil
	}
	return l.First(attempt.MixesSlots)
}
