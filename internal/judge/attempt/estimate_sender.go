package attempt

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// This file finds the attempt behind a request, and the request behind an effect. In virtual time the
// history links them. It must estimate for a live run, a history before version 4, and a goroutine that
// serves several attempts.

// senderClues is what estimates need to know of an attempt.
type senderClues struct {
	steps                        []*Event // from its event Waiting on
	sentInAcquire, sentInRelease bool     // that call has sent a request itself
	hasKey                       bool     // it has made a key, and its process has not removed it
	extended                     bool     // its holder has extended the lease
	reentered                    bool     // its holder has entered the lock again
}

func (r *Run) addClue(e *Event) {
	if e.Attempt.Asked == nil {
		return
	}
	switch c := &e.Attempt.clues; e.Kind {
	case history.Waiting, history.Acquired, history.Refused, history.Left, history.Releasing, history.Released, history.Crashed:
		c.steps = append(c.steps, e)
	case history.Extended:
		c.extended = true
	case history.Reentered:
		c.reentered = true
	}
}

// senderOf returns the attempt that sent a command. It is empty if the history does not show the thread.
func (r *Run) senderOf(command *history.Event) *Attempt {
	thread, own := cmp.Or(command.Thread, command.Client), r.linkedAttempt(command)
	if own != nil {
		own.clues.sentInAcquire = own.clues.sentInAcquire || command.Call == history.InAcquire
		own.clues.sentInRelease = own.clues.sentInRelease || command.Call == history.InRelease
	}
	switch {
	case command.Call == history.InNeighbour:
		return r.tracker.attemptOf("")
	case len(r.threads[thread]) > 0 && own != nil && own.Token > 0 && own.Token == command.Token:
		return own
	}
	return cmp.Or(r.servedAttempt(thread, own, command), r.tracker.attemptOf(thread))
}

// linkedAttempt returns the attempt to which a command points, or nil.
func (r *Run) linkedAttempt(command *history.Event) *Attempt {
	if command.Of == 0 {
		return nil
	}
	if t := r.present(cmp.Or(command.Thread, command.Client)); t != nil && t.Asked.Seq == command.Of {
		return t
	}
	if asked := r.LogOfProcess(command.Client).find(command.Of); asked != nil && asked.Kind == history.Waiting {
		return asked.Attempt
	}
	return nil
}

// servedAttempt returns the attempt of a thread for which a command was sent, or nil. own is the attempt to
// which the command points, or nil.
func (r *Run) servedAttempt(thread string, own *Attempt, command *history.Event) *Attempt {
	if len(r.threads[thread]) > 0 {
		return nil
	}
	t := r.present(thread)
	if sent := command.SentAt(); t != nil && t.Asked.At > sent {
		t = nil
		if asked := r.LogOf(thread).Until(sent).Last(By(thread, history.Waiting)); asked != nil {
			t = asked.Attempt
		}
	}
	if own != nil && (t == nil || !own.serves(t, command)) {
		return own
	}
	return t
}

// present returns a thread's present attempt, or nil if it has not asked for the lock.
func (r *Run) present(thread string) *Attempt {
	if t := r.tracker.current[thread]; t != nil && t.Asked != nil {
		return t
	}
	return nil
}

// serves reports whether a goroutine that this attempt has started sent a command for another attempt. A
// lock may send all its commands, or all its renewals, from one goroutine that its first acquire starts.
func (t *Attempt) serves(other *Attempt, command *history.Event) bool {
	if t == other {
		return false
	}
	afterRelease := command.Call == history.InBackground && t.stepAt(command.Sent).Kind == history.Released
	if command.Call != history.InCleanUp && !afterRelease {
		return false
	}
	if afterRelease && t.continuesRelease(command) {
		return false
	}
	switch other.stepAt(command.Sent).Kind {
	case history.Waiting:
		// A release that nobody awaits may arrive before the next acquire's first request.
		asksItself := afterRelease && t.Requests().UpTo(t.Acquired).Newest().SentIn(history.InAcquire)
		return !other.clues.sentInAcquire && !asksItself
	case history.Releasing:
		return !other.clues.sentInRelease
	case history.Acquired, history.Left:
		if endsOwnRelease := afterRelease && t.followsWithToken(command, t.Released.At); endsOwnRelease {
			return false
		}
		return command.Call != history.InCleanUp || command.Detail == "expire" || command.Detail == "pexpire" // no clean-up extends a key
	}
	return false
}

// continuesRelease reports whether a delete was sent right after the answer to a read of the attempt's release.
func (t *Attempt) continuesRelease(command *history.Event) bool {
	e := &Event{Event: command}
	return IsDelete.Match(e) && e.followsAtOnce(t.SentSinceRelease().Until(command.Sent).Last(isRead))
}

// followsWithToken reports whether a command has the attempt's token, and was sent right after a time.
func (t *Attempt) followsWithToken(command *history.Event, since int64) bool {
	return command.Token > 0 && command.Token == t.Token && command.Sent-since <= t.Header.Exchange()
}

