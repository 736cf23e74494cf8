package attempt

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
)

// A service may take steps of its own between its lock's grant and the work, such as a query. This prelude belongs
// to the hold, although the history shows the end of the acquire only with the start of the work.

// Prelude returns when the lock had the last answer of its acquire, and when the client then began its work, died,
// or gave the key back. Both are Never if the history shows no such steps.
func (t *Attempt) Prelude() (from, until int64) {
	// Before version 8, any request may be the service's. A quorum lock may wait for its last server.
	if t.Run == nil || t.Header.Version < 8 || t.Spread {
		return Never, Never
	}
	end := cmp.Or(t.Acquired, t.Refused, t.Crashed)
	sent, until := t.Requests().UpTo(end), At(end)
	grant := t.Log().UpTo(end).Last(By(t.Thread, history.Locked))
	if tookKey := grant.Command() != nil && grant.Request.Attempt == t; end == nil || t.Keyed() && !tookKey {
		return Never, Never
	}
	if end == t.Refused {
		release := t.Log().After(grant).UpTo(end).First(FreesKey).Command()
		if release == nil {
			return Never, Never
		}
		for before := sent.Before(release).Newest(); before != grant.Command() && release.followsAtOnce(before); before = sent.Before(release).Newest() {
			release = before // it may take several requests
		}
		sent, until = sent.Before(release), release.Sent
	}
	if step := t.stepBesideRenewal(grant, end); step != nil {
		sent = sent.Before(step)
	}
	last := sent.Newest()
	if last == nil || !last.Request.WasReadBy(until) || last.Reply == history.Error {
		return Never, Never
	}
	return last.Answered, until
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

// GrantedAt returns when the lock's own part of a successful acquire ended.
func (t *Attempt) GrantedAt() int64 {
	from, _ := t.Prelude()
	return min(from, At(t.Acquired))
}
