package wording

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
)

// Capped is the built-in lock whose results depend on the cap.
const Capped = "capped"

// Settings gives a scenario's lease and work, and its cap if the lock capped ran. Older results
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
	if slices.ContainsFunc(sc.Strategies, func(s results.Strategy) bool { return s.Scaled }) {
		said += ", before scaling"
	}
	if FindStrategy(sc, Capped) != nil {
		said += ", " + capText(sc.Cap, sc.RenewMS)
	}
	return said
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
