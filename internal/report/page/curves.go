package page

import (
	"io"

	"github.com/lockchaos/simrun/internal/report/picture"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// curvesView is what curves.tmpl shows.
type curvesView struct {
	results.Results
	Picture  *picture.Picture
	Outcome  string
	Measures []wording.CurveMeasure
	Rows     [][]string
	Links    []link

	// These are set for an experiment, in place of Rows.
	LimitsTitle, AdviceTitle string
	Limits                   [][][]string
	Advice                   []wording.LockAdvice
	Replays                  []wording.LimitReplay
}

// Curves writes report.html for results that are curves. It links to those of the named files
// that exist in dir.
func Curves(w io.Writer, dir string, r results.Results, names []string) error {
	v := curvesView{Results: r, Picture: picture.Curves(r), Outcome: wording.Outcome(r), Links: folder{dir, names}.in(".", ".json", ".png")}
	if c := *r.Curves; c.Experiment != nil {
		v.LimitsTitle, v.Limits = wording.LimitsTitle, wording.LimitTables(c)
		v.AdviceTitle, v.Advice, v.Replays = wording.ChoiceTitle, wording.Choices(c), wording.LimitReplays(c)
	} else {
		v.Measures, v.Rows = wording.CurveMeasures, wording.CurveRows(c)
	}
	return templates().ExecuteTemplate(w, "curves.tmpl", v)
}
