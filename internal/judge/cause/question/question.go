// Package question turns a violation into the questions that explain it. Each is a type with the relevant
// parts of the record.
package question

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// Question is one thing that must be known to explain a violation. The rules of defects and limits answer it.
type Question interface {
	// Culprit returns the event whose line is to blame, unless a rule knows better. It may be nil.
	Culprit() *attempt.Event
}

// Misbehaviour asks why a lock failed as a program, such as by a panic.
type Misbehaviour struct{ *check.Finding }

// Breach is a violation with its events. It is itself the question of a property that needs no
// other.
type Breach struct {
	*attempt.Run
	*check.Violation
	ProofLog attempt.Log
	last     *attempt.Event
}

func breachOf(r *attempt.Run, v *check.Violation) *Breach {
	b := &Breach{Run: r, Violation: v}
	var proof []*attempt.Event
	for _, seq := range v.Events {
		if e := r.Find(seq); e != nil {
			proof, b.last = append(proof, e), e
		}
	}
	b.ProofLog = attempt.LogFrom(proof)
	return b
}

// holds returns the holds of the proving events of these kinds, in the order of their keys.
func (b *Breach) holds(kinds ...history.Kind) (all []*attempt.Hold) {
	for _, e := range b.ProofLog.All(attempt.Is(kinds...)).Events {
		h := e.Attempt.Hold()
		if h != nil && !slices.ContainsFunc(all, func(other *attempt.Hold) bool { return other.Acquired == h.Acquired }) {
			all = append(all, h)
		}
	}
	slices.SortStableFunc(all, func(x, y *attempt.Hold) int {
		return cmp.Or(x.Locked, x.Acquired).Seq - cmp.Or(y.Locked, y.Acquired).Seq
	})
	return all
}

// aboutRivals asks why the holder of the older key was still at work, and why its write counted.
func (b *Breach) aboutRivals() (questions []Question) {
	holds := b.holds(history.Entered, history.Wrote)
	if len(holds) < 2 {
		return nil
	}
	if i := slices.IndexFunc(holds, (*attempt.Hold).Keyless); i >= 0 {
		return []Question{&Admission{holds[i]}}
	}
	older, newer := holds[0], holds[len(holds)-1]
	if !b.Keyed() {
		if q := (&Rerun{older, newer}); q.inOnePeriod() && q.ClaimedDifferentKeys() {
			return []Question{q}
		}
		if c := b.crowdOf(holds); c != nil {
			return []Question{c}
		}
		older = attempt.Displaced(holds[:len(holds)-1], newer)
		older.Estimate(newer.Locked.At)
	}
	questions = b.aboutLoss(older)
	if len(questions) > 0 && b.Property != "overlap" {
		questions = append(questions, &Tokens{older, newer})
	}
	return questions
}

// aboutHolder asks why one client was inside without its key.
func (b *Breach) aboutHolder() []Question {
	holds := b.holds(history.Entered)
	if len(holds) == 0 {
		return nil
	}
	if neverHadKey := holds[0].Keyless() || b.Property == "no-lease" && !holds[0].LostToEarlierAttempt(); neverHadKey {
		return []Question{&Admission{holds[0]}}
	}
	return b.aboutLoss(holds[0].HoldUpTo(b.ProofLog.Events))
}

// aboutLoss asks why a holder lost its key, and why it went on.
func (b *Breach) aboutLoss(h *attempt.Hold) (questions []Question) {
	leftInTime := attempt.At(h.Left) <= h.Gone // or died; only its write outlived its key
	if !leftInTime {
		loss := Loss(h)
		removal, removed := loss.(*Removal)
		end, early := loss.(*EarlyEnd)
		endedByLock := removed && removal.Own()
		leaseUnknown := early && b.Keyed() && b.TooShort(h.Set.FullLife()) || h.Shrank() && !removed
		mayHaveLease := early && end.guessed()
		if endedByLock || leaseUnknown || mayHaveLease { // the holder had no reason to stop
			return []Question{loss}
		}
		if ranOut := !removed && !early && !h.EndedEarly(); ranOut && b.Keyed() && b.IsBelowDeclared(h.Set.FullLife()) {
			questions = append(questions, &EarlyEnd{h}) // by the declared lease; the other questions go by the true one
		}
		questions = append(questions, loss)
	}
	s := b.stayOf(h)
	switch {
	case s.misled != nil:
		return append(questions, renewalAt(s.misled))
	case s.assured():
		return append(questions, &Assurance{h.Attempt})
	case leftInTime || s.couldKnow():
		return append(questions, s)
	}
	return questions
}

