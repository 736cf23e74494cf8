package attempt

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
)

// This file gives the key to a thread, and names the thread behind each change of it.

// amongThreads returns the events that stand for one event of a run with threads.
func (b *Builder) amongThreads(e *history.Event) []*history.Event {
	switch {
	case e.Kind == history.Acquired:
		return append(b.handOver(e), e)
	case e.Kind == history.Changed:
		return b.translate(e)
	case e.Kind.IsEffect(), e.Kind == history.Expired:
		return []*history.Event{b.withThreads(*e)}
	}
	return []*history.Event{e}
}

// withThreads names the threads of an event at the key, and follows the key's owner.
func (b *Builder) withThreads(e history.Event) *history.Event {
	if e.Owner != "" && history.Process(e.Owner) == history.Process(b.owner) {
		e.Owner = b.owner
	}
	if attempts := b.presentOf(e.Client); len(attempts) > 0 { // Client names a process
		e.Client = b.sender(&e, attempts).Thread
	}
	if e.Kind == history.Locked || e.Kind == history.Renewed || e.Kind == history.Shortened {
		if b.expires = 0; e.Dur > 0 {
			b.expires = e.At + e.Dur
		}
	}
	switch e.Kind {
	case history.Locked:
		b.owner = e.Client
		if t := b.present(e.Client); t != nil {
			t.clues.hasKey = true
		}
	case history.Unlocked, history.Expired:
		if t := b.present(b.owner); t != nil && e.Client == b.owner {
			t.clues.hasKey = false
		}
		b.owner = ""
	}
	return &e
}

// sender returns the attempt, among those of a process, whose request had an effect.
func (b *Builder) sender(e *history.Event, attempts []*Attempt) *Attempt {
	owner := first(attempts, func(t *Attempt) bool { return t.Thread == b.owner })
	holder, releaser, waiter := first(attempts, (*Attempt).holds), first(attempts, (*Attempt).releases), first(attempts, (*Attempt).asks)
	if request := b.linkedRequest(e); request.sentBy(e.Client) {
		// One goroutine may clean up for all threads, so the attempt that started it says nothing about a key
		// that nobody uses.
		if request.Call == history.InCleanUp && e.Kind == history.Unlocked && owner != nil && !owner.holds() {
			return owner
		}
		own, furthest := b.linkedAttempt(request.Event.Event), cmp.Or(releaser, holder, waiter)
		if own != nil && (furthest == nil || !own.serves(furthest, request.Event.Event)) {
			return own
		}
	}
	switch {
	case e.Kind == history.Locked, e.IsOverwrite():
		maker, _ := b.maker(e, attempts)
		return cmp.Or(maker, waiter, holder, releaser, attempts[0])
	case e.Kind != history.Unlocked:
		return cmp.Or(owner, holder, waiter, attempts[0])
	case owner != nil && (!owner.holds() || owner.mayFreeKey() && releaser == nil):
		return owner
	}
	return cmp.Or(releaser, waiter, owner, attempts[0])
}

// maker returns the asking attempt for which a key was made, and the end of its acquire. That is the first
// attempt to get the lock. If the process removes the key before then, it is the next attempt to fail.
func (b *Builder) maker(made *history.Event, attempts []*Attempt) (*Attempt, *history.Event) {
	attempts = slices.DeleteFunc(slices.Clone(attempts), func(t *Attempt) bool { return !t.asks() || t.clues.hasKey })
	want := history.Acquired
	for _, e := range b.ahead {
		i := slices.IndexFunc(attempts, func(t *Attempt) bool { return t.Thread == e.Client })
		removes := e.Kind == history.Unlocked || e.Kind == history.Changed && e.Detail == history.KeyRemoved
		switch {
		case len(attempts) == 0:
			return nil, nil
		case removes && e.Client == made.Client:
			want = history.Refused
		case i >= 0 && e.Kind == want:
			return attempts[i], e
		case i >= 0 && (e.Kind == history.Acquired || e.Kind == history.Refused):
			attempts = slices.Delete(attempts, i, i+1)
		}
	}
	return nil, nil
}

// handOver returns the event by which a thread takes over the key of a thread that does not use it. A
// lock may pass its key on within the process.
func (b *Builder) handOver(acquired *history.Event) []*history.Event {
	heir, owner := b.present(acquired.Client), b.present(b.owner)
	if heir == nil || owner == nil || heir.Thread == owner.Thread || heir.clues.hasKey || owner.holds() {
		return nil
	}
	if history.Process(heir.Thread) != history.Process(owner.Thread) || b.entersOnItsKey(owner, heir) || b.isRemovingKey(owner, acquired) {
		return nil
	}
	owner.clues.hasKey = false
	return []*history.Event{b.withThreads(history.Event{Seq: acquired.Seq, At: acquired.At, Kind: history.Locked, Client: heir.Thread, Dur: b.life(acquired)})}
}

