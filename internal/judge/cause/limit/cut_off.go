package limit

import (
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var cutOff = rule.Entry{
	Name:      "cut-off",
	Harm:      "a client that cannot reach Redis can neither renew nor release",
	When:      "Redis is out of reach",
	Measured:  true,
	Evidence:  "a fault affected this client or Redis during that time",
	Fix:       rule.Fix{Summary: "a longer lease lets the holder survive a longer outage, and a shorter one ends a lock-out sooner"},
	Overrides: []string{"fixed-lease", "slow-network", "cap"},
	Rules: []rule.Rule{
		rule.On("expiry", func(x *question.Expiry) *rule.Clue {
			return rule.When(x.Prevented(), "%s could not reach %s to renew", x.Thread, x.ServerName()).See(x.Hindrances.Fired())
		}),
		rule.On("abort", func(a *question.Abort) *rule.Clue {
			needless := a.Blip() && !a.NoticedInCall() && (a.Hasty() || a.Idle())
			return rule.When(a.Hindrances.Any() && !needless, "%s could not reach %s to renew", a.Thread, a.ServerName()).See(a.Hindrances.Fired())
		}),
		rule.On("stay", func(s *question.Stay) *rule.Clue {
			if delays := delaysBeforeStoppedWork(s); delays.Any() {
				return rule.When(true, "%s lost its lease in its steps before the work, and was stopped as that began", s.Thread).See(delays.Fired())
			}
			blocked := s.FaultsAt(s.Due, attempt.Hindrances...)
			return rule.When(s.Traits().Times && s.NoticedInCall() && blocked.Any(), "%s waited for %s when its lease ended", s.Thread, s.ServerName()).See(blocked.Fired())
		}),
		rule.On("orphan", func(o *question.Orphan) *rule.Clue {
			blocked := o.FaultsBetween(o.From, o.Until, attempt.Hindrances...).Where(func(f *attempt.Fault) bool { return !f.Has(chaos.Repeats) })
			// Redis has answered an acquire that keeps repeating its request. One clean-up may also take several.
			repeats := o.Log().During(blocked.End(), o.Until).All(attempt.AskedAgain).Len() >= attempt.Pattern
			answered := repeats && o.Until-blocked.End() > o.Grace
			prompt := blocked.Spare(o.From, o.Until) <= cleanUpAllowance(o, blocked) && !answered
			return rule.When(blocked.Any() && prompt, "%s could not reach %s sooner", o.Thread, o.ServerName()).See(blocked.Fired())
		}),
		rule.On("resent-request", func(o *question.Orphan) *rule.Clue {
			lost := o.LostBeforeRetry()
			prompt := o.Until-o.From <= history.ReplyTimeout
			return rule.When(lost.Any() && prompt, "%s had to send its request again", o.Thread).See(lost.Fired())
		}),
		rule.On("unsure-release", func(r *question.Receipt) *rule.Clue {
			blocked := r.ReleaseFaults(attempt.At(r.Released))
			return rule.When(blocked.Any(), "%s could not know whether an earlier copy of its release had worked", r.Thread).See(blocked.Fired())
		}),
		rule.On("wait", func(w *question.Wait) *rule.Clue {
			blocked := w.FaultsOn(w.Thread, w.From-w.Grace, w.At, attempt.Hindrances...)
			allowed := w.Bound
			if w.Log.First(attempt.OpensConnection) != nil { // it had to notice a dead connection first
				allowed += blocked.Recovery()
			}
			prompt := blocked.Spare(w.From, w.At) <= allowed
			return rule.When(blocked.Any() && prompt, "%s had to find its way back to %s", w.Thread, w.ServerName()).See(blocked.Fired())
		}),
		rule.On("constant-faults", func(w *question.Wait) *rule.Clue {
			faults := w.ConstantFaults()
			return rule.When(faults.Any(), "faults kept hitting the requests of %s", w.Thread).See(faults.Fired())
		}),
		rule.On("lost-reply", func(w *question.Wait) *rule.Clue {
			// The acquire waited for an answer that a fault had lost, until its client gave up.
			ended := w.Log.First(attempt.By(w.Thread, history.Refused))
			if ended == nil || !ended.HasNetworkError() || w.At-ended.At > w.Bound {
				return nil
			}
			timedOut := func(f *attempt.Fault) bool { return f.Fired.At <= w.From && ended.At-f.Until <= w.Bound+blockingGrace }
			blocked := ended.Attempt.AcquireFaults().With(chaos.Blocks).Where(timedOut)
			return rule.When(blocked.Any(), "%s waited for an answer that never came", w.Thread).See(blocked.Fired(), ended)
		}),
	},
}

// delaysBeforeStoppedWork returns the faults that made the service's own steps before the work outlast the lease, if
// the lock's timer had reported the loss by their end. No lock can stop work before it begins.
func delaysBeforeStoppedWork(s *question.Stay) (delays attempt.Faults) {
	from, until := s.Prelude()
	endsInPrelude := from < s.Due && s.Due <= until
	if !endsInPrelude || !s.Traits().Times || attempt.At(s.Notified())-until > s.Header.Exchange() {
		return delays
	}
	return s.FaultsBetween(s.Asked.At, s.Due, attempt.Hindrances...)
}

// blockingGrace is how long go-redis waits for the answer to a blocking command, beyond that command's timeout.
const blockingGrace = int64(10 * time.Second)

// cleanUpAllowance returns for how long the owner may leave its key while no fault is in its way. A lock that
// never cleans up must not pass because its key happens to expire soon, or because its next acquire adopts it.
func cleanUpAllowance(o *question.Orphan, blocked attempt.Faults) int64 {
	returned := min(attempt.At(o.Refused), attempt.At(o.Released))
	afterReturn := o.Log().During(returned, o.Until)
	sentNothing := afterReturn.First(attempt.Is(history.Command)) == nil
	endedWithoutCleanUp := attempt.At(afterReturn.Last(attempt.Is(history.Expired, history.Acquired))) == o.Until
	last := o.LastReleaseSend()
	wasRejected := o.AfterRelease() && last != nil && last.Reply == history.Error && last.At <= returned
	switch {
	case returned < o.Until && sentNothing:
		return max(o.Grace, min(blocked.Length(), history.ReplyTimeout))
	case returned < o.Until && endedWithoutCleanUp && wasRejected: // its connection works, so it has nothing to recover
		return o.Grace
	case returned < o.Until && endedWithoutCleanUp:
		return o.Grace + blocked.With(chaos.Blocks, chaos.Stops).Recovery()
	}
	return o.Bound + blocked.Recovery() + o.Header.Exchange()
}