// aboutRelease asks why a release succeeded after a loss, or failed without one.
func (b *Breach) aboutRelease() []Question {
	if removal := b.last.Attempt.DeniesRemoval(); removal != nil {
		return []Question{&Denial{b.last.Attempt, removal}}
	}
	if h := b.last.Attempt.HoldUpTo(b.ProofLog.Events); h != nil && h.CompletedAgain() != nil {
		return []Question{Loss(h)}
	}
	t := b.last.Attempt
	// A release that has taken the key anew removes nobody else's.
	removed := t.Log().After(t.Releasing).UpTo(b.last).First(attempt.By(t.Thread, history.Unlocked, history.Locked))
	if removed != nil && removed.Kind == history.Unlocked {
		return []Question{removalAt(removed)}
	}
	return []Question{&Receipt{t}}
}

// aboutAbort asks why a holder gave up its work. The key of a lock that declares BySections may show that it had no grant.
func (b *Breach) aboutAbort() []Question {
	h := b.last.Attempt.Hold()
	if h.Keyless() {
		return []Question{&Admission{h}}
	}
	return []Question{abort(h)}
}

// aboutTokens asks why fencing tokens were out of order.
func (b *Breach) aboutTokens() []Question {
	if holds := b.holds(history.Acquired); len(holds) == 2 {
		return []Question{&Tokens{holds[0], holds[1]}}
	}
	return nil
}

// aboutLeak asks why something was left behind. The lock's own key is left if it never expires.
func (b *Breach) aboutLeak() []Question {
	if key := KeyAt(b.Run, b.At); key != nil && key.Set.Dur == 0 && b.Left == history.LeftKey {
		key.Leftover = true
		return []Question{key}
	}
	return []Question{b}
}

// Admission asks why a client entered without a key of its own.
type Admission struct{ *attempt.Hold }

// Assurance asks why the lock told a former holder that it still held the lock.
type Assurance struct{ *attempt.Attempt }

// Receipt asks why a release that removed nothing reported success.
type Receipt struct{ *attempt.Attempt }

// Denial asks why a release that removed its own key reported a failure.
type Denial struct {
	*attempt.Attempt
	Removal *attempt.Event
}

// Culprit is the removal.
func (d *Denial) Culprit() *attempt.Event { return d.Removal }

// Tokens asks why fencing tokens did not keep two holders apart.
type Tokens struct{ Older, Newer *attempt.Hold }

// Disordered reports whether both holders had tokens, and the newer one was not greater.
func (t *Tokens) Disordered() bool {
	return t.Newer.Acquired.Fence > 0 && t.Newer.Acquired.Fence <= t.Older.Acquired.Fence
}

// WasRefused reports whether no server granted a request of the acquire, and the last one met another's key.
// No fault has then taken a grant away.
func (a *Admission) WasRefused() bool {
	sent := a.Requests().UpTo(a.Acquired)
	last, granted := sent.Newest(), sent.First(isGranted)
	return granted == nil && last != nil && last.Reply == history.NotHeld && KeyAt(a.Run, last.At) != nil
}

var isGranted = attempt.Where("granted", func(e *attempt.Event) bool { return e.Reply == history.Held }, history.Command)

// OutdatedCheck returns the read after which an acquire set a key that another client had just
// taken, or nil. If both store the same value, the key does not change hands.
func (a *Admission) OutdatedCheck() *attempt.Event {
	sent := a.Log().After(a.Asked).UpTo(a.Entered)
	wrote := sent.Last(attempt.By(a.Thread, history.Renewed, history.SameToken))
	sets := attempt.IsCommand("set", "setex", "psetex")
	read := sent.CheckThenAct(sets)
	if wrote == nil || !sets.Match(sent.Until(wrote.At).Last(attempt.IsRequest)) { // a SET that Redis refused is no act
		return nil
	}
	if read == nil || a.LogOf(wrote.Owner).After(read).UpTo(wrote).First(attempt.Is(history.Locked)) == nil {
		return nil
	}
	return read
}

// Of returns what must be answered to explain a violation.
func Of(r *attempt.Run, v *check.Violation) []Question {
	b := breachOf(r, v)
	if b.last == nil {
		return nil
	}
	if split := b.twoPrimaries(); split != nil {
		return []Question{split}
	}
	if failed := b.failedWork(); failed != nil {
		return []Question{failed}
	}
	switch v.Property {
	case "overlap", "stale-write", "lost-update":
		return b.aboutRivals()
	case "late-notice", "ignored-loss", "no-lease":
		return b.aboutHolder()
	case "foreign-release":
		return []Question{removalAt(b.last)}
	case "foreign-renewal", "zombie":
		return []Question{renewalAt(b.last)}
	case "false-release":
		return b.aboutRelease()
	case "false-hold":
		return []Question{&Assurance{b.last.Attempt}}
	case "old-fence":
		return b.aboutTokens()
	case "orphan":
		return b.aboutOrphan()
	case "stuck", "false-refusal":
		return b.aboutWait()
	case "double-run":
		return b.aboutDoubleRun()
	case "missed-run":
		return b.aboutMissedRun()
	case check.BrokenRule:
		return b.aboutRule()
	case "leak":
		return b.aboutLeak()
	case check.Aborted:
		return b.aboutAbort()
	}
	return []Question{b}
}