// entersOnItsKey reports whether the owner's acquire is still running, and will succeed without a new key, at a
// time when the heir cannot have passed this one back. The owner has then never given its key up.
func (b *Builder) entersOnItsKey(owner, heir *Attempt) bool {
	if !owner.asks() {
		return false
	}
	mayComeBack := false
	for _, e := range b.ahead {
		switch {
		case !SameProcess(e.Client, owner.Thread):
		case e.Kind == history.Locked, e.Kind == history.Changed, e.Kind == history.Crashed:
			return false
		case e.Kind == history.Unlocked:
			mayComeBack = false
		case e.Client == heir.Thread && (e.Kind == history.Noticed || e.Kind == history.Left):
			mayComeBack = true
		case e.Client == owner.Thread && (e.Kind == history.Acquired || e.Kind == history.Refused):
			return e.Kind == history.Acquired && !mayComeBack
		}
	}
	return false
}

// isRemovingKey reports whether a release has turned to Redis by an event, and will remove the key. It has then
// passed nothing on.
func (b *Builder) isRemovingKey(owner *Attempt, now *history.Event) bool {
	i := slices.IndexFunc(b.ahead, func(e *history.Event) bool { return e.Kind.IsEffect() || e.Kind == history.Expired })
	if !owner.releases() || i < 0 || !b.ahead[i].IsRemoval() || b.ahead[i].Client != owner.Thread {
		return false
	}
	isOnItsWay := func(e *history.Event) bool {
		return e.Kind == history.Command && e.Of == owner.Asked.Seq && e.Sent < now.At
	}
	return owner.ReleaseRequests().Len() > 0 || slices.ContainsFunc(b.ahead[:i], isOnItsWay)
}

// life returns the time that the key has left at an event, or 0 if it never expires.
func (b *Builder) life(e *history.Event) int64 {
	if b.expires == 0 {
		return 0
	}
	return max(b.expires-e.At, 1)
}

var keyEvents = map[string]history.Kind{
	history.KeyCreated: history.Locked, history.KeyRenewed: history.Renewed, history.KeyShortened: history.Shortened,
	history.KeyRemoved: history.Unlocked, history.KeyExpired: history.Expired,
}

// translate returns the events at the key that a [history.Changed] stands for. Histories before version
// 4 record all changes among threads in this way, and later ones the overwrites by an unknown thread.
func (b *Builder) translate(e *history.Event) []*history.Event {
	keyNamesHolder := !b.Header.BySections || b.Header.Traits != nil && b.Header.Traits.Keyed && b.Header.Servers <= 1
	change := history.Event{Seq: e.Seq, At: e.At, Kind: keyEvents[e.Detail], Client: e.Client, Dur: e.Dur, Of: e.Of, Sent: e.Sent}
	replaces := e.Detail == history.KeyOverwritten || e.Detail == history.EntryDropped && e.Value == 0
	switch {
	case !keyNamesHolder:
	case change.Kind == history.Locked:
		return []*history.Event{b.withThreads(change)}
	case change.Kind != "":
		change.Owner = b.owner
		return []*history.Event{b.withThreads(change)}
	case replaces && b.owner != "":
		return b.overwrite(change)
	}
	return []*history.Event{e}
}

// overwrite returns the events of a change that gives the key another value. If no other thread can have
// made it, the owner has, and nothing changes hands.
func (b *Builder) overwrite(change history.Event) []*history.Event {
	rivals := slices.DeleteFunc(b.presentOf(change.Client), func(t *Attempt) bool { return t.Thread == b.owner })
	rival, end := b.maker(&change, rivals)
	if rival == nil || end.At-change.At > b.Header.Prompt() {
		rival = first(rivals, (*Attempt).holds)
	}
	if rival != nil {
		change.Client = rival.Thread
	} else if change.Client == history.Process(b.owner) {
		return nil
	}
	removal, creation := change, change
	removal.Kind, removal.Owner, removal.Value = history.Unlocked, b.owner, history.Overwritten
	creation.Kind, creation.Dur = history.Locked, b.Header.Lease
	return []*history.Event{b.withThreads(removal), b.withThreads(creation)}
}

// mayFreeKey reports whether the attempt's lock has a reason to remove the key before the release.
func (t *Attempt) mayFreeKey() bool {
	return t.Notified() != nil || t.Closed != nil || t.clues.reentered
}

// presentOf returns the present attempts of a process's threads, the oldest first.
func (b *Builder) presentOf(process string) (attempts []*Attempt) {
	for _, thread := range b.threads[process] {
		if t := b.present(thread); t != nil {
			attempts = append(attempts, t)
		}
	}
	slices.SortFunc(attempts, func(x, y *Attempt) int { return x.Asked.Seq - y.Asked.Seq })
	return attempts
}

// first returns the first attempt that passes a test, or nil.
func first(attempts []*Attempt, test func(*Attempt) bool) *Attempt {
	if i := slices.IndexFunc(attempts, test); i >= 0 {
		return attempts[i]
	}
	return nil
}
