package explain

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
)

const (
	moment       = 100 * time.Millisecond // an outline joins events that are closer than this
	outlineWidth = 68                     // a joined step fits 80 columns beside its time
)

// Outline explains a violation in a few short steps: its proofs, their causes, and the reads and
// writes that lead to the damage. [Narrate] gives the full explanation.
func Outline(h history.Header, events []history.Event, v check.Violation, d Damage) []Step {
	narrated := map[int]bool{}
	for _, s := range Narrate(h, events, v) {
		narrated[s.Seq] = true
	}
	return outline(h, events, eventsOf(events), func(st *scene, e *history.Event) bool {
		explains := narrated[e.Seq] && st.explains(e)
		effect := d.Harm == check.WrongData && e.At < d.At && slices.Contains(d.Events, e.Seq)
		return explains || effect || slices.Contains(v.Events, e.Seq)
	}, func(*history.Event) string { return "" })
}

// Brief describes an excerpt of a whole history in a few steps. source returns the line of the lock's code
// behind an event, or "". The end of a fault is a step only if it comes before the time of the harm.
func Brief(h history.Header, excerpt []history.Event, whole iter.Seq[*history.Event], harm int64, source func(*history.Event) string) (steps []check.Step) {
	shown := func(_ *scene, e *history.Event) bool { return e.Kind != history.Over || e.At < harm }
	for _, s := range outline(h, excerpt, whole, shown, source) {
		steps = append(steps, check.Step{At: s.At, Text: s.Text, Source: s.source})
	}
	return steps
}

// outline describes the events that shown selects, and joins those of one moment. A step has at
// most one source.
func outline(h history.Header, events []history.Event, whole iter.Seq[*history.Event], shown func(*scene, *history.Event) bool, source func(*history.Event) string) []Step {
	var steps []Step
	last, subject := "", "" // the last clause, and its subject
	st := sceneOf(h, events)
	st.brief = true
	var previous *history.Event // the last that was shown
	command := 0                // the Seq of the last command
	for i := range events {
		e := &events[i]
		if e.Kind == history.Command {
			command = e.Seq
		}
		if st.follow(e); !shown(st, e) {
			continue
		}
		// An excerpt may lack the command behind an event, and the state then has an earlier one.
		if st.Who != nil && e.Of > 0 && e.Kind.IsEffect() && e.Of != command {
			st.Who.Command = ""
		}
		if renewal := failedRenewal(whole, e); renewal != nil && !slices.ContainsFunc(steps, func(s Step) bool { return s.Seq == renewal.Seq }) {
			steps = withFailedRenewal(steps, renewal, e.Owner, h.ServerName(), source(renewal))
		}
		clause, before := st.clause(e), previous
		if previous = e; restates(e, before) {
			continue
		}
		if n := len(steps) - 1; n >= 0 && e.Fault != "" && e.At-steps[n].At < int64(moment) && clause == last {
			continue // the same fault, on another server
		}
		joint := "; " + clause
		first, rest, _ := strings.Cut(clause, " ")
		sameSubject := first == subject && first == e.Client && before != nil && !before.IsAnyCommand() // "and" would seem to continue the reply
		if sameSubject {
			joint = " and " + rest
		}
		last, subject = clause, first
		next := Step{At: e.At, Seq: e.Seq, Text: clause, source: source(e)}
		if n := len(steps) - 1; n >= 0 && steps[n].joins(next, joint) {
			steps[n].Text, steps[n].source = steps[n].Text+joint, cmp.Or(steps[n].source, next.source)
			if sameSubject {
				subject = "" // a third clause names its subject again
			}
		} else {
			steps = append(steps, next)
		}
	}
	return steps
}

// restates reports whether an event is a fault whose whole effect is the event before it, which may be nil.
func restates(e, before *history.Event) bool {
	if e.Kind != history.Fired || e.Dur > 0 || before == nil || before.At != e.At {
		return false
	}
	return before.Kind == history.Crashed || before.Kind == history.Unlocked && before.Client == ""
}

// joins reports whether the next step fits on this step's line, with the words joint.
func (s Step) joins(next Step, joint string) bool {
	oneSource := s.source == "" || next.source == "" || s.source == next.source
	return oneSource && next.At-s.At < int64(moment) && len(s.Text+joint) <= outlineWidth
}

// explains reports whether an event is a fault or another cause.
func (st *scene) explains(e *history.Event) bool {
	_, w := st.sentence(e)
	return w == cause || e.Kind == history.Fired || e.Kind == history.Crashed
}

// clause is a shorter [scene.sentence].
func (st *scene) clause(e *history.Event) string {
	switch {
	case e.Kind == history.Entered && len(st.Inside) > 1:
		return e.Client + " enters too"
	case e.Kind == history.Read:
		return fmt.Sprintf("%s reads stock %d", e.Client, e.Value)
	case e.Kind == history.Locked && st.Lost == nil:
		return e.Client + " takes the key"
	case e.Kind == history.Expired && e.Dur == 0:
		return e.Owner + "'s key expires" + st.missedRenewal()
	case e.Kind == history.Command && e.IsResent():
		return e.Client + " sends " + e.RequestText() + " again" + e.ReplyText()
	case e.Kind == history.Fired:
		older := "the " + history.FaultName(e.Fault) + " fault hits" + optional(" %s", e.Client)
		return cmp.Or(e.Text, older) + st.faultLength(e)
	case e.Kind == history.Over:
		return st.faultEnd(e)
	}
	sentence, _ := st.sentence(e)
	return sentence
}
