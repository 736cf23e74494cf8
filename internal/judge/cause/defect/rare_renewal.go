package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var rareRenewal = rule.Entry{
	Name:     "rare-renewal",
	Mistake:  "the interval of the renewals leaves no time for a second try",
	Harm:     "one failed renewal ends the lease",
	Evidence: "the only renewal within a lease comes after half of it, and fails",
	Fix: rule.Fix{
		Summary: "renew every third of the lease, and stop the work if that fails for good",
		Steps: []string{
			"after an error, retry every 100 ms",
			"{prepare to stop}; {raise} if {server} refuses a renewal",
			stopByTimer,
			compareClock,
		},
		SpecStep: "renew with `renew-every: 1/3`, and stop the holder with `stop-on-loss: true` and `valid-for: 90%`",
		By:       rule.Caller,
		Edits:    []rule.Edit{rule.EditRenewSooner},
	},
	Cures:     []string{"late-grant-trusted", "loss-not-reported"},
	Example:   rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 65s\nfaults: [{message: {do: error, on: renewing}}]"},
	Overrides: []string{"renewal-stops"},
	YieldsTo:  []string{"cut-off", "paused-holder"},
	Rules: []rule.Rule{
		rule.On("only-try", func(x *question.Expiry) *rule.Clue { return onlyTry(x.Hold, x.Hindrances) }),
	},
}

// onlyTry returns a clue if faults hit the holder's first renewal of a lease so late that the next one of
// the same interval cannot come in time.
func onlyTry(h *attempt.Hold, hindrances attempt.Faults) *rule.Clue {
	if !h.Keyed() || !h.Traits().Renews || !hindrances.Any() {
		return nil
	}
	tries := h.Requests().After(h.Entered).After(h.Set).Until(h.Due)
	first := tries.Oldest()
	missedDigest := attempt.IsCommand("evalsha").Match(first) && first.Reply == history.Error && !first.Hits().Any()
	if missedDigest && tries.After(first).Until(first.At+h.Header.Exchange()).Len() > 0 { // the same try then sends the script
		tries = tries.After(first)
		first = tries.Oldest()
	}
	if first == nil || first.Sent == 0 || !first.Hits().Any() {
		return nil
	}
	interval := first.Sent - h.Set.LeaseStart()
	isLate := 2*interval >= h.Life-h.Slack && hindrances[0].Fired.At >= first.Sent
	isOnlyTry := h.Silent(hindrances.End(), h.Due) && tries.Len() < attempt.Pattern
	return rule.When(isLate && isOnlyTry, "%s renews after %s of a lease of %s, and that try failed", h.Thread, rule.Span(interval), rule.Span(h.Life)).
		See(hindrances.Fired()).Unless(skippedTurn(h, hindrances.End()+hindrances.Recovery()+interval))
}

// skippedTurn reports whether the holder worked on beyond the latest time of its next renewal, and sent none. A shorter
// interval would not have helped it.
func skippedTurn(h *attempt.Hold, latest int64) bool {
	stopped := min(attempt.At(h.Notified()), attempt.At(h.Left))
	if stopped <= latest+h.Grace || h.FaultsBetween(h.Due, latest, attempt.Hindrances...).Any() {
		return false
	}
	return h.Requests().During(h.Due-h.Grace, stopped).First(attempt.Acts) == nil
}
