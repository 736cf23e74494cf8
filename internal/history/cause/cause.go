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
	"reflect"
	"slices"

	"github.com/lockchaos/simrun/internal/history/attempt"
	"github.com/lockchaos/simrun/internal/history/cause/defect"
	"github.com/lockchaos/simrun/internal/history/cause/question"
	"github.com/lockchaos/simrun/internal/history/cause/rule"
	"github.com/lockchaos/simrun/internal/history/check"
)

// answer returns the entry that matches the question and that no other match beats, and the event whose line is
// to blame. That event may be nil. If a limit and a defect match and declare no relation, the defect wins.
func answer(catalogue []*Entry, q question.Question) (check.Attribution, *attempt.Event) {
	fallback := noAnswer
	for i, entry := range catalogue {
		for n, r := range entry.Rules {
			found := r.Match(q)
			switch {
			case found == nil:
				continue
			case found.Doubt == rule.Proven:
				if why, culprit := defectBeside(entry, catalogue[i+1:], q); why != nil {
					return *why, culprit
				}
				why := check.Attribution{Name: entry.Name, Evidence: found.Text, Events: numbers(found.Events), Suspected: fallback.Suspected}
				if why.Rule, why.RuleName = n, r.Name; found.Refined {
					why.Suspected = cmp.Or(why.Suspected, defectAmong(catalogue[i+1:], q))
				}
				return why, cmp.Or(found.Culprit, q.Culprit())
			case fallback.Suspected == "":
				fallback.Suspected, fallback.Events = entry.Name, numbers(found.Events)
			}
			if found.Doubt == rule.Undecided {
				return fallback, q.Culprit()
			}
		}
	}
	if broken, isRule := q.(*question.BrokenRule); isRule { // no limit excuses it
		found := defect.Blame(broken)
		why := check.Attribution{Name: defect.RuleName(broken.Report.Detail), Evidence: found.Text, Events: numbers(found.Events)}
		why.NoRepair = broken.Unguarded() == nil
		return why, found.Culprit
	}
	return fallback, q.Culprit()
}

// defectBeside returns a defect that answers the question, and that the limit e does not beat. It returns nil if
// there is none, or if e is no limit.
func defectBeside(e *Entry, later []*Entry, q question.Question) (*check.Attribution, *attempt.Event) {
	if e.Kind != Limit {
		return nil, nil
	}
	about := reflect.TypeOf(q)
	var unbeaten []*Entry
	for _, other := range later {
		if slices.ContainsFunc(other.Rules, func(r rule.Rule) bool { return r.About == about }) && !e.Beats(other) {
			unbeaten = append(unbeaten, other)
		}
	}
	// A broken rule has no entry. It is the answer only if no entry matches.
	if why, culprit := answer(unbeaten, q); KindOf(why.Name) == Defect && !defect.IsRuleName(why.Name) {
		return &why, culprit
	}
	return nil, nil
}

// defectAmong returns the defect with which some entries answer a question, or "".
func defectAmong(entries []*Entry, q question.Question) string {
	if why, _ := answer(entries, q); KindOf(why.Name) == Defect {
		return why.Name
	}
	return ""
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
