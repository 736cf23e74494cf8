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
	Cap, LimitsTitle  string
	Next, NextCommand string
	Growth            *picture.Picture // below Picture
	Limits            [][][]string
	Replays           []wording.LimitReplay
}

// Curves writes report.html for results that are curves. It links to those of the named files
// that exist in dir.
func Curves(w io.Writer, dir string, r results.Results, names []string) error {
	v := curvesView{Results: r, Picture: picture.Curves(r), Outcome: wording.Outcome(r), Links: folder{dir, names}.in(".", ".json", ".png")}
	if c := *r.Curves; c.Experiment != nil {
		v.LimitsTitle, v.Limits = wording.LimitsTitle, wording.LimitTables(c)
		v.Picture, v.Growth, v.Replays = picture.Limits(r), v.Picture, wording.LimitReplays(c)
		v.Cap, v.Next, v.NextCommand = wording.CapSentence(c), wording.ChoosePointer, wording.ChooseCommand(r.Made)
		v.Picture.Notes = v.Picture.Notes[1:] // that on the cap stands above
	} else {
		v.Measures, v.Rows = wording.CurveMeasures, wording.CurveRows(c)
	}
	return templates().ExecuteTemplate(w, "curves.tmpl", v)
}
