package observation

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// This file has the observations about clients that are kept out.

var staysAfterRelease = seen("a key stayed after its release", "remove the key in each release, with the name and the token that the acquire has used")

func orphan(o *question.Orphan) Observation {
	if o.AfterRelease() {
		sent := o.SentSinceRelease().Until(o.Until)
		return staysAfterRelease.
			with("the requests of %s's release: %s", o.Thread, exchange(sent)).see(sent.Newest())
	}
	if o.Locked != nil && o.Locked.IsGift() {
		return handedOver.
			with("the %s of %s made the key of %s", commandOf(o.Locked), o.Locked.Request.Client, o.Thread).see(o.Locked.Command(), o.Locked)
	}
	if o.Locked == nil {
		return seen("the lock stayed taken although nobody held it", "free the lock whenever its client does not work")
	}
	return seen(senderOf(o.Locked)+" made a key that stood while nobody worked", "begin the work soon after you make a key, or remove the key").
		with("the requests of %s from then on: %s", o.Thread, exchange(o.Requests().During(o.Locked.At, o.Until))).see(o.Locked)
}

func standingKey(k *question.StandingKey) Observation {
	return seen("a key outlived its holder's lease", "let the key expire within one lease of its holder's last renewal").
		with("%s gave the key of %s %s", senderOf(k.Set), k.Locked.Client, life(k.Set)).see(k.Set)
}

func wait(w *question.Wait) Observation {
	if died := w.DeathUnderSharedTTL(); died != nil {
		return permitOutlivesHolder.see(died)
	}
	if request, _ := w.ServiceRefusal(); request != nil {
		return refusedByOtherKey.
			with("%s gave up after %s%s, although nobody held the lock", w.Thread, request.RequestText(), request.ReplyText()).see(request)
	}
	if dial := w.LastReconnection(); dial != nil {
		return lateReconnect.
			with("%s last tried to connect %s before the fault ended, and not in the %s after that", dial.Client, rule.Span(dial.Hits().End()-dial.Sent), rule.Span(w.From+w.Bound-dial.Hits().End())).
			see(dial.WithFault()...)
	}
	const invariant = "try again within a few seconds, and let a try succeed whenever nobody holds the lock"
	sent, refused := w.Log.All(attempt.IsRequest), w.Log.Last(attempt.By(w.Thread, history.Refused))
	var o Observation
	switch {
	case refused != nil && refused.Attempt.Requests().Len() == 0 && sent.Before(refused).First(attempt.By(w.Thread, history.Command)) == nil:
		o = refusedUnasked.see(refused.Attempt.ServiceSends(0, refused.At).Newest().WithFault()...)
	case w.Asleep():
		o = seen("a waiter was silent for long while nobody held the lock", invariant)
	case w.IgnoredFreeKey() != nil:
		o = freeKeyIgnored
	case w.Property == "stuck":
		if o, found := afterRelease(w); found && sent.Len() > 0 && sent.Newest().Reply != history.Error {
			return o
		}
		o = seen("a waiter's requests did not get it a lock that nobody held", invariant)
	default:
		o = seen("acquires kept failing without a fault", invariant)
	}
	return o.with("%s was kept out for %s; its requests in the first %s: %s", w.Thread, rule.Span(w.Size), rule.Span(w.Bound), exchange(sent.Until(w.From+w.Bound))).see(refused)
}

// afterRelease describes the release after which Redis kept refusing a waiter.
func afterRelease(w *question.Wait) (o Observation, found bool) {
	t, o := w.StrandedPermit(), permitOutlivesRelease
	if t == nil {
		t, o = w.FutileRelease(), staysAfterRelease
	}
	if t == nil {
		return o, false
	}
	sent := t.ReleaseRequests()
	o.Culprit = cmp.Or(sent.Last(attempt.HasMishap), sent.Last(attempt.Acts), question.ReleaseRequest(t))
	return o.with("the requests of %s's release: %s", t.Thread, exchange(sent)).see(o.Culprit.Mishaps()...).see(o.Culprit, t.Released), true
}
