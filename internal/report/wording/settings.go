package wording

import (
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// TakesCap reports whether the results of a lock depend on the scenario's cap.
func TakesCap(lock string) bool { return lockinfo.DesignOf(lock).TakesCap }

// Settings gives a scenario's lease and work, and its cap if a lock takes it. Older results
// have only the lease.
func Settings(sc results.Scenario) string {
	if sc.LeaseMS == 0 {
		return ""
	}
	said := "lease " + ExactMillis(sc.LeaseMS)
	if sc.RenewMS == 0 {
		return said
	}
	said += ", work " + ExactMillis(sc.ShortestWorkMS)
	if sc.LongestWorkMS > sc.ShortestWorkMS {
		said += " to " + ExactMillis(sc.LongestWorkMS)
	}
	if isScaled(sc) {
		said += ", before scaling"
	}
	if slices.ContainsFunc(sc.Strategies, func(s results.Strategy) bool { return TakesCap(s.Name) }) {
		said += ", " + capText(sc.Cap, sc.RenewMS)
	}
	return said
}

func isScaled(sc results.Scenario) bool {
	return slices.ContainsFunc(sc.Strategies, func(s results.Strategy) bool { return s.Scaled })
}

// FaultText says in one sentence what a scenario's faults do, when they come and how often. It returns "" if there are none.
func FaultText(sc results.Scenario) string {
	if said := faultsOf(sc); said != "" {
		return text.Capital(said) + "."
	}
	return ""
}

func faultsOf(sc results.Scenario) string {
	const mostFaults = 3
	actions := Map(GroupBy(sc.Faults, text.OneLine), func(same []string) string { return text.OneLine(same[0]) })
	if len(actions) == 0 {
		return ""
	}
	said := "a fault " + strings.Join(actions[:min(len(actions), mostFaults)], "; another ")
	if more := len(actions) - mostFaults; more > 0 {
		said += "; and " + text.Number(more) + " more"
	}
	if isScaled(sc) {
		said = "before scaling, " + said
	}
	return said
}

// ScenarioText is a scenario's summary and its [FaultText].
func ScenarioText(sc results.Scenario) string {
	fault := FaultText(sc)
	if fault == "" || sc.Summary == "" {
		return sc.Summary + fault
	}
	return strings.TrimSuffix(sc.Summary, ".") + ". " + fault
}

// WorkNotes returns the notes of [workNotesOf], each with its scenarios.
func WorkNotes(r results.Results) []string { return byScenario(r, workNotesOf) }

// workNotesOf explains the results that follow from the length of the work alone, or from one moment of it.
func workNotesOf(sc results.Scenario) (notes []string) {
	for _, lock := range locksThat(sc, func(s results.Strategy) bool { return TakesCap(s.Name) && sc.RenewMS > 0 && Unfinished(s).Value == 1 }) {
		switch limit := CapMillis(sc.Cap, sc.RenewMS); {
		case limit < sc.LongestWorkMS:
			notes = append(notes, "the cap is shorter than the work, so "+lock+" finishes nothing")
		case limit == sc.LongestWorkMS:
			notes = append(notes, "the cap is no longer than the work, so "+lock+" finishes nothing")
		}
	}
	for _, remark := range Remarks(sc, uncountedHarm) {
		notes = append(notes, "with "+text.List(remark.Names)+": "+remark.Text)
	}
	isChangedBuiltin := sc.File == "" && sc.ChangedBy != ""
	workFits := sc.LongestWorkMS > 0 && sc.LongestWorkMS <= sc.LeaseMS
	if isChangedBuiltin && workFits && hasLongWork(sc.Name) {
		notes = append(notes, "the work no longer outlasts the lease")
	}
	return notes
}

// hasLongWork reports whether a built-in scenario's own work outlasts its own lease.
func hasLongWork(name string) bool {
	sc, err := scenarios.Parse(name+".yaml", scenarios.Text(name))
	return err == nil && sc.Work.Max > sc.Lease
}

// CapMillis returns the time after which the lock capped stops its holder. That is when the first
// renewal beyond the cap would be due.
func CapMillis(renewals int, renewMS float64) float64 { return (float64(renewals) + 1) * renewMS }

func capText(renewals int, renewMS float64) string {
	count, ms := text.Count(renewals, "renewal"), CapMillis(renewals, renewMS)
	if ms > float64((24 * time.Hour).Milliseconds()) { // as good as no cap
		return "cap " + count
	}
	return "cap " + ExactMillis(ms) + " (" + count + ")"
}
