package observation

import (
	"strings"

	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// This file has the observations about a holder and its key.

func removal(m *question.Removal) Observation {
	if m.Effect.HasBorrowedToken() {
		return withBorrowedToken(m.Effect)
	}
	verb, whose := "removed", "another client's key"
	if m.Overwrites {
		verb = "replaced"
	}
	if m.Own() {
		whose = "the key of its own client, which was still at work"
	}
	o := seen(senderOf(m.Effect)+" "+verb+" "+whose, "remove or replace a key only in one step with a check of its token, and only after its holder's work")
	return o.with("%s %s the key of %s; its last requests: %s", m.Effect.Client, verb, m.Effect.Owner, exchange(leadingTo(m.Effect))).see(m.Effect)
}

func withBorrowedToken(effect *attempt.Event) Observation {
	return borrowedToken.with("%s had acquired with a token of its own, but its %s had that of %s", effect.Client, commandOf(effect), effect.Owner).see(effect)
}

// leadingTo returns the request behind an effect, and those of its call just before.
func leadingTo(effect *attempt.Event) attempt.Log {
	last := effect.Command()
	if last == nil {
		return attempt.Log{}
	}
	var sent []*attempt.Event
	from := last.SentAt() - effect.Attempt.Header.Exchange()
	for _, e := range effect.Attempt.LogOfProcess(last.Client).During(from, last.At).UpTo(last).All(attempt.IsRequest).Events {
		if e.Of == last.Of && e.Call == last.Call {
			sent = append(sent, e)
		}
	}
	return attempt.LogFrom(sent)
}

func renewal(n *question.Renewal) Observation {
	if n.Effect.HasBorrowedToken() {
		return withBorrowedToken(n.Effect)
	}
	whose := "its own client's key"
	switch {
	case n.Foreign():
		whose = "another client's key"
	case n.Phase == attempt.Over:
		whose = "a key after its release"
	}
	o := seen(senderOf(n.Effect)+" changed the TTL of "+whose, "set a key's TTL only during your own hold, in one step with a check of its token")
	return o.with("%s gave the key of %s %s; its last requests: %s", n.Effect.Client, n.Effect.Owner, life(n.Effect), exchange(leadingTo(n.Effect))).see(n.Effect)
}

func life(set *attempt.Event) string {
	if set.Dur == 0 {
		return "no TTL"
	}
	return "a TTL of " + rule.Span(set.Dur).String()
}

func expiry(x *question.Expiry) Observation {
	o := seen("a holder's lease ran out during its work", "renew the key before its TTL ends, for as long as the work runs")
	since := x.Requests().After(x.Set).Until(x.Due)
	return o.with("the last lease of %s was %s; its requests within that time: %s", x.Thread, rule.Span(x.Life), exchange(since)).see(x.Set, x.Lost)
}

func earlyEnd(x *question.EarlyEnd) Observation {
	const invariant = "keep others out for the whole lease that the holder counts on"
	if end := x.Permit().Ended; attempt.At(end) <= x.Gone {
		return permitEnd(x, end)
	}
	if !x.Keyed() || x.Lost == nil {
		return seen("another client got the lock within a holder's lease", invariant).see(x.Set)
	}
	return seen("a holder's key ended before its lease did", invariant).
		with("the key of %s got %s, and was gone %s later", x.Thread, life(x.Set), rule.Span(x.Gone-x.Set.At)).see(x.Set, x.Lost)
}

func permitEnd(x *question.EarlyEnd, end *attempt.Event) Observation {
	o := seen(senderOf(end)+" removed a holder's permit within its lease", "let each permit last for a whole lease, counted from the try that gets it")
	if end.Client == "" {
		o = permitsShareTTL
	}
	return o.with("%s had waited for %s, and its permit was gone after %s of a lease of %s",
		x.Thread, rule.Span(x.Locked.At-x.Asked.At), rule.Span(x.Gone-x.Set.At), rule.Span(x.Life)).see(x.Set, end)
}

func stay(s *question.Stay) Observation {
	o := seen("a holder worked on after it had lost the lock", "stop the work before the lease ends, and as soon as a reply shows that the key is lost")
	if s.Lost == nil {
		return o
	}
	return o.with("the requests of %s after its loss: %s", s.Thread, exchange(s.Requests().After(s.Lost).UpTo(s.Left))).see(s.Lost, s.Warned)
}

func abort(a *question.Abort) Observation {
	o := seen("the lock stopped a holder that still had it", "stop the work only if the key is lost, or its lease is nearly over")
	return o.with("%s was stopped with %s of its lease left; its last requests: %s", a.Thread, rule.Span(max(a.Remaining, 0)), exchange(a.Requests().UpTo(a.GaveUp)))
}

func admission(a *question.Admission) Observation {
	if other := a.OtherGrant(); other != nil {
		usual, before := a.LatestGrant().Command(), a.ServiceSends(0, other.Sent-1).Newest()
		return otherKey.
			with("%s sent %s, but other acquires send %s", a.Thread, other.RequestText(), usual.RequestText()).see(other).see(before.WithFault()...)
	}
	if try := a.AnsweredAsGrant(); try != nil {
		return seen("the acquire's script granted the lock while another client had it",
			"refuse each try until the holder's lease is over, and let each renewal move the end that the script compares").
			with("the script of %s got the reply of a grant (%s), and not that of a refusal", a.Thread, strings.TrimPrefix(try.ReplyText(), " → ")).see(try)
	}
	sent := a.Requests().UpTo(a.Acquired)
	o := seen("a client entered without a key of its own", "enter only while the key has this try's token")
	return o.with("the requests of %s's acquire: %s", a.Thread, exchange(sent)).see(sent.Newest())
}

func assurance(a *question.Assurance) Observation {
	o := seen("the lock told a former holder that it still had the key", "say yes only after a reply has shown the holder's token; an error is no yes")
	if a.Checked == nil {
		return o
	}
	return o.with("the requests of %s's check: %s", a.Thread, exchange(a.Requests().During(a.Checked.At-a.Checked.Dur, a.Checked.At)))
}

func receipt(r *question.Receipt) Observation {
	o := seen("a release reported success after the key was lost", "report a release that did not find its own key")
	return o.with("the requests of %s's release: %s", r.Thread, exchange(r.ReleaseRequests()))
}
