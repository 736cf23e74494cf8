package explain

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// ledger lists the passes and the accepted writes of a whole history.
type ledger struct {
	h        history.Header
	v        check.Violation
	passes   []*pass
	sections []*pass        // the involved passes that entered
	sales    []sale         // sales[i] replaced version i of the stock
	proof    *attempt.Event // the violation's last proof
	last     *attempt.Event // the history's last event
}

// pass is one client's way through the lock: its last attempt, and the refusals before it.
type pass struct {
	*attempt.Attempt
	began    *attempt.Event // the start of its wait, or nil
	lost     *attempt.Event // the key ended before the client left, or nil
	involved bool           // one of its events proves the violation
}

// answer returns the end of the wait: a grant, the last refusal or a crash. It is nil if there is none.
func (p *pass) answer() *attempt.Event { return cmp.Or(p.Acquired, p.Refused, p.Crashed) }

func newLedger(h history.Header, events []history.Event, v check.Violation) *ledger {
	l := &ledger{h: h, v: v}
	st := newScene(h)
	passOf := map[*attempt.Attempt]*pass{}
	current := map[*state.Client]*pass{}
	for i := range events {
		e := st.follow(&events[i])
		if p := current[st.Lost]; p != nil && p.lost == nil && p.Left == nil {
			p.lost = e
		}
		isProof := slices.Contains(v.Events, e.Seq)
		if l.last = e; isProof {
			l.proof = e
		}
		c := st.Who
		if c == nil || cmp.Or(e.Attempt.Asked, e.Attempt.Entered) == nil {
			continue
		}
		p := passOf[e.Attempt]
		switch asksAgain := e.Kind == history.Waiting && c.Asked != st.Now; {
		case p != nil:
		case asksAgain && current[c] != nil && current[c].Entered == nil:
			p = current[c]
			p.Attempt = e.Attempt
		default:
			p = &pass{Attempt: e.Attempt}
			current[c], l.passes = p, append(l.passes, p)
		}
		passOf[e.Attempt], p.began = p, cmp.Or(p.began, p.Asked)
		p.involved = p.involved || isProof && slices.Contains(v.Clients, c.Name)
		switch {
		case e.Kind == history.Locked && p.Entered == nil:
			p.lost = nil
		case e.Kind == history.Wrote:
			l.sales = append(l.sales, sale{e, p})
		}
	}
	l.sections = slices.DeleteFunc(slices.Clone(l.passes), func(p *pass) bool { return !p.involved || p.Entered == nil })
	return l
}

// sale is an accepted write.
type sale struct {
	*attempt.Event
	by *pass
}

// together returns the time during which all the passes were inside.
func (l *ledger) together(passes ...*pass) (from, until int64, ok bool) {
	var in *attempt.Event
	out := l.last
	for _, p := range passes {
		if p.Entered == nil {
			return 0, 0, false
		}
		if in == nil || p.Entered.Seq > in.Seq {
			in = p.Entered
		}
		if p.Left != nil && p.Left.Seq < out.Seq {
			out = p.Left
		}
	}
	if len(passes) < 2 || in.Seq > out.Seq {
		return 0, 0, false
	}
	return in.At, out.At, true
}
