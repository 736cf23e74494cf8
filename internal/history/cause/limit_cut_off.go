package cause

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

var cutOff = Entry{
	Name:     "cut-off",
	Kind:     Limit,
	Harm:     "a client that cannot reach Redis can neither renew nor release",
	Evidence: "a fault affected this client or Redis during that time",
	Repair:   "choose a lease that outlasts the usual outage",
	rules: []rule{
		on(func(x *expiry) *clue {
			return when(x.prevented(), "%s could not reach %s to renew", x.who, x.server()).see(x.hindrances.fired())
		}),
		on(func(a *abort) *clue {
			needless := a.blip() && !a.calling() && (a.hasty() || a.idle())
			return when(a.hindrances.any() && !needless, "%s could not reach %s to renew", a.who, a.server()).see(a.hindrances.fired())
		}),
		on(func(s *stay) *clue {
			blocked := s.faults(s.due, s.due, hinders...)
			return when(s.traits().Times && s.calling() && blocked.any(), "%s waited for %s when its lease ended", s.who, s.server()).see(blocked.fired())
		}),
		on(func(o *orphan) *clue {
			blocked := slices.DeleteFunc(o.faults(o.from, o.until, hinders...), func(f *fault) bool { return f.has(chaos.Repeats) })
			allowed := o.bound + blocked.recovery() + o.h.Exchange()
			// A lock that never cleans up must not pass because its key happens to expire soon, or
			// because its next acquire adopts it.
			returned := min(at(o.refused), at(o.released))
			if returned < o.until && o.log.during(returned, o.until).first(is(history.Command)) == nil {
				allowed = max(o.grace, min(blocked.length(), history.ReplyTimeout))
			} else if returned < o.until && o.log.during(o.until, o.until).first(is(history.Expired, history.Acquired)) != nil {
				allowed = o.grace + blocked.with(chaos.Blocks, chaos.Stops).recovery()
			}
			// Redis has answered an acquire that keeps repeating its request.
			answered := o.log.during(blocked.end(), o.until).all(askedAgain).len() >= pattern
			prompt := blocked.spare(o.from, o.until) <= allowed && !answered
			return when(blocked.any() && prompt, "%s could not reach %s sooner", o.who, o.server()).see(blocked.fired())
		}),
		on(func(r *receipt) *clue {
			blocked := r.faults(at(r.releasing), at(r.released), hinders...)
			return when(blocked.any(), "%s could not know whether an earlier copy of its release had worked", r.who).see(blocked.fired())
		}),
		on(func(w *wait) *clue {
			blocked := w.hit(w.who, w.from-w.grace, w.At, hinders...)
			allowed := w.bound
			if w.log.first(command("hello")) != nil { // it had to notice a dead connection first
				allowed += blocked.recovery()
			}
			prompt := blocked.spare(w.from, w.At) <= allowed
			return when(blocked.any() && prompt, "%s had to find its way back to %s", w.who, w.server()).see(blocked.fired())
		}),
		on(func(w *wait) *clue {
			faults := w.constantFaults()
			return when(faults.any(), "faults kept hitting the requests of %s", w.who).see(faults.fired())
		}),
		on(func(w *wait) *clue {
			// The acquire waited for an answer that a fault had lost, until its client gave up.
			ended := w.log.first(by(w.who, history.Refused))
			if ended == nil || ended.Detail != history.NetworkError || w.At-ended.At > w.bound {
				return nil
			}
			blocked := w.hit(w.who, ended.At-w.bound-blockingGrace, w.from, chaos.Blocks)
			return when(blocked.any(), "%s waited for an answer that never came", w.who).see(blocked.fired(), ended)
		}),
	},
}

// blockingGrace is how long go-redis waits for the answer to a blocking command, beyond that command's timeout.
const blockingGrace = int64(10 * time.Second)
