package defect

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var scriptNotReloaded = rule.Entry{
	Name:     "script-not-reloaded",
	Mistake:  "the lock does not send its script again after NOSCRIPT",
	Harm:     "the lock stops working after Redis restarts or fails over",
	Evidence: "Redis answers NOSCRIPT, and the lock does not send the script",
	Fix: rule.Fix{
		Summary: "send a script again if {server} has lost it",
		Steps:   []string{"when EVALSHA answers NOSCRIPT, send the script with EVAL at once, as {script} does; do so for every script"},
		By:      rule.Author,
	},
	Example:   rule.Example{Scenario: "clients: 1\nsections: 2\nwork: 1s\nfaults: [script-flush: {on: entered, nth: 2}]"},
	Overrides: []string{rule.AllLimits, "release-leaves-key", "release-not-retried", "renewal-result-ignored", "renewal-stops"},
	Rules: []rule.Rule{
		rule.On("orphan", func(o *question.Orphan) *rule.Clue {
			if o.Header.Keys > 1 { // the script may belong to a key that is not watched
				return nil
			}
			return unknownScript(o.Log().During(o.From, o.Until))
		}),
		rule.On("wait", func(w *question.Wait) *rule.Clue {
			if w.ConstantFaults().Any() { // they may hit each request that has the script
				return nil
			}
			return unknownScript(w.Log)
		}),
		rule.On("expiry", func(x *question.Expiry) *rule.Clue {
			if x.Prevented() {
				return nil
			}
			return unknownScript(x.Log().During(x.Set.At, x.Due))
		}),
		rule.On("stay", func(s *question.Stay) *rule.Clue {
			if !attempt.IsCommand("evalsha").Match(s.Warned) {
				return nil
			}
			// A renewal that was due during a pause may have no time left for the script.
			if s.Warned.Delays().With(chaos.Stops).Any() {
				return nil
			}
			// The answer that should have reported the loss was NOSCRIPT.
			since := s.Log().From(s.Warned).Until(s.Unaware)
			if since.First(sendsScript) != nil {
				return nil
			}
			return unknownScript(since)
		}),
		rule.On("abort", func(a *question.Abort) *rule.Clue {
			if a.Hindrances.Any() && !a.Blip() {
				return nil
			}
			return unknownScript(a.Log().During(a.Set.At, a.GaveUp.At))
		}),
	},
}

var sendsScript = attempt.IsCommand("eval", "script")

// unknownScript finds a NOSCRIPT error after which the client did not send the script.
func unknownScript(l attempt.Log) *rule.Clue {
	failures := l.All(attempt.LacksScript).Events
	i := slices.IndexFunc(failures, reachedClient)
	if i < 0 {
		return nil
	}
	e := failures[i]
	if reload := l.After(e).First(sendsScript); reload != nil && !repeatsDigest(l.After(e).Before(reload), e) {
		return nil
	}
	// The script may arrive after the end of l, and much later if Redis holds commands back.
	if next := e.Attempt.LogOfProcess(e.Client).After(e).First(sendsScript); next != nil && next.Sent > 0 && next.Sent <= e.At+attempt.LongestRetryPause {
		return nil
	}
	// The caller's context may have ended before the client could send the script.
	sender := cmp.Or(e.Command(), e).Attempt
	outOfTime := slices.ContainsFunc([]*attempt.Event{sender.Refused, sender.Released}, func(end *attempt.Event) bool {
		return end != nil && end.HasEndedContext() && end.At >= e.At && end.At-e.At <= attempt.LongestRetryPause
	})
	call := e
	if e.Kind != history.Errored { // only the caller's error shows it
		call = l.UpTo(e).Last(attempt.IsCommand("evalsha"))
	}
	return rule.When(!outOfTime && !lostAfterReload(e), "%s got NOSCRIPT, and did not send its script again", e.Client).See(e).Blame(call)
}

// lostAfterReload reports whether the client has just answered NOSCRIPT with SCRIPT LOAD, and a fault came before it
// could use the script.
func lostAfterReload(failure *attempt.Event) bool {
	sent := failure.Attempt.LogOfProcess(failure.Client).UpTo(failure).All(attempt.IsCommand("eval", "evalsha", "script")).Events
	if len(sent) < 3 {
		return false
	}
	first, reload := sent[len(sent)-3], sent[len(sent)-2]
	isReload := first.Reply == history.Error && attempt.IsCommand("script").Match(reload)
	firedBetween := func(f *attempt.Fault) bool { return f.Fired.Seq > reload.Seq && f.Fired.Seq < failure.Seq }
	return isReload && slices.ContainsFunc(failure.Attempt.AllFaults, firedBetween)
}

// repeatsDigest reports whether a client keeps getting NOSCRIPT long after the first. If another call sends the
// script in the end, that is no answer to the error.
func repeatsDigest(l attempt.Log, first *attempt.Event) bool {
	return l.During(first.At+history.ReplyTimeout, attempt.Never).All(attempt.LacksScript).Len() >= attempt.Pattern
}

// reachedClient reports whether the client read an error while it still waited for the reply, as far as the history shows.
func reachedClient(failure *attempt.Event) bool {
	q := failure.Request
	if !q.Linked() {
		return true
	}
	readSoon := q.Answered != 0 && q.Answered <= failure.At+attempt.LongestRetryPause
	// A client that shares its connection also reads the replies to requests that have timed out.
	heldBack := failure.At-q.Sent > attempt.LongestRetryPause && failure.Delays().With(chaos.Blocks).Any()
	return readSoon && !heldBack
}
