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

// AskForWork says how to declare the longest work.
func (v Review) AskForWork() string {
	return "declare your longest work; for 2 s, " + v.declareWork(2*time.Second)
}

func verdictOfThresholds(all []results.Threshold) results.Verdict {
	verdict := results.Pass
	for _, t := range all {
		verdict = verdict.Worse(t.Verdict())
	}
	return verdict
}

// HeadlineWithThresholds replaces the verdict in the headline of a guarantee that does not meet its thresholds.
func HeadlineWithThresholds(g results.LockGuarantee, all []results.Threshold) string {
	var said string
	switch verdictOfThresholds(all) {
	case results.Pass:
		return g.Headline
	case results.Fail:
		said = "fails: it misses " + text.Count(len(withStatus(all, results.ThresholdMissed)), "threshold")
	case results.Unknown:
		said = "is inconclusive: " + text.Count(len(withStatus(all, results.ThresholdUnknown)), "threshold") + " could not be checked"
	}
	if g.LeaseMS > 0 {
		said += "; lease " + text.Duration(guarantee.FromMS(g.LeaseMS))
	}
	if g.MaxWorkMS > 0 {
		said += ", work " + text.Duration(guarantee.FromMS(g.MaxWorkMS))
	}
	return said
}

// missedThresholds has a clause for each lock that misses a threshold.
func missedThresholds(r results.Results) []string {
	byLock := GroupBy(withStatus(r.Thresholds, results.ThresholdMissed), func(t results.Threshold) string { return t.Strategy })
	return Map(byLock, func(missed []results.Threshold) string {
		return missed[0].Strategy + " misses " + text.Count(len(missed), "threshold")
	})
}
