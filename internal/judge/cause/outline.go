package cause

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/explain"
)

// outline returns the steps that prove a violation. They begin at its cause. If the lock is to blame, they end with
// the damage.
func (j *Judge) outline(r *attempt.Run, v *check.Violation, remaining []check.Harm) (_ []check.Step, noDamage bool) {
	shown := *v
	shown.Events = slices.Concat(v.Events, lossesBefore(r, v), deadOwners(r, v))
	shown.Events = append(shown.Events, fatesOfKeys(r, &shown)...)
	shown.Events = append(shown.Events, unshownFaults(r, &shown)...)
	shown.Events = append(shown.Events, prolongedFaults(r, &shown)...)
	damage, known := j.damageOf(r, v, remaining)
	if !known {
		return brief(r, excerpt(r, &shown), v.At), false
	}
	if damage.Harm == check.WrongData {
		shown.Events = append(shown.Events, damage.Events...)
	}
	// The damage's own sentence describes the write that did it.
	events := slices.DeleteFunc(excerpt(r, &shown), func(e *attempt.Event) bool {
		return damage.Harm == check.WrongData && (e.Kind == history.Wrote && e.At == damage.At || e.At > max(damage.At, v.At))
	})
	steps := brief(r, events, max(damage.At, v.At))
	return append(steps, check.Step{At: max(damage.At, v.At), Text: "damage: " + damage.Text}), damage.Harm == check.OtherFlaw && v.Property != check.Aborted
}

func brief(r *attempt.Run, excerpt []*attempt.Event, harm int64) []check.Step {
	excerpt = withEndsOfFaults(r, excerpt)
	events, bySeq := make([]history.Event, len(excerpt)), map[int]*attempt.Event{}
	for i, e := range excerpt {
		events[i], bySeq[e.Seq] = *e.Event, e
	}
	whole := func(yield func(*history.Event) bool) {
		for _, e := range r.AllEvents(bearsOnRenewals) {
			if !yield(e.Event) {
				return
			}
		}
	}
	return explain.Brief(r.Header, events, whole, harm, func(e *history.Event) string { return r.StepLine(cmp.Or(bySeq[e.Seq], r.Find(e.Seq))) })
}

// withEndsOfFaults adds the end of each lasting fault to an excerpt.
func withEndsOfFaults(r *attempt.Run, excerpt []*attempt.Event) []*attempt.Event {
	all := slices.Clone(excerpt)
	for _, fired := range excerpt {
		if fired.Kind != history.Fired || fired.Dur == 0 {
			continue
		}
		ends := r.LogOf(fired.Client).After(fired).All(attempt.Is(history.Over)).Events
		if i := slices.IndexFunc(ends, func(e *attempt.Event) bool { return explain.EndsFault(e.Event, fired.Event) }); i >= 0 {
			all = append(all, ends[i])
		}
	}
	slices.SortStableFunc(all, func(a, b *attempt.Event) int { return a.Seq - b.Seq })
	return slices.Compact(all)
}

// lossesBefore explains why a client of the proof acted on a key that was not its own any more. It returns
// that client's entry and write, the end of its key, and the fault behind that end.
func lossesBefore(r *attempt.Run, v *check.Violation) (seqs []int) {
	for _, seq := range v.Proof() {
		e := r.Find(seq)
		if e == nil || !e.Kind.IsEffect() || e.Client == "" || e.Owner == "" || e.Owner == e.Client {
			continue
		}
		if h := e.Attempt.Hold(); h != nil && h.Lost != nil && h.Lost.Seq < e.Seq && h.Lost.Client != h.Thread {
			causes := h.FaultsBetween(h.Set.At, h.Lost.At, slices.Concat(attempt.Hindrances, []chaos.Effect{chaos.LosesKey, chaos.SkewsClock})...)
			wrote := h.Log().After(h.Acquired).UpTo(e).First(attempt.By(h.Thread, history.Wrote))
			seqs = append(seqs, numbers([]*attempt.Event{cmp.Or(h.Entered, h.Locked), causes.Fired(), h.Lost, wrote})...)
		}
	}
	return seqs
}

// deadOwners explains why a client of the proof entered without the key: it returns the grant and the crash of a
// client whose key was in the way.
func deadOwners(r *attempt.Run, v *check.Violation) (seqs []int) {
	for _, e := range excerpt(r, v) {
		if e.Kind != history.Entered {
			continue
		}
		if key := question.KeyAt(r, e.At); key != nil && attempt.At(key.Locked.Attempt.Crashed) < e.At {
			seqs = append(seqs, key.Locked.Seq, key.Locked.Attempt.Crashed.Seq)
		}
	}
	return seqs
}

// fatesOfKeys explains each key of a proof: why its owner did not remove it, or that it was gone before the
// next key of the proof.
func fatesOfKeys(r *attempt.Run, v *check.Violation) (seqs []int) {
	keys := slices.DeleteFunc(excerpt(r, v), func(e *attempt.Event) bool { return e.Kind != history.Locked })
	for i, key := range keys {
		t := key.Attempt
		switch ended := t.Log().After(key).Until(v.At).First(attempt.EndsKeyOf(key.Client)); {
		case ended != nil && i+1 < len(keys):
			seqs = append(seqs, ended.Seq)
		case ended == nil && (v.Property == "stuck" || v.Property == "orphan"):
			gone := t.LogOfProcess(key.Client).After(key).Until(v.At).First(attempt.Is(history.Crashed, history.Closed))
			seqs = append(seqs, numbers([]*attempt.Event{gone})...)
			if t.Released != nil && t.Released.At <= v.At && gone == nil {
				seqs = append(seqs, numbers([]*attempt.Event{t.ReleaseFaults(t.Released.At).Fired(), t.Released})...)
			}
		}
	}
	return seqs
}

