package cause

import "github.com/lockchaos/simrun/internal/history"

var readerForgotten = Entry{
	Name:     "reader-forgotten",
	Kind:     Defect,
	Mistake:  "the lock forgets a reader that is still working",
	Harm:     "a writer enters beside a reader, after another reader has left or an expiry has passed",
	Evidence: "a reader keeps the writer waiting at first, and no longer does so within its lease",
	Repair:   "keep each reader's token in a sorted set, scored by the end of its lease by {server}'s TIME; renew and remove only that entry, stop a reader whose entry is gone, and admit a writer only if no live entry is left",
	rules: append(onIntrusion((*hold).forgotten),
		on(func(a *abort) *clue {
			if !a.reads(a.who) || a.intruder() != nil {
				return nil
			}
			left := a.otherReaderLeft(a.noticed)
			return when(left != nil && a.left > longestRenewalPause(a.life), "reader %s lost its place after another reader had left", a.who).see(left)
		}),
	),
}

// forgotten returns a clue if a reader kept a writer out, and then no longer did.
func (h *hold) forgotten() *clue {
	entry := h.intruder()
	if !h.reads(h.who) || entry == nil || !h.keptOut(entry) {
		return nil
	}
	if left := h.otherReaderLeft(entry); left != nil {
		return when(true, "writer %s got in when reader %s had left, although reader %s was still working", entry.Client, left.Client, h.who).see(left)
	}
	return when(true, "the lock forgot reader %s %s after it had entered", h.who, span(entry.At-h.entered.At))
}

// otherReaderLeft returns the last release by another reader between the hold's entry and an event.
func (h *hold) otherReaderLeft(before *event) *event {
	left := h.latest(before.At, where("release by a reader other than "+h.who, func(e *event) bool {
		return e.Client != h.who && h.reads(e.Client)
	}, history.Releasing))
	if left == nil || left.Seq <= h.entered.Seq {
		return nil
	}
	return left
}
