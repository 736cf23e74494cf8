package cause

import (
	"fmt"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/defect"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// byDeclaredWork revises an answer if the user has declared the longest work. That decides whether a fixed lease
// or a cap is a limit or a defect. It changes no other answer, so the declaration hides no other defect.
func byDeclaredWork(why check.Attribution, q question.Question) check.Attribution {
	h := holdOf(q)
	if h == nil || h.Header.MaxWork == 0 || h.Traits().HasNoLease() {
		return why
	}
	work, renews := h.Header.MaxWork, h.Traits().HasRenewals()
	prelude := usualPrelude(h)
	lease := h.Life
	if h.AcquireFaults().Any() { // the TTL may have begun before the fault, as with a key that is renamed
		lease = max(lease, h.LeaseTime())
	}
	fits := history.FitsLease(work+prelude, lease)
	revised := func(name, format string, args ...any) check.Attribution {
		return check.Attribution{Name: name, RuleName: "declared-work", Events: why.Events, Evidence: fmt.Sprintf(format, args...)}
	}
	name := why.Name
	if KindOf(name) == Unexplained {
		name = why.Suspected
	}
	switch {
	case name == "cap", name == "silent-cap":
		if held := min(attempt.At(h.Notified()), h.Due) - h.Entered.At; held < work {
			return revised("low-cap", "the lock ended the hold of %s after %s, but the declared work takes up to %s", h.Thread, rule.Span(held), rule.Span(work))
		}
	case renews && (name == "loss-not-reported" || why.Suspected == "loss-not-reported") && history.FitsLease(work+prelude, shortestLife(h)):
		return revised("outlasted-lease", "nothing notified %s of its loss, but the declared work of %s needs no renewal", h.Thread, rule.Span(work))
	case renews:
	case fits && (onlyOutlasts(name, h) || why.RuleName == defect.SteppedInHold):
		return revised("outlasted-lease", "%s stayed for longer than its lease, which the declared work of %s fits into", h.Thread, rule.Span(work))
	case !fits && (name == "no-renewal" || name == "fixed-lease"):
		said := fmt.Sprintf("the lock never renews, and the declared work of %s is more than 90 %% of its lease of %s", rule.Span(work), rule.Span(lease))
		if prelude > 0 {
			said += fmt.Sprintf(", with the %s that the code takes before it", rule.Span(prelude))
		}
		if pauses := h.FaultsBetween(h.Entered.At, h.Due, chaos.Stops); pauses.Any() && work+prelude < lease {
			said += fmt.Sprintf("; a pause of %s added the rest", rule.Span(pauses.Length()))
		}
		return revised("no-renewal", "%s", said)
	}
	return why
}

// shortestLife returns the shortest TTL that the holder has given its key.
func shortestLife(h *attempt.Hold) int64 {
	life := h.Life
	for _, e := range append([]*attempt.Event{h.Locked}, h.Renewals.All(attempt.ByProcessOf(h.Thread)).Events...) {
		if e != nil && e.Kind.IsEffect() && e.Dur > 0 {
			life = min(life, e.FullLife())
		}
	}
	return life
}

// usualPrelude returns how long the service's own steps take before the work. It is 0 if a fault may have added to
// them, or if they are only a few requests.
func usualPrelude(h *attempt.Hold) int64 {
	from, until := h.Prelude()
	if until-from <= h.Header.Prompt() || h.FaultsBetween(h.Asked.At, until, attempt.Hindrances...).Any() {
		return 0
	}
	return until - from
}

// onlyOutlasts reports whether a defect of a fixed lease says no more than that its holder stayed too long.
func onlyOutlasts(name string, h *attempt.Hold) bool {
	if name == "no-renewal" {
		return !failedToExtend(h)
	}
	return name == "loss-not-reported" || name == "no-deadline" // a monitor that stops the holder late is no worse than none
}

// holdOf returns the hold of a question about the end of a lease, or nil.
func holdOf(q question.Question) *attempt.Hold {
	switch q := q.(type) {
	case *question.Expiry:
		return q.Hold
	case *question.Stay:
		return q.Hold
	case *question.Abort:
		return q.Hold
	}
	return nil
}

// failedToExtend reports whether the holder tried to extend its key, and never did.
func failedToExtend(h *attempt.Hold) bool {
	extends := attempt.Where("try to extend", func(e *attempt.Event) bool {
		return (e.Call == history.InExtend || e.Call == history.InBackground) && history.MayExtend(e.Detail)
	}, history.Command)
	return !h.Traits().HasTimer && h.Renewals.Len() == 0 && h.Requests().After(h.Entered).During(h.Entered.At+h.Grace, h.Due).First(extends) != nil
}
