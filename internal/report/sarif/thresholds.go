package sarif

import (
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// addThresholds adds an error for each missed threshold, at the lock's test, adapter or lock spec.
func (r *run) addThresholds(in project) {
	rules := &r.Tool.Driver.Rules
	for _, t := range in.Thresholds {
		if t.Status != results.ThresholdMissed {
			continue
		}
		id := "threshold-" + t.Name
		if !slices.ContainsFunc(*rules, func(known rule) bool { return known.ID == id }) {
			*rules = append(*rules, rule{
				ID: id, Short: sentence("the lock misses its " + t.Name + " threshold"),
				Full: sentence("the lock guarantees less than its owner needs"), Help: sentence("apply the fix in the message, or change the threshold"),
			})
		}
		at, _ := in.locate(results.Defect{Strategy: t.Strategy})
		said := text.OneLine(t.Strategy) + " " + wording.ThresholdLines(t)
		r.Results = append(r.Results, result{RuleID: id, Level: "error", Message: message{plain.Replace(said)}, Locations: []location{at}})
	}
}