// damageOf follows a defect's violation to the end of the run. The damage is not known in a run that is so long that
// the judge has forgotten events.
func (j *Judge) damageOf(r *attempt.Run, v *check.Violation, remaining []check.Harm) (d explain.Damage, known bool) {
	byDefect := slices.ContainsFunc(v.Causes, func(why check.Attribution) bool { return KindOf(why.Name) != Limit || IsOwnOrder(why) })
	if !byDefect || r.HasForgotten() || r.Latest(attempt.Never, attempt.Is(history.End)) == nil {
		return d, false
	}
	if v.Property == check.Aborted {
		return explain.Damage{Harm: check.OtherFlaw, At: v.At, Text: v.Text}, true
	}
	if j.ended.run != r {
		all := r.AllEvents(isNoCommand)
		j.ended = endedRun{r, make([]history.Event, len(all))}
		for i, e := range all {
			j.ended.events[i] = *e.Event
		}
	}
	return explain.DamageApartFrom(r.Header, j.ended.events, *v, remaining), true
}

// endedRun has a run's events without its commands. The damage of each kind of violation needs them.
type endedRun struct {
	run    *attempt.Run
	events []history.Event
}

// faultsOf names the kinds of fault behind a violation. A context that has ended counts as
// a cancellation, although a scenario's clients can end it without a fault.
func faultsOf(r *attempt.Run, v *check.Violation) (names []string) {
	if slices.ContainsFunc(excerpt(r, v), func(e *attempt.Event) bool { return e.Kind == history.Released && e.HasEndedContext() }) {
		names = append(names, chaos.Cancel)
	}
	for _, f := range faultsBehind(r, v) {
		if name := history.FaultName(f.Fired.Fault); name != "" && !r.OnlyDelaysStart(f) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// unshownFaults returns the latest faults before a violation whose proof has none. They may have left state
// in the lock, which no event links to the violation.
func unshownFaults(r *attempt.Run, v *check.Violation) (seqs []int) {
	const most = 2
	if slices.ContainsFunc(excerpt(r, v), attempt.Is(history.Fired, history.Crashed).Match) {
		return nil
	}
	var shown []string
	for _, f := range slices.Backward(faultsBehind(r, v)) {
		hasEffect := history.FaultName(f.Fired.Fault) != "noop" && !r.OnlyDelaysStart(f)
		if hasEffect && len(shown) < most && !slices.Contains(shown, f.Fired.Fault) {
			shown, seqs = append(shown, f.Fired.Fault), append(seqs, f.Fired.Seq)
		}
	}
	return seqs
}

// prolongedFaults returns the faults that already held a client up when a lasting fault of the proof began. Without them,
// that fault may look too short for its harm.
func prolongedFaults(r *attempt.Run, v *check.Violation) (seqs []int) {
	for _, e := range excerpt(r, v) {
		if e.Kind != history.Fired || e.Dur == 0 || e.Client == "" {
			continue
		}
		for _, earlier := range r.FaultsOn(e.Client, e.At, e.At, attempt.Hindrances...) {
			if earlier.Fired.At < e.At && !r.OnlyDelaysStart(earlier) {
				seqs = append(seqs, earlier.Fired.Seq)
			}
		}
	}
	return seqs
}

// remainingHarms says whether a run may still have two holders or wrong data when the defects behind v are fixed.
// That includes a harm without a violation, because the scenario may not judge it.
func remainingHarms(r *attempt.Run, v *check.Violation, all []check.Violation) (harms []check.Harm) {
	isFixed := func(other check.Attribution) bool {
		return slices.ContainsFunc(v.Causes, func(why check.Attribution) bool {
			return KindOf(why.Name) != Limit && (why.Name == other.Name || why.Name == other.Follows)
		})
	}
	isDefect := func(why check.Attribution) bool { return KindOf(why.Name) != Limit }
	forcesTwoHolders := func(why check.Attribution) bool { return ForcesTwoHolders(why.Name) }
	// A defect that lets clients in anyway hides what the loss of a key does to any lock.
	hidesLostKey := r.AllFaults.With(chaos.LosesKey).Any() && !slices.ContainsFunc(v.Causes, forcesTwoHolders)
	for _, harm := range []check.Harm{check.WrongData, check.TwoInside} {
		goes, stays := false, hidesLostKey
		for _, other := range all {
			if check.HarmOf(other.Property) != harm {
				continue
			}
			// If each of two defects does this harm by itself, each proof may show its own case.
			isParallel := harm == check.HarmOf(v.Property) && slices.ContainsFunc(other.Causes, isDefect)
			isOwn := isParallel || slices.ContainsFunc(other.Causes, isFixed)
			isForced := harm == check.TwoInside && slices.ContainsFunc(other.Causes, forcesTwoHolders)
			goes, stays = goes || isOwn, stays || !isOwn || isForced
		}
		if stays || !goes {
			harms = append(harms, harm)
		}
	}
	return harms
}

// ForcesTwoHolders reports whether a known risk lets a second client in before any holder can notice it.
func ForcesTwoHolders(name string) bool {
	return name == "paused-holder" || name == "lost-key" || name == "clock-skew"
}

// excerpt returns the events that prove a violation and its causes, in order.
func excerpt(r *attempt.Run, v *check.Violation) (events []*attempt.Event) {
	for _, seq := range v.Proof() {
		if e := r.Find(seq); e != nil {
			events = append(events, e)
		}
	}
	return events
}

var isNoCommand = attempt.Where("no command", func(e *attempt.Event) bool { return e.Kind != history.Command })

var bearsOnRenewals = attempt.Is(history.Locked, history.Renewed, history.Left, history.Command, history.Undelivered)
