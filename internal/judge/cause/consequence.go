package cause

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// This file alone decides what is a consequence of what:
//
//   - [answerAtOrigin] replaces a symptom with the mistake behind it.
//   - [markConsequence] and [markProlonged] note the earlier defect in one run.
//   - [mistakeBefore] names the defect that has led to a step which is wrong in itself.
//   - [RootOf] chooses, from the defects of all runs, the one whose fix removes another.

// answerAtOrigin is like [answer], but names the mistake behind a symptom; see [question.Origin]. It never replaces
// a limit.
func answerAtOrigin(q question.Question) (check.Attribution, *attempt.Event) {
	symptom, culprit := answer(Catalogue, q)
	if KindOf(symptom.Name) == Limit {
		return symptom, culprit
	}
	origin := question.Origin(q)
	if origin == nil {
		return symptom, culprit
	}
	return answer(Catalogue, origin)
}

// markConsequence sets the After of an answer, and its Follows if its step would have been right without an earlier defect.
//
// Only what a lock failed to do, or did at the wrong time, can be one. An entry without a grant, or a change of
// another's key within its TTL, is wrong in itself.
func markConsequence(why *check.Attribution, q question.Question) {
	if KindOf(why.Name) == Limit {
		return
	}
	if earlier := earlierDefect(q); earlier != why.Name {
		why.Follows = earlier
	}
	why.After = mistakeBefore(q)
}

func earlierDefect(q question.Question) string {
	switch q := q.(type) {
	case *question.Expiry:
		return spoiltHold(q.Hold)
	case *question.Stay:
		return spoiltHold(q.Hold)
	case *question.Receipt:
		return spoiltHold(q.Hold())
	case *question.Abort:
		return cmp.Or(spoiltHold(q.Hold), defectOf(question.ForeignRenewal(q.Hold)))
	case *question.EarlyEnd:
		return wrongEntry(q.Hold)
	case *question.Orphan:
		releaseWaits := q.AfterRelease() && attempt.At(q.Released) > q.Until && !q.ReleaseFaults(q.Until).Any()
		return cmp.Or(wrongEntry(q.Hold()), skippedRelease(q.Attempt), futileRelease(q), futileRenewal(q.Attempt, releaseWaits))
	case *question.Removal: // a key without a TTL has its lease elsewhere, and a script may take it when that is over
		return futileRenewal(q.Attempt, q.Traits().TakesOver && q.Overwrites && q.TestsAndSets())
	case *question.Renewal:
		if !q.Foreign() {
			return skippedRelease(q.Attempt)
		}
	case *question.Breach:
		if last := q.Latest(q.At, attempt.IsRequest); last != nil && q.Left == history.LeftGoroutine {
			return skippedRelease(cmp.Or(q.Latest(q.At, skipsRelease), last).Attempt)
		}
	}
	return ""
}

// mistakeBefore names the defect by which the client of a question had lost its key, or had left it. The fix of that
// defect removes the damage of this run.
func mistakeBefore(q question.Question) string {
	switch q := q.(type) {
	case *question.Removal:
		return defectBehindLoss(q.Hold(), q.Effect)
	case *question.Renewal:
		return defectBehindLoss(q.Hold(), q.Effect)
	case *question.Receipt:
		return defectBehindLoss(q.Hold(), q.Released)
	case *question.Stay:
		return defectBehindLoss(q.Hold, q.Left)
	case *question.StandingKey:
		return defectOf(q.AfterRelease())
	}
	return ""
}

// defectBehindLoss names the defect by which a hold had ended before an event. Both may be nil.
func defectBehindLoss(h *attempt.Hold, before *attempt.Event) string {
	if h == nil || h.Keyless() || h.Lost == nil || before != nil && h.Lost.Seq >= before.Seq {
		return ""
	}
	loss := question.Loss(h)
	why, _ := answerAtOrigin(loss)
	if why = byDeclaredWork(why, loss); KindOf(why.Name) != Defect {
		return ""
	}
	return why.Name
}

var skipsRelease = attempt.Where("skips its release", func(e *attempt.Event) bool { return e.Attempt.SkippedAfter() != nil }, history.Released)

// skippedRelease names the defect of a handler that returned the error of stopped work, or of its clean-up, without a release.
func skippedRelease(t *attempt.Attempt) string {
	if t.SkippedAfter() != nil {
		return "release-leaves-key"
	}
	hasFailed := t.Aborted != nil && t.Aborted.HasEndedContext()
	if hasFailed && t.Releasing != nil && t.Released != nil && t.Released.At-t.Releasing.At <= t.Slack && t.ReleaseRequests().Len() == 0 {
		return "error-skips-release"
	}
	return ""
}

// futileRenewal names the defect of a lock whose renewals never work, for a step that depends on them.
func futileRenewal(t *attempt.Attempt, depends bool) string {
	if depends && t.Traits().FailsToRenew {
		return "no-renewal"
	}
	return ""
}

// futileRelease names the defect of a release that did all that it ever does, in a run in which no release
// removes a key. Neither a retry nor another context would have helped it.
func futileRelease(o *question.Orphan) string {
	if !o.AfterRelease() || o.OfEarlierTry() || o.Spread || o.Releasing.HasEndedContext() || o.Latest(attempt.Never, attempt.FreesKey) != nil {
		return ""
	}
	last := o.LastReleaseSend()
	gotThrough := last.SentIn(history.InRelease) && last.At <= o.Until && last.Undisturbed() && last.Reply != history.Error
	if gotThrough || o.Traits().NeverFrees {
		return "release-leaves-key"
	}
	return ""
}

