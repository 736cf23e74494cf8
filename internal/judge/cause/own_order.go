package cause

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/limit"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// IsOwnOrder reports whether a cause is a deadlock by the tested code's order of keys. Unlike other limits, it fails the lock.
func IsOwnOrder(why check.Attribution) bool { return why.RuleName == limit.OwnOrder }

// byOwnOrder replaces an unexplained answer and its culprit if such a deadlock has led to the violation.
func byOwnOrder(why check.Attribution, culprit *attempt.Event, r *attempt.Run, v *check.Violation) (check.Attribution, *attempt.Event) {
	if KindOf(why.Name) != Unexplained {
		return why, culprit
	}
	deadlock, request := answer(Catalogue, question.AboutKeyOrder(r, v))
	if !IsOwnOrder(deadlock) {
		return why, culprit
	}
	return deadlock, request
}
