// Package cause finds out why each violation of a history happened.
//
// A cause is a defect of the lock, a limit that no lock of its kind avoids, or unexplained. The
// history is the only input: no other lock runs, and the scenario's name does not matter.
//
// A violation raises up to three questions, such as "why did the key expire?" and "why did its
// holder stay inside?". Package question builds them from the record of package attempt. The entries
// of packages defect and limit have the rules that answer them. README.md says how to add one.
package cause

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/defect"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// match is an entry's answer to a question.
type match struct {
	why     check.Attribution
	culprit *attempt.Event // its line is to blame; may be nil
	refuted bool           // see [rule.Clue.Unless]
}

func matchOf(entry *Entry, n int, found *rule.Clue, q question.Question) match {
	why := check.Attribution{Name: entry.Name, RuleName: entry.Rules[n].Name, Evidence: found.Text, Invariant: found.Fix, Events: numbers(found.Events)}
	return match{why, cmp.Or(found.Culprit, q.Culprit()), found.Refuted || entry.Kind == Defect && question.IsAboutOtherKey(q)}
}

// answer returns the cause that answers a question, and the event whose line is to blame. That event may be nil.
// If a fact refutes the best match, its defect is only suspected.
func answer(catalogue []*Entry, q question.Question) (check.Attribution, *attempt.Event) {
	best := bestMatch(catalogue, q)
	if !best.refuted {
		return best.why, best.culprit
	}
	if other, found := provenDefect(catalogue, q); found && !other.refuted {
		if other.why.Name != best.why.Name {
			other.why.Suspected = best.why.Name
		}
		return other.why, other.culprit
	}
	return check.Attribution{Name: noAnswer.Name, Suspected: best.why.Name, RuleName: best.why.RuleName, Events: best.why.Events}, best.culprit
}

// provenDefect returns the first defect that matches beyond doubt.
func provenDefect(catalogue []*Entry, q question.Question) (m match, found bool) {
	for _, entry := range catalogue {
		if entry.Kind != Defect {
			continue
		}
		for n, r := range entry.Rules {
			if clue := r.Match(q); clue != nil && clue.Doubt == rule.Proven && !clue.Refuted {
				return matchOf(entry, n, clue, q), true
			}
		}
	}
	return match{}, false
}

// bestMatch returns the match that no other beats.
func bestMatch(catalogue []*Entry, q question.Question) match {
	fallback := noAnswer
	for _, entry := range catalogue {
		for n, r := range entry.Rules {
			found := r.Match(q)
			switch {
			case found == nil:
				continue
			case found.Doubt == rule.Proven:
				m := matchOf(entry, n, found, q)
				m.why.Suspected = fallback.Suspected
				return m
			case fallback.Suspected == "":
				fallback.Suspected, fallback.Events = entry.Name, numbers(found.Events)
			}
			if found.Doubt == rule.Undecided {
				return match{why: fallback, culprit: q.Culprit()}
			}
		}
	}
	if broken, isRule := q.(*question.BrokenRule); isRule { // no limit excuses it
		found := defect.Blame(broken)
		why := check.Attribution{Name: defect.RuleName(broken.Report.Detail), Evidence: found.Text, Events: numbers(found.Events)}
		why.NoRepair = broken.Unguarded() == nil && broken.OutdatedRead() == nil
		return match{why: why, culprit: found.Culprit}
	}
	return match{why: fallback, culprit: q.Culprit()}
}

// withoutSuspicion drops the suspected defect of an answer that proves another, so that the one's name does not accept
// the other.
func withoutSuspicion(why check.Attribution) check.Attribution {
	if entry := byName[why.Name]; entry != nil && entry.Kind == Defect {
		why.Suspected = entry.CoveredBy
	}
	return why
}

var noAnswer = check.Attribution{Name: string(Unexplained)}

// numbers returns the sorted Seq of the events that are not nil.
func numbers(events []*attempt.Event) (all []int) {
	for _, e := range events {
		if e != nil {
			all = append(all, e.Seq)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}
