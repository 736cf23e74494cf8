// Package observation says what happened in a violation that no defect explains. It states only facts of the
// history, and no guess about the lock's code.
package observation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// Observation is the answer to a question that no rule matches.
type Observation struct {
	Name      string // only if the title states a cause; users accept it by this name, so it never changes
	Title     string // has no client and no time, so that it is equal in all runs that show the same
	Invariant string // the rule that a lock must keep
	Evidence  string // the facts of this run; "" if the violation's own text has them
	Events    []*attempt.Event
	Culprit   *attempt.Event // the finding stands at its line; nil leaves that to the question
}

// Of returns what a violation shows of one of its questions. q may be nil.
func Of(q question.Question, v *check.Violation) Observation {
	switch q := q.(type) {
	case *question.Removal:
		return removal(q)
	case *question.Renewal:
		return renewal(q)
	case *question.Expiry:
		return expiry(q)
	case *question.EarlyEnd:
		return earlyEnd(q)
	case *question.Stay:
		return stay(q)
	case *question.Abort:
		return abort(q)
	case *question.Admission:
		return admission(q)
	case *question.Orphan:
		return orphan(q)
	case *question.StandingKey:
		return standingKey(q)
	case *question.Wait:
		return wait(q)
	case *question.Assurance:
		return assurance(q)
	case *question.Receipt:
		return receipt(q)
	case *question.Rerun:
		if q.ClaimedDifferentKeys() {
			return keyPerServer.
				see(q.First.Locked, q.Second.Locked)
		}
	case *question.Crowd:
		return seen("more clients were inside than there are permits", "grant a permit only while fewer unexpired ones exist than the limit")
	case *question.Tokens:
		return seen("fencing tokens did not keep two holders apart", "give each grant a greater fencing token than all before it")
	}
	p, _ := check.Lookup(v.Property)
	return seen(p.Broken, invariants[check.HarmOf(v.Property)])
}

var invariants = map[check.Harm]string{
	check.WrongData: "let only one client do the work at a time, and a periodic job only once in each period",
	check.TwoInside: "let a client in only while no other has the lock",
	check.LockedOut: "let a waiter in soon after the lock is free",
	check.OtherFlaw: "report the lock's true state, and leave nothing behind",
}

func seen(title, invariant string) Observation {
	return Observation{Title: title, Invariant: invariant}
}

func (o Observation) with(format string, args ...any) Observation {
	o.Evidence = fmt.Sprintf(format, args...)
	return o
}

func (o Observation) see(events ...*attempt.Event) Observation {
	o.Events = append(o.Events, events...)
	return o
}

// commandOf names the request behind an event, which may be nil.
func commandOf(e *attempt.Event) string {
	switch request := e.Command(); {
	case request == nil:
		return "command"
	case strings.HasPrefix(request.Detail, "eval"):
		return "script"
	case request.Detail == "exec":
		return "transaction"
	default:
		return strings.ToUpper(request.Detail)
	}
}

// senderOf names the request behind an effect with its part of the lock, as in "a background DEL".
func senderOf(effect *attempt.Event) string {
	part := "a background"
	switch request := effect.Request; {
	case !request.Linked():
		part = "a client's"
	case request.Of == 0:
	case request.Call == history.InAcquire:
		part = "an acquire's"
	case request.Call == history.InRelease:
		part = "a release's"
	case request.Call == history.InClose:
		part = "a shutdown's"
	case request.Call == history.InExtend, request.Call == history.InCheck:
		part = "a holder's"
	case effect.Phase == attempt.Releasing: // code that wraps the work has no call for its release
		return "during a release, a client's " + commandOf(effect)
	}
	return part + " " + commandOf(effect)
}

// exchange lists the last requests of a log with their replies, as in "GET → nil, DEL → 0".
func exchange(sent attempt.Log) string {
	const most = 4
	var steps []string
	for _, e := range sent.Events[max(0, sent.Len()-most):] {
		triesDigest := e.Reply == history.Error && e.Detail == "evalsha" && e != sent.Newest()
		if !triesDigest {
			steps = append(steps, commandOf(e)+e.ReplyText())
		}
	}
	if len(steps) == 0 {
		return "none arrived"
	}
	return strings.Join(slices.Compact(steps), ", ")
}