// releasesAfterRenewal reports whether a removal follows the reply to a renewal that outlasted the attempt's
// release. The renewer learns of the release only then. t may be nil.
func (t *Attempt) releasesAfterRenewal(e *Event) bool {
	if t == nil || !e.IsRemoval() {
		return false
	}
	last, q := t.Requests().UpTo(t.Releasing).Newest(), e.Request
	return last != nil && last.Request.WasReadBy(q.Sent) && last.Answered > At(t.Released) && t.followsWithToken(q.Event.Event, last.Answered)
}

// requestBehind returns the request that had an effect or got an error, or nil. Without links, that is the
// latest request of the process.
func (r *Run) requestBehind(e *history.Event) *Request {
	if e.Of == 0 {
		return r.unlinked[history.Process(e.Client)]
	}
	return r.linkedRequest(e)
}

// sentBy reports whether the history links the request to a client's process. A key that one client hands
// to another comes from the request of the first. q may be nil.
func (q *Request) sentBy(client string) bool {
	return q != nil && q.Call != "" && SameProcess(q.Client, client)
}

// SentAtStart reports whether the code that starts a process caused an event. e may be nil.
func (e *Event) SentAtStart() bool {
	q := e.Command()
	if q == nil || q.Of != 0 || e.Request.Linked() && q.Call != history.InBackground {
		return false
	}
	log := q.Attempt.LogOfProcess(q.Client).Before(q)
	last := log.Last(Is(history.Restarted, history.Waiting))
	if last != nil && last.Kind == history.Restarted {
		return true
	}
	// A task of the constructor may overlap the first acquire. If that sends nothing itself, the task may serve it.
	var began int64
	if last = log.Last(Is(history.Restarted, history.Acquired)); last != nil {
		if last.Kind == history.Acquired {
			return false
		}
		began = last.At
	}
	hasReleased := log.During(began, Never).First(FreesKey) != nil // as an acquire of several keys may have
	return q.Attempt.clues.sentInAcquire && !hasReleased && q.Token == 0 && q.Sent-began < startUp
}

// stepBehind returns the latest step of an effect's thread when it sent the request, or nil.
func (r *Run) stepBehind(e *Event) *Event {
	if q := e.Request; q.sentBy(e.Client) {
		own := r.linkedAttempt(q.Event.Event)
		if t := r.servedAttempt(e.Client, own, q.Event.Event); t != nil {
			if t.stepAt(q.Sent).Kind == history.Acquired && own.releasesAfterRenewal(e) {
				t = own
			}
			return t.stepAt(q.Sent)
		}
	}
	if t := r.present(e.Client); t != nil {
		return r.likelyStep(e, t)
	}
	return nil
}

// likelyStep returns the step after which an attempt's thread sent a request that has no link. That is its
// latest step, unless a fault has delayed the request, or only an acquire can have had this effect.
func (r *Run) likelyStep(e *Event, t *Attempt) *Event {
	since, delayed := r.delayedSince(e)
	firstStep := func(kind history.Kind, from int64) *Event {
		return t.Log().During(from, Never).First(By(t.Thread, kind))
	}
	renews := r.Header.Traits == nil || r.Header.Traits.Renews
	removes := e.IsRemoval()
	var step *Event
	switch {
	case e.Kind == history.Locked && !renews && !t.clues.extended:
		step = t.Asked
	case !delayed:
	case removes:
		step = firstStep(history.Releasing, since-r.Grace)
		if step == nil && e.Owner == e.Client && t.lastStep().At > since { // the clean-up after an earlier try
			step = t.Asked
		}
	case t.holds():
	case e.Kind == history.Renewed, e.Kind == history.Shortened:
		step = firstStep(history.Left, since)
	case renews: // a hold that has spent half a lease in the fault has sent a renewal
		step = firstStep(history.Left, since+r.Header.Lease/2)
	}
	if step == nil || removes && t.releases() {
		return t.lastStep()
	}
	return step
}

// delayedSince returns the start of the first fault that may have held up the request behind an effect.
func (r *Run) delayedSince(e *Event) (since int64, delayed bool) {
	since = e.At
	for _, f := range r.recent {
		lasts := f.Fired.Kind == history.Fired && f.Fired.Dur > 0 && f.Until >= e.At-r.Header.Trip()
		if lasts && f.aimsAt(history.Process(e.Client)) && f.Has(chaos.Blocks, chaos.Stops) {
			since, delayed = min(since, f.Fired.At), true
		}
	}
	return since, delayed
}

// stepAt returns the attempt's latest step at a time.
func (t *Attempt) stepAt(now int64) *Event {
	for _, step := range slices.Backward(t.clues.steps) {
		if step.At <= now {
			return step
		}
	}
	return t.Asked
}

func (t *Attempt) lastStep() *Event { return t.clues.steps[len(t.clues.steps)-1] }

func (t *Attempt) asks() bool     { return t.lastStep().Kind == history.Waiting }
func (t *Attempt) releases() bool { return t.lastStep().Kind == history.Releasing }

func (t *Attempt) holds() bool {
	return t.lastStep().Kind == history.Acquired || t.lastStep().Kind == history.Left
}
