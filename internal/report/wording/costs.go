package wording

import (
	"strings"

	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// This file words what each fault costs at the numbers of simrun choose.

// CostsTitle is the heading of those lines.
const CostsTitle = "What one fault can cost at these numbers"

var costLabels = map[results.FaultClass]string{
	results.Crash: "crash", results.LongWork: "hang", results.Pause: "pause", results.Outage: "outage", results.ClockJump: "clock jump",
}

// ChoiceCosts has a line for each fault, or none if no lock is proposed.
func ChoiceCosts(c results.Choice) (lines []results.GuaranteeLine) {
	l := c.Proposed()
	if l == nil || len(l.Costs) == 0 {
		return nil
	}
	for _, row := range l.Costs {
		var clauses []string
		if row.Fault == results.Crash || row.Fault == results.LongWork {
			clauses = append(clauses, blockingText(row))
		}
		if row.Fault != results.Crash {
			clauses = append(clauses, twoHoldersText(c, row))
		}
		lines = append(lines, results.GuaranteeLine{Label: costLabels[row.Fault], Text: strings.Join(clauses, "; ")})
	}
	if !lockinfo.IsBuiltin(l.Name) {
		return lines
	}
	failover, data := "two holders at any time, as in an eviction", "two holders can lose an update"
	if lockinfo.DesignOf(l.Name).Fences {
		failover += "; a lost update too, if the new primary's clock is behind"
		data = "these faults lose no update, if your store checks the fencing tokens"
	}
	return append(lines, results.GuaranteeLine{Label: "data", Text: data}, results.GuaranteeLine{Label: "failover", Text: failover})
}

func blockingText(row results.GuaranteeRow) string {
	switch row.OthersWait {
	case results.FromStart:
		return "blocks the others for up to " + ExactMillis(row.WaitMS)
	case results.FromEnd:
		return "blocks the others for as long as it lasts"
	case results.Unbounded:
		return "can block the others for ever"
	}
	return "the wait of the others is unknown"
}

func twoHoldersText(c results.Choice, row results.GuaranteeRow) string {
	limit, isReference := row.LimitMS, lockinfo.IsBuiltin(c.Proposed().Name)
	if row.Fault == results.LongWork { // that row counts the work too
		limit -= c.LongestWorkMS
	}
	switch {
	case row.TwoHolders == results.NotMeasured:
		return "it is unknown whether it gives two holders"
	case row.TwoHolders == results.NotSeen && isReference && row.Fault == results.Outage:
		return "one holder at any length, but it can cancel the work"
	case row.TwoHolders == results.NotSeen && isReference:
		return "one holder at any length"
	case row.TwoHolders == results.NotSeen:
		return "one holder up to " + ExactMillis(max(limit, 0)) + ", the longest that was tried"
	case limit <= 0:
		return "two holders, however short it is"
	}
	return "two holders if it exceeds " + ExactMillis(limit)
}
