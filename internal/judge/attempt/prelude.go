package attempt

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// A service may take steps of its own between its lock's grant and the work, such as a query. This prelude belongs
// to the hold, although the history shows the end of the acquire only with the start of the work.

// Prelude returns when the lock had the last answer of its acquire, and when the client then began its work, died,
// or gave the key back. Both are Never if the history shows no such steps.
func (t *Attempt) Prelude() (from, until int64) {
	// Without its keys, any request may be the service's. A quorum lock may wait for its last server.
	if t.Run == nil || !t.Header.Records(history.RequestKeys) || t.Spread {
		return Never, Never
	}
	end := cmp.Or(t.Acquired, t.Refused, t.Crashed)
	sent, until := t.Requests().UpTo(end), At(end)
	grant := t.Log().UpTo(end).Last(By(t.Thread, history.Locked))
	if tookKey := grant.Command() != nil && grant.Request.Attempt == t; end == nil || t.Keyed() && !tookKey {
		return Never, Never
	}
	if grant != nil && grant.Attempt == t && grant.PhaseOfLock() == Holding { // a renewal has made the key again
		grant = t.Log().After(t.Asked).First(By(t.Thread, history.Locked))
	}
	if end == t.Refused {
		if sent, until = t.untilKeyIsGone(sent, grant); until == Never {
			return Never, Never
		}
	}
	if step := t.stepBesideRenewal(grant, end); step != nil {
		sent = sent.Before(step)
	}
	if renewal := t.firstRenewal(sent, grant, until); renewal != nil {
		sent = sent.Before(renewal)
	}
	last := sent.Newest()
	if last == nil || !last.Request.WasReadBy(until) || last.Reply == history.Error {
		return Never, Never
	}
	return last.Answered, until
}

// untilKeyIsGone returns the requests of a failed acquire before it gave its key back, and when that was. If it has lost
// the key instead, only renewals show that it knew of its grant. The time is Never if it has done neither.
func (t *Attempt) untilKeyIsGone(sent Log, grant *Event) (_ Log, until int64) {
	since := t.Log().After(grant).UpTo(t.Refused)
	release := since.First(FreesKey).Command()
	if release == nil {
		lost := since.First(EndsKeyOf(t.Thread))
		if renewal := t.firstRenewal(sent, grant, t.Refused.At); lost != nil && renewal != nil {
			return sent.Before(renewal), lost.At
		}
		return sent, Never
	}
	for before := sent.Before(release).Newest(); before != grant.Command() && release.followsAtOnce(before); before = sent.Before(release).Newest() {
		release = before // it may take several requests
	}
	return sent.Before(release), release.Sent
}

// firstRenewal returns the request with which a lock began to renew before the work, or nil. sent has the requests of
// the acquire up to a time. A renewal follows a pause, before which the lock had its grant and no request had failed.
func (t *Attempt) firstRenewal(sent Log, grant *Event, until int64) *Event {
	if grant.Command() == nil || !t.Traits().HasRenewals() {
		return nil
	}
	since := sent.From(grant.Command()).Events
	for i := 1; i < len(since); i++ {
		if !since[i-1].succeededBy(since[i].Sent - t.Header.Prompt()) {
			continue
		}
		wentOnWithoutKey := At(t.Log().After(grant).First(EndsKeyOf(t.Thread))) < since[i-1].Sent // as after a discarded grant
		if wentOnWithoutKey || t.continuesAcquire(since[i:], tokenOf(grant), until) {
			return nil
		}
		return since[i]
	}
	return nil
}

// continuesAcquire reports whether some requests begin with a further step of the acquire, or with a further try after
// a missed grant. Often only the outcome shows that: the acquire ends with the answer, or Redis refuses the try.
func (t *Attempt) continuesAcquire(sent []*Event, token int, until int64) bool {
	n := 1
	for n < len(sent) && sent[n].followsAtOnce(sent[n-1]) {
		n++
	}
	exchange, last := sent[:n], sent[n-1]
	hasOtherToken := func(e *Event) bool {
		mayBeTry := e.Call != history.InBackground && e.Reply != history.Error      // the digest of an unknown script looks like a token
		renews := slices.ContainsFunc(e.Request.Effects, Is(history.Renewed).Match) // and so may a lease
		return mayBeTry && !renews && e.Token > 0 && token > 0 && e.Token != token
	}
	if slices.ContainsFunc(exchange, isNestedTry.Match) || slices.ContainsFunc(exchange, hasOtherToken) {
		return true
	}
	refused := last.succeededBy(until) && !slices.ContainsFunc(exchange, func(e *Event) bool { return len(e.Request.Effects) > 0 })
	endsWithAnswer := n == len(sent) && last.succeededBy(until) && until-last.Answered <= t.Slack
	endsAcquire := endsWithAnswer && !last.ReplyDelays().With(chaos.Stops).Any() // after a pause, all that was due ends at once
	return endsAcquire && t.Acquired != nil || exchange[0].IsAskedAgain() && (refused || endsAcquire)
}

// stepBesideRenewal returns the first request of the service during which the lock sent one too, or nil. From then
// on, the lock's requests come from the background, and are no part of its acquire.
func (t *Attempt) stepBesideRenewal(grant, end *Event) *Event {
	if grant.Command() == nil {
		return nil
	}
	between := t.Log().After(grant).UpTo(end)
	for _, step := range between.All(Is(history.OtherCommand)).Events {
		isBeside := func(e *Event) bool { return e.Of == step.Of && step.Sent < e.Sent && e.Sent < step.Answered }
		if step.Of == grant.Command().Of && slices.ContainsFunc(between.All(Is(history.Command)).Events, isBeside) {
			return step
		}
	}
	return nil
}

// PhaseOfLock returns the phase of an effect as its lock saw it. That already holds while it renews before the work.
func (e *Event) PhaseOfLock() Phase {
	t, request := e.Attempt, e.Command()
	if e.Phase != Asking || request == nil || !t.Header.Records(history.RequestKeys) || t.Spread || t.Header.Keys > 1 {
		return e.Phase
	}
	earlier := t.Log().After(t.Asked).Before(request)
	grant, end := earlier.First(By(t.Thread, history.Locked)), cmp.Or(t.Acquired, t.Refused, t.Crashed)
	if grant.Command() == nil || grant.Request.Attempt != t || earlier.After(grant).First(freesKeyOf(t.Thread)) != nil {
		return Asking
	}
	if renewal := t.firstRenewal(t.Requests().UpTo(end), grant, At(end)); renewal == nil || renewal.Seq > request.Seq {
		return Asking
	}
	return Holding
}

func freesKeyOf(thread string) Filter {
	return Where("frees the key of "+thread, func(e *Event) bool { return e.Client == thread && e.Owner == thread }, history.Unlocked)
}

// GrantedAt returns when the lock's own part of a successful acquire ended.
func (t *Attempt) GrantedAt() int64 {
	from, _ := t.Prelude()
	return min(from, At(t.Acquired))
}
