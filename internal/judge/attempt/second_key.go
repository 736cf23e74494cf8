package attempt

import (
	"cmp"
	"slices"
)

// SecondKeyWait is the part of an acquire in which it has taken one key, and keeps asking for another.
type SecondKeyWait struct{ Taken, FirstTry, LastTry *Event }

// WaitForSecondKey returns that part of the attempt's acquire, or nil. Locks differ in what a reply means, so a
// refusal is the reply after which the acquire asks again, and a grant is another reply to the same command.
func (t *Attempt) WaitForSecondKey() *SecondKeyWait {
	sent := t.Requests().UpTo(cmp.Or(t.Acquired, t.Refused)).All(answeredOnKey).Events
	next := slices.IndexFunc(sent, func(e *Event) bool { return e.Keys != sent[0].Keys })
	if next < 0 {
		return nil
	}
	w := &SecondKeyWait{Taken: sent[next-1], FirstTry: sent[next]}
	if w.Taken.Detail != w.FirstTry.Detail || w.Taken.Result == w.FirstTry.Result {
		return nil
	}
	refusals := 0
	for _, e := range sent[next:] {
		mayLackFirstKey := e.Keys != w.FirstTry.Keys || e.At > w.Taken.At+t.LeaseTime()
		if mayLackFirstKey {
			break
		}
		if e.Detail == w.FirstTry.Detail && e.Result == w.FirstTry.Result {
			w.LastTry, refusals = e, refusals+1
		}
	}
	if refusals < Pattern {
		return nil
	}
	return w
}

var answeredOnKey = Where("answered on a key", func(e *Event) bool { return e.Keys != "" && e.Result != "" })

// Overlaps reports whether a part of the wait lies between two times.
func (w *SecondKeyWait) Overlaps(from, until int64) bool {
	return w.FirstTry.At < until && from < w.LastTry.At
}

// Opposes reports whether each of two acquires waits for the key that the other has taken.
func (w *SecondKeyWait) Opposes(other *SecondKeyWait) bool {
	crosswise := w.Taken.Keys == other.FirstTry.Keys && other.Taken.Keys == w.FirstTry.Keys
	return crosswise && w.Overlaps(other.FirstTry.At, other.LastTry.At)
}
