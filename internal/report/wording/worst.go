package wording

import (
	"fmt"
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

const atWorstMoment = "at a worst moment"

// onlyAtWorstMoment returns the worst moment that showed a cell's harm, or nil if a counted run showed it too.
func onlyAtWorstMoment(s results.Strategy) *results.WorstMoment {
	harm := HarmOf(s)
	for _, property := range Violated(s) {
		if m := s.WorstMomentWith(property); m != nil && s.HarmRuns[harm] == 0 && s.Violations[property].Harm(property) == harm {
			return m
		}
	}
	return nil
}

// IsUncounted reports whether only runs at worst moments have violated a property, so that its count is 0.
func IsUncounted(s results.Strategy, property string) bool {
	return s.Violates(property) && s.Violations[property].Count == 0
}

// uncountedHarm says where a harm happened that the counts of two holders and lost updates do not show, or returns "".
func uncountedHarm(s results.Strategy) string {
	if said := worstMomentText(s); said != "" || HarmOf(s) != check.WrongData || LostUpdates(s).Value > 0 {
		return said
	}
	if stale := s.Violations[results.StaleWrite].Count; stale > 0 {
		return "no update was lost, but the store accepted " + text.Count(stale, "write") + " from a former holder after the next one had read"
	}
	for _, property := range Violated(s) {
		if check.HarmOf(property) == check.WrongData {
			return "no update was lost, but " + BrokenText(property)
		}
	}
	return ""
}

// worstMomentText explains a harm that the counts lack, or returns "".
func worstMomentText(s results.Strategy) string {
	m := onlyAtWorstMoment(s)
	if m == nil {
		return ""
	}
	said := fmt.Sprintf("%s only in an extra run, which the counts leave out, with the fault %s", HarmOf(s), m.Moment)
	if i := slices.IndexFunc(Harms, func(h check.Harm) bool { return s.HarmRuns[h] > 0 }); i >= 0 {
		said = fmt.Sprintf("%s in %s of %s, and %s", Harms[i], text.Number(s.HarmRuns[Harms[i]]), text.Count(s.Runs, "run"), said)
	}
	return said
}

// ViolationCount says how often a cell violated a property, or returns "" if it never did.
func ViolationCount(s results.Strategy, property string) string {
	switch b := s.Violations[property]; {
	case b.Count > 0:
		return text.Number(b.Count) + " (" + text.Number(b.Runs) + ")"
	case s.Violates(property):
		return atWorstMoment
	}
	return ""
}