// wrongEntryIn is [wrongEntry] for a violation that raises no question.
func wrongEntryIn(r *attempt.Run, v *check.Violation) (name string) {
	for _, e := range excerpt(r, v) {
		name = cmp.Or(name, wrongEntry(e.Attempt.Hold()))
	}
	return name
}

// spoiltHold names the defect by which a holder's own lock left it without the lease that it counted on. h may be nil.
func spoiltHold(h *attempt.Hold) string {
	if name := wrongEntry(h); name != "" || h == nil || h.Keyless() || h.Partial() || h.Lost == nil {
		return name
	}
	switch loss := question.Loss(h).(type) {
	case *question.EarlyEnd:
		return defectOf(loss)
	case *question.Removal:
		if loss.Own() && loss.Phase == attempt.Holding {
			return defectOf(loss)
		}
	}
	return ""
}

// wrongEntry names the defect by which a client entered although its lock knew of no grant. Such a lock has
// no reason to renew or to release, even if the key happens to be its own. h may be nil.
func wrongEntry(h *attempt.Hold) string {
	switch {
	case h == nil || h.Partial():
		return ""
	case h.Keyless():
		return defectOf(&question.Admission{Hold: h})
	case !h.Linked || !h.AcquireFaults().Any() || h.Locked.Request != nil && h.Locked.WasAnswered():
		return ""
	}
	// A fault has hit the grant, so only the last answer can have shown it.
	last := h.Requests().UpTo(h.Acquired).Newest()
	isInstant := func(f *attempt.Fault) bool { return f.Fired.Dur == 0 }
	switch {
	case last == nil, h.LastTryFaults().Any(), last.ReplyDelays().With(chaos.Blocks).Where(isInstant).Any():
		return "fails-open"
	case last.Reply == history.NotHeld:
		return "enters-without-grant"
	}
	return ""
}

// defectOf names the defect that answers a question, or returns "". q may be nil.
func defectOf(q question.Question) string {
	if q == nil {
		return ""
	}
	if why, _ := answerAtOrigin(q); KindOf(check.MatchedName(why)) == Defect {
		return check.MatchedName(why)
	}
	return ""
}

// markProlonged notes the defect without which a lock-out would have ended with the lease.
func markProlonged(why *check.Attribution, r *attempt.Run, v *check.Violation) {
	if key := keyInTheWay(r, v); key != nil && key.Dur == 0 && r.Traits().HasNoLease() {
		why.Follows = cmp.Or(why.Follows, "no-expiry")
	}
}

// Shown is what all runs of one lock show of a defect.
type Shown struct {
	Name, Follows string
	Lines         []string // of the user's code
	Minor         bool
	LibraryFlaw   bool

	NeedsNoFault, NeedsRareFault bool
	LacksTimeout                 bool // all its runs show that; see [rule.Rule]
}

// timeoutFixes lists the defects by which a missing timeout shows. The fix of each removes the later ones.
var timeoutFixes = []string{"sticky-error", "long-backoff", "ignores-context"}

// RootOf returns the defect whose fix removes d, which may be d itself. follows reports whether the defect
// that d follows is among all; in doubt, a defect counts by itself.
func RootOf(d *Shown, all []*Shown) (root *Shown, follows bool) {
	first := d
	for range all {
		earlier := first.earlierAmong(all)
		if earlier == nil {
			return cmp.Or(first.cureAmong(all), first), first != d
		}
		first = earlier
	}
	return d, true // the runs disagree about which came first
}

// earlierAmong returns the defect that d follows, or nil.
func (d *Shown) earlierAmong(all []*Shown) *Shown {
	for _, other := range all {
		if other.Name == d.Follows && other.mayStandFor(d) {
			return other
		}
	}
	return nil
}

// cureAmong returns a defect whose fix cures d, or nil. That defect is a root, because a report prints no other fix.
func (d *Shown) cureAmong(all []*Shown) *Shown {
	for _, other := range all {
		if !other.mayStandFor(d) || !other.cures(d) {
			continue
		}
		if other.earlierAmong(all) == nil && other.cureAmong(all) == nil {
			return other
		}
	}
	return nil
}

// mayStandFor reports whether a finding may list the other defect below d.
func (d *Shown) mayStandFor(other *Shown) bool {
	hidesSerious := d.Minor && !other.Minor
	return d.Name != other.Name && !d.LibraryFlaw && !hidesSerious
}

func (d *Shown) cures(other *Shown) bool {
	playsDown := d.NeedsRareFault && other.NeedsNoFault // the finding has only the proof of d
	if playsDown || other.LibraryFlaw {
		return false
	}
	if d.LacksTimeout && other.LacksTimeout {
		return slices.Index(timeoutFixes, d.Name) < slices.Index(timeoutFixes, other.Name)
	}
	entry, _ := Lookup(d.Name)
	if slices.Contains(entry.CuresAtLine, other.Name) {
		isElsewhere := func(line string) bool { return !slices.Contains(d.Lines, line) }
		return len(other.Lines) > 0 && !slices.ContainsFunc(other.Lines, isElsewhere)
	}
	return slices.Contains(entry.Cures, other.Name)
}
