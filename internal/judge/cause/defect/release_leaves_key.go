package defect

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var releaseLeavesKey = rule.Entry{
	Name:     "release-leaves-key",
	Mistake:  "the release does not remove its own key",
	Harm:     "others wait for a whole lease after a release",
	Evidence: "the key stays after a release that no fault disturbed",
	Fix: rule.Fix{
		Summary: "release each hold, also after a loss or a failed renewal",
		Steps: []string{
			"keep the key and the exact value that the acquire has stored with the hold, where no other acquire can change them",
			"delete the key by a script if it has that value",
		},
		SpecStep: "delete the key that the acquire has set, as in " + specRelease,
		By:       rule.Author,
		Edits:    []rule.Edit{rule.EditRelease},
		Instead: func(s rule.Setup) string {
			return s.Suggest(s.Traits.NeverFrees && !s.Traits.Renews, "if the key stays on purpose until it expires, ", s.Claim)
		},
	},
	Example:   rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 1s"},
	Overrides: []string{"acquire-leaves-key"},
	YieldsTo:  []string{"cut-off", "early-close", "forbidden-command", "lost-key"},
	Rules: []rule.Rule{
		rule.On("timed-out-unsent", func(o *question.Orphan) *rule.Clue {
			t := o.Attempt
			if leftFirstKey(o) { // any release shows why
				t = o.Latest(attempt.Never, attempt.Is(history.Released)).Attempt
			} else if !o.AfterRelease() || o.OfEarlierTry() {
				return nil
			}
			unsent := t.UnsentRelease()
			if unsent == nil || unsent.Outcome != history.TimedOut {
				return nil
			}
			hindered := t.FaultsBetween(attempt.At(t.Releasing), unsent.Ended, attempt.Hindrances...).Any()
			byCaller := t.Released != nil && t.Released.HasEndedContext()
			clue := rule.When(!hindered && !byCaller, "%s's release timed out before it could send %s", t.Thread, strings.ToUpper(unsent.Detail)).See(o.Locked, t.Released)
			if leftFirstKey(o) {
				return clue.Blame(question.ReleaseRequest(t))
			}
			return clue
		}).WithFix(rule.Fix{
			Summary: "give the release enough time to reach {server}",
			Steps:   []string{"give the release a timeout of its own, such as 5 s, and check the unit of that timeout"},
			By:      rule.Caller,
		}),
		rule.On("nothing-sent", func(o *question.Orphan) *rule.Clue {
			if !o.AfterRelease() || o.OfEarlierTry() || !o.Linked {
				return nil
			}
			sentNothing := o.Releasing.Sent == 0 && o.Log().After(o.Releasing).UpTo(o.Released).First(attempt.IsRequest) == nil
			knewNoKey := o.Retaken() || o.EnteredAfterRefusal()
			if failed := o.SkippedAfter(); failed != nil {
				return rule.When(true, "%s sent no release after its %s had failed", o.Thread, failed.RequestText()).See(o.Locked).See(failed.WithFault()...).Blame(failed).
					Advise(true, "stop any renewals and release the lock even if an earlier step of the clean-up fails").Unless(knewNoKey || wasCancelled(o))
			}
			clue := rule.When(sentNothing, "%s's release sent no request", o.Thread)
			if failure := errorBeforeRelease(o); sentNothing && failure != "" {
				clue = rule.When(true, "%s's release sent no request, because %s came first", o.Thread, failure).
					Advise(true, "do not let that error skip the release: fix or catch it, and send the release from "+o.Header.Terms().Finally+" of its own")
			}
			return clue.See(o.Locked, o.Released).Unless(knewNoKey || wasCancelled(o))
		}).OfCaller(rule.Fix{
			Summary: "release each hold, also after a loss or a failed renewal",
			Steps:   []string{"call the release on every path, with the lock object and on the {thread} that has acquired; the key may still be yours"},
		}),
		rule.On("key-left", func(o *question.Orphan) *rule.Clue {
			if !o.AfterRelease() || o.OfEarlierTry() {
				return nil
			}
			if sent := o.ReleaseRequests().Oldest(); sent != nil && sent.Compared != "" {
				return rule.When(true, "%s's release looked for %q, but its acquire had stored %q", o.Thread, sent.Compared, sent.Stored).See(o.Locked, o.Released)
			}
			last := o.ReleaseRequests().Until(o.Until).Newest()
			clue := rule.When(true, "%s's release left its key", o.Thread)
			changed := o.Log().After(o.Entered).UpTo(last).Last(attempt.By(o.Thread, history.Rewritten))
			if changed != nil && last != nil && o.ReleaseWorks() && !o.Traits().WritesData {
				clue = rule.When(true, "%s's release left its key, whose value had changed since the acquire", o.Thread).See(changed).
					Advise(true, "keep one token in the key for the whole hold, also in each renewal, and let the release compare only that")
			}
			if shortened := o.Log().After(o.Releasing).UpTo(o.Released).Last(attempt.By(o.Thread, history.Shortened)); shortened != nil {
				clue = rule.When(true, "%s's release only shortened the TTL of its key", o.Thread).See(shortened).
					Advise(true, "delete the key in the release; if it must stay, as for a periodic job, declare the lock a claim instead")
			}
			return clue.See(o.Locked, last, o.Released).Unless(!ranUndisturbed(o) || !isKeyOfOneGrant(o))
		}),
		rule.On("first-key-left", func(o *question.Orphan) *rule.Clue {
			return rule.When(leftFirstKey(o), "%s gave its first key back, but no release removes a key", o.Thread).See(o.Locked)
		}),
		rule.On("entry-left", func(w *question.Wait) *rule.Clue {
			released := leftEntry(w)
			if released == nil {
				return nil
			}
			return rule.When(!w.Asleep(), "%s's release left its entry, although no fault hit it", released.Client).
				See(released).Blame(question.ReleaseRequest(released.Attempt))
		}),
	},
}

