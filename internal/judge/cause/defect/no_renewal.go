package defect

import (
	"cmp"
	"fmt"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var noRenewal = rule.Entry{
	Name:     "no-renewal",
	Mistake:  "the lease is not renewed while the holder works",
	Harm:     "two holders if the work outlasts the lease",
	Evidence: "the key of a healthy holder expires, and the lock does not renew in a probe run either",
	Fix: rule.Fix{
		Summary: "renew the lease while the work runs",
		Steps: []string{
			"until the release, extend the key every third of the lease, by a script that checks the token; retry errors every 100 ms",
			"{prepare to stop}; {raise} if {server} refuses a renewal",
			stopByTimer,
			compareClock,
		},
		SpecStep:  "renew while the key has your token, as in " + specRenew + ", with `renew-every: 1/3`, `stop-on-loss: true` and `valid-for: 90%`",
		Condition: rule.HungHolder,
		By:        rule.Author,
		Edits:     []rule.Edit{rule.EditRenew, rule.EditRenewHash},
		First:     askForWork,
		Instead:   insteadOfRenewals,
	},
	Omission: true,
	Cures:    []string{"late-grant-trusted", "loss-not-reported", "no-deadline"},
	Example:  rule.Example{Scenario: "expiry"},
	YieldsTo: []string{"cut-off", "fixed-lease", "paused-holder"},
	Rules: []rule.Rule{
		rule.On("expired", func(x *question.Expiry) *rule.Clue {
			traits := x.Traits()
			if traits.Renews {
				return nil
			}
			hasRenewer := traits.NeedsContext || traits.ZeroLease
			tries := x.Requests().After(x.Entered).During(x.Entered.At+x.Grace, x.Due).All(attempt.Acts)
			if last := tries.Newest(); last != nil && last.Request.Errored != nil && !x.Hindrances.Any() {
				return rule.When(true, "%s refused the renewal of %s with %q", x.ServerName(), x.Thread, last.Request.Errored.Text).See(last).
					Advise(true, fmt.Sprintf("correct the renewal's command or arguments, which get the error %q; stop the work if no renewal succeeds within 90 %% of the lease", last.Request.Errored.Text)).Unless(hasRenewer)
			}
			if tried := tries.First(mayExtend); tried != nil {
				return rule.When(true, "%s sent %s while it was working, but that did not extend its key", x.Thread, tried.RequestText()).See(tried).Unless(hasRenewer)
			}
			return rule.When(true, "%s did not renew its key within the lease", x.Thread).Blame(lineOfGrant(x, tries)).Unless(hasRenewer)
		}),
	},
}

var mayExtend = attempt.Where("may extend", func(e *attempt.Event) bool { return history.MayExtend(e.Detail) })

// lineOfGrant returns the grant if the holder has sent only reads, which are no place for a renewal. Otherwise it returns nil.
func lineOfGrant(x *question.Expiry, sent attempt.Log) *attempt.Event {
	if sent.Len() == 0 {
		return nil
	}
	return x.Set
}

func askForWork(s rule.Setup) string {
	if s.MaxWork > 0 || s.Traits.HasRenewals() {
		return ""
	}
	return "declare your longest work, because simrun assumes that it outlasts the lease; for 2 s, " + s.Work(2*time.Second)
}

func insteadOfRenewals(s rule.Setup) string {
	hold := s.MaxWork + time.Duration(s.Traits.AcquireTime)
	switch {
	case s.MaxWork > 0 && !history.FitsLease(int64(hold), cmp.Or(s.Traits.Lease, s.Traits.Declared)):
		lease := (hold*10/9 + time.Second).Truncate(time.Second)
		return "take a lease of at least " + text.Duration(lease) + ", and add your longest pause to that" + s.Misses(lease)
	case s.Traits.HasRenewals():
		return s.Accept + " if the work is always much shorter than the lease"
	}
	return ""
}
