package page

import (
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// thresholdsView is what thresholds.tmpl shows of one lock.
type thresholdsView struct {
	Lock   string
	Titled bool // the page has several locks
	Notes  []wording.FixNote
	Met    string
}

func thresholdsViews(r results.Results) (views []thresholdsView) {
	for _, g := range r.Guarantees {
		if all := r.ThresholdsOf(g.Strategy); len(all) > 0 {
			views = append(views, thresholdsView{g.Strategy, len(wording.StrategyNames(r)) > 1, wording.ThresholdNotes(all), wording.MetThresholds(all)})
		}
	}
	return views
}