// errorBeforeRelease describes the error of the user's code with which a release has ended, or returns "". An error with
// which a lock refuses the release, because it knows of no hold, needs another fix.
func errorBeforeRelease(o *question.Orphan) string {
	thrown, grant := o.Releasing.Thrown, o.Locked.Command()
	byLibrary := grant != nil && grant.Site.InLibrary() && (thrown == nil || thrown.InLibrary())
	if o.Released.Succeeded() || o.Released.Text == "" || byLibrary {
		return ""
	}
	said := fmt.Sprintf("the error %q", o.Released.Text)
	var release *stack.Site
	if freed := o.Latest(attempt.Never, attempt.FreesKey).Command(); freed != nil {
		release = freed.Site
	}
	if line := thrown.LineBeside(release); line != "" {
		said += " at " + path.Base(line)
	}
	return said
}

// leftFirstKey reports whether an acquire of several keys gave the first one back, by a release that never works.
func leftFirstKey(o *question.Orphan) bool {
	if o.Header.Keys <= 1 || !o.AfterAcquire() {
		return false
	}
	givesBack := o.Locked.Undisturbed() && !o.WaitsForAnotherKey()
	neverFrees := o.Latest(attempt.Never, attempt.FreesKey) == nil && o.Latest(attempt.Never, attempt.Is(history.Released)) != nil
	return givesBack && neverFrees
}

// wasCancelled reports whether the end of a context has stopped the release.
func wasCancelled(o *question.Orphan) bool {
	if o.Releasing.HasEndedContext() {
		return true
	}
	return o.Released != nil && o.Released.HasEndedContext() && (neverTriedRelease(o) || !o.Released.Succeeded())
}

// ranUndisturbed reports whether the release reached Redis, and neither a fault, an error nor its context stopped it.
func ranUndisturbed(o *question.Orphan) bool {
	if wasCancelled(o) || o.EnteredAfterRefusal() {
		return false
	}
	if last := o.ReleaseRequests().Newest(); last != nil && last.Reply == history.Error {
		return false
	}
	return cmp.Or(releaseFailure(o), abortedTransaction(o)) == nil
}

// isKeyOfOneGrant reports whether the release met the key as one grant had left it, or no release works anyway.
func isKeyOfOneGrant(o *question.Orphan) bool {
	if o.Retaken() || o.Traits().WritesData {
		return false
	}
	asking := o.Requests().UpTo(o.Acquired)
	repeated := cmp.Or(asking.First(resentAcquire), asking.First(grantedAgain), o.AcquireFaults().With(chaos.Repeats).Fired(), o.LateEntry())
	return repeated == nil || !o.ReleaseWorks()
}

// leftEntry returns a release that met no fault, changed nothing, and whose entry still stood well into the
// wait. It returns nil if there is none.
func leftEntry(w *question.Wait) *attempt.Event {
	for _, thread := range w.Header.Clients {
		// Once a client has left one entry, its later ones look the same.
		releases := w.LogOf(thread).During(w.From-w.LeaseTime(), w.At-w.Bound).All(attempt.By(thread, history.Released))
		for _, released := range []*attempt.Event{releases.Oldest(), releases.Newest()} {
			if released != nil && leaves(w, released.Attempt) {
				return released
			}
		}
	}
	return nil
}

// leaves reports whether an attempt's release is one that [leftEntry] looks for.
func leaves(w *question.Wait, t *attempt.Attempt) bool {
	p := t.Permit()
	stood := p.Listed && attempt.At(p.Ended) > max(t.Released.At, w.From)+w.Bound
	changed := t.Log().After(t.Releasing).UpTo(t.Released).First(attempt.By(t.Thread, history.Changed)) != nil
	return stood && !changed && t.Closed == nil && w.LastFaultOn(t.Thread, t.Asked.At, w.At, attempt.Hindrances...) == nil
}
