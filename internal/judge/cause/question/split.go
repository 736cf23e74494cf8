package question

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// TwoPrimaries asks why a violation happened while an old primary still answered. The history shows only
// the new primary's key, so it cannot say what the lock did wrong, if anything.
type TwoPrimaries struct{ Answered *attempt.Event }

// twoPrimaries returns nil unless an old primary has answered a request during the violation, or within
// the life of a key before it. What is left in the lock's own process does not depend on the key.
func (b *Breach) twoPrimaries() *TwoPrimaries {
	answered := b.Latest(b.At, attempt.Is(history.AtOldPrimary))
	inProcess := b.Left == history.LeftGoroutine || b.Left == history.LeftSubscription
	if answered == nil || inProcess || b.Property != "leak" && answered.At < b.ProofLog.Events[0].At-b.LeaseTime() {
		return nil
	}
	return &TwoPrimaries{answered}
}
