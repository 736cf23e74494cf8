package wording

import (
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/reports/results"
)

// ThresholdName names a threshold with its time: "pause 10 s".
func ThresholdName(t results.Threshold) string {
	return t.Name + " " + text.Duration(guarantee.FromMS(t.NeededMS))
}

// ThresholdText says why a threshold is not met.
func ThresholdText(t results.Threshold) string {
	return "threshold " + ThresholdName(t) + ": " + t.Reason
}

func withStatus(all []results.Threshold, status results.ThresholdStatus) []results.Threshold {
	return slices.DeleteFunc(slices.Clone(all), func(t results.Threshold) bool { return t.Status != status })
}

// neededWait returns the lock's threshold wait, or 0.
func (v Review) neededWait() time.Duration {
	for _, t := range v.Thresholds {
		if t.Name == "wait" {
			return guarantee.FromMS(t.NeededMS)
		}
	}
	return 0
}

// MetThresholds lists the thresholds that are met, or returns "".
func MetThresholds(all []results.Threshold) string {
	met := withStatus(all, results.ThresholdMet)
	if len(met) == 0 {
		return ""
	}
	return "thresholds met: " + strings.Join(Map(met, ThresholdName), ", ")
}

// ThresholdNotes explains the thresholds that are missed or unknown. Those with the same fix share it.
func ThresholdNotes(all []results.Threshold) (notes []FixNote) {
	open := append(withStatus(all, results.ThresholdMissed), withStatus(all, results.ThresholdUnknown)...)
	for _, alike := range GroupBy(open, func(t results.Threshold) string { return t.Fix }) {
		for _, t := range alike {
			notes = append(notes, FixNote{Label: string(t.Status), Text: ThresholdText(t)})
			if t.Replay != "" {
				notes = append(notes, FixNote{Label: "replay", Text: t.Replay, IsCommand: true})
			}
		}
		if fix := alike[0].Fix; fix != "" {
			notes = append(notes, FixNote{Label: "fix", Text: fix})
		}
	}
	return notes
}

// ThresholdLines is [ThresholdNotes] for one threshold, as plain text.
func ThresholdLines(t results.Threshold) string {
	line := func(note FixNote) string { return text.OneLine(note.Label + ": " + note.Text) }
	return strings.Join(Map(ThresholdNotes([]results.Threshold{t}), line), "\n")
}

// UncheckedThresholds says that a partial test has checked no threshold, or returns "".
func UncheckedThresholds(all []results.Threshold) string {
	if unchecked := withStatus(all, results.ThresholdNotChecked); len(unchecked) > 0 {
		return "no threshold was checked: " + unchecked[0].Reason
	}
	return ""
}

// missedThresholds has a clause for each lock that misses a threshold.
func missedThresholds(r results.Results) []string {
	byLock := GroupBy(withStatus(r.Thresholds, results.ThresholdMissed), func(t results.Threshold) string { return t.Strategy })
	return Map(byLock, func(missed []results.Threshold) string {
		return missed[0].Strategy + " misses " + text.Count(len(missed), "threshold")
	})
}
