package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var noDeadline = rule.Entry{
	Name:       "no-deadline",
	Mistake:    "nothing stops the holder when its lease runs out",
	Harm:       "two holders if one cannot reach Redis until its lease ends",
	When:       "an outage outlasts the lease",
	MeasuredBy: "partition",
	Evidence:   "the lock can stop its holder, but does not when the lease runs out",
	Fix: rule.Fix{
		Summary: "stop the holder before its lease ends, even while a renewal hangs",
		Steps: []string{
			stopByTimer,
			compareClock,
		},
		SpecStep: "write `valid-for: 90%`",
		By:       rule.Caller,
		Edits:    []rule.Edit{rule.EditValidFor},
	},
	Cures:    []string{"late-grant-trusted"},
	Example:  rule.Example{Scenario: "last-moment"},
	YieldsTo: []string{"cut-off", "early-close", "late-write", "paused-holder", "slow-rollback"},
	Rules: []rule.Rule{
		rule.On("not-stopped", func(s *question.Stay) *rule.Clue {
			if s.Until <= s.Due {
				return nil
			}
			hadLease := s.Retaken() != nil || renewedBesideIntruder(s)
			mayHaveTimer := mayHaveLateTimer(s) || isMisledByStep(s)
			return rule.When(true, "%s was not stopped when its lease ended", s.Thread).Unless(hadLease || mayHaveTimer)
		}),
	},
}

// renewedBesideIntruder reports whether only the entry of the other side suggests that a renewing holder's lease ended.
func renewedBesideIntruder(s *question.Stay) bool {
	if s.Keyed() || question.Intruder(s.Hold) == nil {
		return false
	}
	return s.Traits().Renews && !s.RenewalHindrances().Any()
}

// mayHaveLateTimer reports whether a lock with a timer had its holder out within a lease of Redis's last answer.
// The run then shows at most that the timer counts wrongly, and not that there is none.
func mayHaveLateTimer(s *question.Stay) bool {
	if !s.Traits().Times {
		return false
	}
	stopped := min(attempt.At(s.Notified()), attempt.At(s.Checked), attempt.At(s.Left))
	heard := s.GrantedAt()
	last := s.Requests().Until(stopped - s.Grace).Last(attempt.Where("answered", func(e *attempt.Event) bool {
		return attempt.Acts.Match(e) && e.Answered > 0 && e.Reply != history.Error
	}, history.Command))
	if last != nil && last.Request.WasReadBy(stopped-s.Grace) {
		heard = max(heard, last.Answered)
	}
	lease := s.Life
	if s.Traits().RoundsDown {
		lease = max(lease, s.Header.Lease)
	}
	return stopped <= heard+lease+s.Margin()+s.Header.Trip()
}
