package cause

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/history/explain"
)

// outline returns the steps that prove a violation. They begin at its cause. If the lock is to blame, they end with
// the damage.
func (r *run) outline(v *check.Violation) []check.Step {
	shown := *v
	shown.Events = slices.Concat(v.Events, r.lossesBefore(v))
	damage, known := r.damageOf(v)
	if !known {
		return explain.Brief(r.h, r.excerpt(&shown), r.stepLine)
	}
	if damage.Harm == check.WrongData {
		shown.Events = append(shown.Events, damage.Events...)
	}
	// The damage's own sentence describes the write that did it.
	events := slices.DeleteFunc(r.excerpt(&shown), func(e event) bool {
		return damage.Harm == check.WrongData && (e.Kind == history.Wrote && e.At == damage.At || e.At > max(damage.At, v.At))
	})
	steps := explain.Brief(r.h, events, r.stepLine)
	return append(steps, check.Step{At: max(damage.At, v.At), Text: "damage: " + damage.Text})
}

// lossesBefore explains why a client of the proof acted on a key that was not its own any more. It returns
// that client's entry and write, the end of its key, and the fault behind that end.
func (r *run) lossesBefore(v *check.Violation) (seqs []int) {
	for _, seq := range v.Proof() {
		e := r.event(seq)
		if e == nil || !e.Kind.IsEffect() || e.Client == "" || e.Owner == "" || e.Owner == e.Client {
			continue
		}
		acquired := r.originOf(e).acquired
		if acquired == nil {
			continue
		}
		if h := r.holdAt(acquired); h != nil && h.lost != nil && h.lost.Seq < e.Seq && h.lost.Client != h.who {
			causes := h.faults(h.set.At, h.lost.At, slices.Concat(hinders, []chaos.Effect{chaos.LosesKey, chaos.SkewsClock})...)
			wrote := h.log.after(acquired).upTo(e).first(by(h.who, history.Wrote))
			seqs = append(seqs, numbers([]*event{cmp.Or(h.entered, h.locked), causes.fired(), h.lost, wrote})...)
		}
	}
	return seqs
}

// damageOf follows a defect's violation to the end of the run. The damage is not known in a run that is so long that
// the judge has forgotten events.
func (r *run) damageOf(v *check.Violation) (d explain.Damage, known bool) {
	byDefect := slices.ContainsFunc(v.Causes, func(why check.Attribution) bool { return KindOf(why.Name) != Limit })
	if !byDefect || len(r.horizon) > 0 || r.latest(never, is(history.End)) == nil {
		return d, false
	}
	if v.Property == check.Aborted {
		return explain.Damage{Harm: check.OtherFlaw, At: v.At, Text: v.Text}, true
	}
	var events []event
	for name, j := range r.logs {
		for _, e := range j.events {
			if name == history.Process(e.Client) && e.Kind != history.Command {
				events = append(events, *e)
			}
		}
	}
	slices.SortFunc(events, func(a, b event) int { return a.Seq - b.Seq })
	return explain.DamageOf(r.h, events, *v), true
}
