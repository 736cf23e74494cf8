package question

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// Rerun asks why a claim was gone when a second client asked in the same period.
type Rerun struct{ First, Second *attempt.Hold }

// aboutDoubleRun asks how the second run of a period got past the first one's claim.
func (b *Breach) aboutDoubleRun() []Question {
	holds := b.holds(history.Entered)
	if len(holds) < 2 {
		return nil
	}
	q := &Rerun{holds[0], holds[1]}
	switch {
	case q.First.Keyless():
		return []Question{&Admission{q.First}}
	case q.Second.Keyless():
		return []Question{&Admission{q.Second}}
	case !b.Keyed() || q.Released() != nil || q.Lateness().Any():
		return []Question{q}
	}
	return []Question{Loss(q.First)}
}

// Released returns the event by which the first run's release removed its own key, or nil.
func (q *Rerun) Released() *attempt.Event {
	if e := q.First.Lost; e != nil && e.Kind == history.Unlocked && e.Client == q.First.Thread && e.At >= attempt.At(q.First.Releasing) {
		return e
	}
	return nil
}

func (q *Rerun) inOnePeriod() bool {
	period := q.First.Header.Period
	return period > 0 && q.First.Asked.At/period == q.Second.Asked.At/period
}

// ClaimedDifferentKeys reports whether the last requests of the two acquires named different keys.
func (q *Rerun) ClaimedDifferentKeys() bool {
	first, second := q.First.Locked.Keys, q.Second.Locked.Keys
	return first != "" && second != "" && first != second
}

// Lateness returns the faults that kept the second client from Redis until the claim had expired.
func (q *Rerun) Lateness() attempt.Faults {
	asked := q.Second.Asked.At
	if q.Second.Locked.At < q.First.Due-q.First.Drift() {
		return nil
	}
	return q.Second.FaultsBetween(asked-asked%q.First.Header.Period, q.Second.Locked.At, attempt.StandstillsOrHindrances...)
}

// aboutMissedRun asks why a key stood in the way of a period's last healthy client.
func (b *Breach) aboutMissedRun() []Question {
	asked := b.ProofLog.Events[0].At
	key := cmp.Or(KeyAt(b.Run, asked), KeyAt(b.Run, b.At))
	if taken := b.Latest(b.At, attempt.Is(history.Locked)); key == nil && taken != nil && taken.At >= asked {
		key = KeyAt(b.Run, taken.At) // the acquire has outlasted it
	}
	switch {
	case key == nil:
		return []Question{b}
	case key.Locked.Attempt.Acquired != nil: // an earlier run has left it
		return []Question{key}
	}
	o := b.orphanOf(key.Locked)
	o.Until = min(attempt.At(o.Log().After(key.Locked).First(attempt.EndsKeyOf(key.Locked.Client))), key.Locked.At+b.LeaseTime())
	return []Question{o}
}
