package wording

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
)

// This file says when to choose each lock of an experiment. It goes by the lock's curves, and never by its name.

// LockAdvice says when to choose a lock.
type LockAdvice struct{ Lock, Text string }

// Choices returns the advice on each lock of an experiment.
func Choices(c results.Curves) []LockAdvice {
	return Map(c.Locks, func(work results.Curve) LockAdvice {
		l := lockCurves{work: work}
		for _, f := range c.Experiment.Faults {
			f.Locks = slices.DeleteFunc(slices.Clone(f.Locks), func(other results.Curve) bool { return other.Name != work.Name })
			if len(f.Locks) > 0 {
				l.faults = append(l.faults, f)
			}
		}
		return LockAdvice{work.Name, l.advice()}
	})
}

// lockCurves has the curves of one lock.
type lockCurves struct {
	work   results.Curve         // without a fault
	faults []results.FaultCurves // each has only this lock
}

func (l lockCurves) advice() string {
	oneHolder, finishes := l.work.OneHolder, l.work.Finishes
	var said []string
	switch {
	case l.work.HasUnknownLimit() || slices.ContainsFunc(l.faults, func(f results.FaultCurves) bool { return f.Locks[0].HasUnknownLimit() }):
		return "Some runs are missing or unknown, so there is no advice."
	case oneHolder.Harm == results.HarmAtAny:
		return "Do not choose it: it has two holders even with the shortest work, and no fault."
	case finishes.Harm == results.HarmAtAny:
		return "Do not choose it: it does not finish even the shortest work without a fault."
	case oneHolder.Harm == results.HarmBeyond:
		said = []string{"Choose it only if the work plus the longest pause stays within " + ExactMillis(oneHolder.UpToMS) + ".", l.upToWork(oneHolder.UpToMS).faultLimits()}
	case finishes.Harm == results.HarmBeyond:
		said = []string{
			"Choose it if a hung holder must lose the lock, and your work plus the longest pause stays within " + ExactMillis(finishes.UpToMS) + ".",
			l.pauseAgainstCap(), l.faultLimits(), l.hang(),
		}
	default:
		said = []string{"Choose it if the work can outlast the lease.", l.faultLimits(), l.hang()}
	}
	return strings.Join(slices.DeleteFunc(said, func(s string) bool { return s == "" }), " ")
}

// with returns the curves with one fault, the shortest work first.
func (l lockCurves) with(fault string) []results.FaultCurves {
	return slices.DeleteFunc(slices.Clone(l.faults), func(f results.FaultCurves) bool { return f.Fault != fault })
}

// upToWork leaves out the curves with a longer work, unless all have one.
func (l lockCurves) upToWork(ms float64) lockCurves {
	if fits := slices.DeleteFunc(slices.Clone(l.faults), func(f results.FaultCurves) bool { return f.LongestWorkMS > ms }); len(fits) > 0 {
		l.faults = fits
	}
	return l
}

// pauseAgainstCap says how long a pause the longest work survives.
func (l lockCurves) pauseAgainstCap() string {
	for _, f := range slices.Backward(l.with("pause")) {
		switch work, limit := ExactMillis(f.LongestWorkMS), f.Locks[0].Finishes; limit.Harm {
		case results.HarmAtAny:
			return "Work of " + work + " does not fit."
		case results.HarmBeyond:
			return "Work of " + work + " finishes despite a pause of up to " + ExactMillis(limit.UpToMS) + "."
		}
	}
	return ""
}

// least returns the lowest of one limit of a fault at each work. Its Harm is "" if the results have none.
func (l lockCurves) least(fault string, of func(results.Curve) results.CurveLimit) (least results.CurveLimit) {
	for _, f := range l.with(fault) {
		limit := of(f.Locks[0])
		if isOpen := least.Harm == "" || least.Harm == results.HarmNotSeen; isOpen || limit.Harm != results.HarmNotSeen && limit.UpToMS < least.UpToMS {
			least = limit
		}
	}
	return least
}

// faultLimits gives the limits of each fault for one holder, and says for which the data stays right beyond that.
func (l lockCurves) faultLimits() string {
	var holder, data, fatal []string
	hasData := false
	for _, same := range GroupBy(l.faults, faultNoun) {
		noun := faultNoun(same[0])
		through := func(limit results.CurveLimit) string {
			if limit.Harm == results.HarmNotSeen {
				return "each " + noun + " that was tried"
			}
			return withArticle(noun) + " of " + CurveLimitText(limit)
		}
		one := l.least(same[0].Fault, func(c results.Curve) results.CurveLimit { return c.OneHolder })
		right := l.least(same[0].Fault, func(c results.Curve) results.CurveLimit { return c.RightData })
		if hasData = hasData || right.Harm != ""; one.Harm == results.HarmAtAny {
			fatal = append(fatal, withArticle(noun))
		} else {
			holder = append(holder, through(one))
		}
		if right.Harm != "" && one.Harm != results.HarmNotSeen && (right.Harm == results.HarmNotSeen || right.UpToMS > one.UpToMS) {
			data = append(data, through(right))
		}
	}
	var clauses []string
	if len(holder) > 0 {
		clauses = append(clauses, "it keeps one holder through "+text.List(holder))
	}
	if len(fatal) > 0 {
		clauses = append(clauses, "it can have two holders in "+text.List(fatal)+" of any length")
	}
	said := "With work of " + strings.Join(slices.Compact(Map(l.faults, workText)), " or ") + ", " + strings.Join(clauses, "; ") + "."
	switch {
	case len(data) > 0:
		said += " Despite two holders, the data stays right through " + text.List(data) + "."
	case hasData:
		said += " Where it has two holders, it can lose an update."
	}
	return said
}

// hang says whether a hung holder costs a lock-out, or two holders.
func (l lockCurves) hang() string {
	lockOut := 0.0
	for _, f := range l.with("hang") {
		for _, p := range f.Locks[0].Points {
			lockOut = max(lockOut, p.ExcessLockOutMS+f.LongestWorkMS)
		}
	}
	if limit := l.least("hang", func(c results.Curve) results.CurveLimit { return c.OneHolder }); limit.Harm != results.HarmNotSeen {
		return "A hung holder loses the lock after " + Millis(lockOut) + "."
	}
	return "A hung holder locks the others out for as long as it hangs."
}

func withArticle(noun string) string {
	if strings.ContainsAny(noun[:min(len(noun), 1)], "aeiou") {
		return "an " + noun
	}
	return "a " + noun
}
