package question

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// KeyOrder asks whether the order in which the lock's own code takes its keys has led to a violation.
type KeyOrder struct{ *Breach }

// AboutKeyOrder returns that question.
func AboutKeyOrder(r *attempt.Run, v *check.Violation) *KeyOrder { return &KeyOrder{breachOf(r, v)} }

// Deadlock returns two acquires that waited for each other during a lock-out, or while the lease of a holder's
// first key ran down. Both are nil if there are none.
func (k *KeyOrder) Deadlock() (one, other *attempt.SecondKeyWait) {
	if chosenByScenario := k.Header.Keys > 1; chosenByScenario {
		return nil, nil
	}
	if k.Property == "stuck" {
		return k.deadlockBetween(k.At-k.Size, k.At)
	}
	for _, h := range k.holds(history.Entered, history.Wrote) {
		w := h.WaitForSecondKey()
		if w == nil || k.At < w.Taken.At+h.Life-h.Drift() {
			continue
		}
		if one, other = k.deadlockBetween(w.FirstTry.At, w.LastTry.At); one != nil {
			break
		}
	}
	return one, other
}

func (k *KeyOrder) deadlockBetween(from, until int64) (one, other *attempt.SecondKeyWait) {
	var waits []*attempt.SecondKeyWait
	for _, thread := range k.Header.Clients {
		asked := k.LogOf(thread).Until((from + until) / 2).Last(attempt.By(thread, history.Waiting))
		if asked == nil {
			continue
		}
		w := asked.Attempt.WaitForSecondKey()
		if w == nil || !w.Overlaps(from, until) {
			continue
		}
		for _, earlier := range waits {
			if earlier.Opposes(w) {
				return earlier, w
			}
		}
		waits = append(waits, w)
	}
	return nil, nil
}
