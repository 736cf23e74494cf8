package wording

import (
	"fmt"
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
	isUnknown := func(c results.Curve) bool {
		return c.OneHolder.Harm == results.HarmUnknown || c.Finishes.Harm == results.HarmUnknown
	}
	oneHolder, finishes := l.work.OneHolder, l.work.Finishes
	var said []string
	switch {
	case isUnknown(l.work) || slices.ContainsFunc(l.faults, func(f results.FaultCurves) bool { return isUnknown(f.Locks[0]) }):
		return "Some runs are missing or unknown, so there is no advice."
	case oneHolder.Harm == results.HarmAtAny:
		return "Do not choose it: it has two holders even with the shortest work, and no fault."
	case finishes.Harm == results.HarmAtAny:
		return "Do not choose it: it does not finish even the shortest work without a fault."
	case oneHolder.Harm == results.HarmBeyond:
		said = []string{"Choose it only if the work plus the longest fault stays within " + ExactMillis(oneHolder.UpToMS) + "."}
	case finishes.Harm == results.HarmBeyond:
		said = []string{
			"Choose it if a hung holder must lose the lock, and your work plus the longest pause stays within " + ExactMillis(finishes.UpToMS) + ".",
			l.pauseAgainstCap(), l.faultLimits(), l.hang(),
		}
	default:
		said = []string{"Choose it if the work can outlast the lease.", l.faultLimits(), l.hang()}
	}
	said = append(said, l.lostUpdates(), l.otherLostUpdates())
	return strings.Join(slices.DeleteFunc(said, func(s string) bool { return s == "" }), " ")
}

// with returns the curves with one fault, the shortest work first.
func (l lockCurves) with(fault string) []results.FaultCurves {
	return slices.DeleteFunc(slices.Clone(l.faults), func(f results.FaultCurves) bool { return f.Fault != fault })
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

// limit returns the longest fault of a kind with one holder at each work. It reports false if none had two holders.
func (l lockCurves) limit(fault string) (ms float64, found bool) {
	for _, f := range l.with(fault) {
		if limit := f.Locks[0].OneHolder; limit.Harm != results.HarmNotSeen && (!found || limit.UpToMS < ms) {
			ms, found = limit.UpToMS, true
		}
	}
	return ms, found
}

// faultLimits gives the limits of the faults that keep a lock from renewing.
func (l lockCurves) faultLimits() string {
	limits := Map([]string{"pause", "partition", "clock-jump"}, func(fault string) string {
		if ms, found := l.limit(fault); found {
			return "a " + faultNoun(fault) + " of " + ExactMillis(ms)
		}
		return "each " + faultNoun(fault) + " that was tried"
	})
	return "With work of " + strings.Join(Map(l.with("pause"), workText), " or ") + ", it keeps one holder through " + text.List(limits) + "."
}

// hang says whether a hung holder costs a lock-out, or two holders.
func (l lockCurves) hang() string {
	lockOut := 0.0
	for _, f := range l.with("hang") {
		for _, p := range f.Locks[0].Points {
			lockOut = max(lockOut, p.ExcessLockOutMS+f.LongestWorkMS)
		}
	}
	if ms, found := l.limit("hang"); found {
		return fmt.Sprintf("A hung holder loses the lock after %s, so a hang of more than %s can give two holders.", Millis(lockOut), ExactMillis(ms))
	}
	return "A hung holder locks the others out for as long as it hangs."
}

// lostUpdates says what a pause does to the data once it has given two holders, and what protects the data.
func (l lockCurves) lostUpdates() string {
	most, runs, losesUpdate, stopsHolder := 0, 0, false, false
	for _, f := range l.with("pause") {
		for _, p := range f.Locks[0].Points {
			most, runs = max(most, p.LostUpdateRuns), max(runs, p.Runs)
			losesUpdate, stopsHolder = losesUpdate || p.HasLostUpdate(), stopsHolder || p.HasTwoHolders() && p.HasUnfinishedWork()
		}
	}
	if _, breaks := l.limit("pause"); !breaks {
		return ""
	}
	said := "After a longer pause it does not stop its holder, and "
	if stopsHolder {
		said = "After a longer pause it stops its holder, and "
	}
	switch {
	case most > 0:
		return said + "up to " + OutOf(most, runs) + " runs lost an update."
	case losesUpdate:
		return said + "only a worst moment lost an update."
	}
	return said + "no run at these lengths lost an update."
}

// otherLostUpdates names the other faults that lost an update.
func (l lockCurves) otherLostUpdates() string {
	var faults []string
	for _, f := range l.faults {
		name := "a " + faultNoun(f.Fault)
		if f.Fault != "pause" && !slices.Contains(faults, name) && slices.ContainsFunc(f.Locks[0].Points, results.CurvePoint.HasLostUpdate) {
			faults = append(faults, name)
		}
	}
	if len(faults) == 0 {
		return "No other fault lost an update."
	}
	return "Updates were lost in " + text.List(faults) + "."
}
