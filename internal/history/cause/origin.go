package cause

import (
	"github.com/lockchaos/simrun/internal/history/attempt"
	"github.com/lockchaos/simrun/internal/history/cause/question"
	"github.com/lockchaos/simrun/internal/history/check"
)

// answerAtOrigin is like [answer], but names the mistake behind a symptom; see [question.Origin]. It never replaces
// a limit, and the symptom's name still accepts the violation.
func answerAtOrigin(q question.Question) (check.Attribution, *attempt.Event) {
	symptom, culprit := answer(Catalogue, q)
	if KindOf(symptom.Name) == Limit {
		return symptom, culprit
	}
	origin := question.Origin(q)
	if origin == nil {
		return symptom, culprit
	}
	why, culprit := answer(Catalogue, origin)
	if why.Suspected = symptom.Suspected; KindOf(symptom.Name) == Defect && symptom.Name != why.Name {
		why.Suspected = symptom.Name
	}
	return why, culprit
}
