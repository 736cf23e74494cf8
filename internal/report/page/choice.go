package page

import (
	"io"

	"github.com/lockchaos/simrun/internal/report/picture"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// choiceView is what choice.tmpl shows.
type choiceView struct {
	results.Results
	Picture                 *picture.Picture
	Reasons                 []string
	LeasesTitle, CostsTitle string
	Costs                   []results.GuaranteeLine
	Rows                    []leasesRow
	Replays                 []wording.LimitReplay
	GateCommand, GateNote   string
	Links, GateLinks        []link
}

type leasesRow struct {
	Name, Setup, Leases string
	Misses              []string
}

// Choice writes report.html for results that are a choice. It links to those of the named files that exist in dir.
func Choice(w io.Writer, dir string, r results.Results, names []string) error {
	c := *r.Choice
	v := choiceView{
		Results: r, Picture: picture.Choice(r), Reasons: wording.ChoiceReasons(c), LeasesTitle: wording.LeasesTitle,
		CostsTitle: wording.CostsTitle, Costs: wording.ChoiceCosts(c),
		Replays: wording.ChoiceReplays(c), GateCommand: wording.GateCommand(r, "."), Links: folder{dir, names}.in(".", ".json", ".png"),
	}
	for _, l := range c.Locks {
		v.Rows = append(v.Rows, leasesRow{l.Name, wording.LeasesSetup(l), wording.LeasesText(l), wording.LeaseMisses(c, l)})
	}
	if c.Chosen != nil {
		v.GateNote = wording.GateNote(c)
		for _, file := range c.Chosen.Gate {
			if Exists(dir, file) {
				v.GateLinks = append(v.GateLinks, link{file, href(file)})
			}
		}
	}
	return templates().ExecuteTemplate(w, "choice.tmpl", v)
}
