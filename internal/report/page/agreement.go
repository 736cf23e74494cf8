package page

import (
	"io"
	"path"
	"path/filepath"
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// agreementView is what agreement.tmpl shows.
type agreementView struct {
	results.Agreement
	Verdict               results.Verdict
	Headline, Sentence    string
	Facts                 []string
	Links                 []link // to files beside the page
	Sides                 []sideView
	Scenarios, Strategies []string
	dir                   string
	Differ, Vary, Alike   []results.AgreementCell
}

// sideView is the report of one mode, and the cells that it shows.
type sideView struct {
	Name, Href     string
	Unusable, Next string // the reason for the first unknown cell, and the remedy
	anchors        map[store.Cell]string
}

// newSideViews reads the reports' results, so that the page links only to cells that exist.
func newSideViews(dir string, names []string) (all []sideView) {
	for _, name := range names {
		v := sideView{Name: name, Href: href(path.Join(name, store.ReportFile)), anchors: map[store.Cell]string{}}
		if r, err := store.Read(filepath.Join(dir, name)); err == nil {
			for sc, s := range wording.Cells(r) {
				v.anchors[store.Cell{Scenario: sc.Name, Strategy: s.Name}] = anchor(sc.Name, wording.LockName(r, s.Name))
				if v.Unusable == "" && s.Verdict == results.Unknown {
					v.Unusable, v.Next = s.UnknownReason, wording.NextStep(r)
				}
			}
		}
		all = append(all, v)
	}
	return all
}

// Reports lists where the reports show a cell.
func (v agreementView) Reports(scenario, strategy string) (out []link) {
	for _, s := range v.Sides {
		if id, shown := s.anchors[store.Cell{Scenario: scenario, Strategy: strategy}]; shown {
			out = append(out, link{s.Name, s.Href + "#" + id})
		}
	}
	return out
}

// History is the address of a recorded live run; "" if the file is missing.
func (v agreementView) History(c results.AgreementCell) string {
	if !Exists(v.dir, c.History) {
		return ""
	}
	return href(c.History)
}

// Agreement writes agreement.html for the folder dir. sides names the folders of the reports compared.
func Agreement(w io.Writer, dir string, a results.Agreement, sides []string) error {
	v := agreementView{
		Agreement: wording.Compared(a), Sentence: text.Capital(wording.ShareText(a)) + ".",
		Facts: wording.SetupFacts(a.Setup), Sides: newSideViews(dir, sides), dir: dir,
	}
	v.Verdict, v.Headline = wording.AgreementHeadline(a)
	if Exists(dir, store.AgreementFile) {
		v.Links = append(v.Links, link{store.AgreementFile, store.AgreementFile})
	}
	if a.Setup != nil && a.Setup.Worker != "" {
		v.Facts = append(v.Facts, wording.WorkerNote)
	}
	for _, c := range a.Cells {
		if !slices.Contains(v.Scenarios, c.Scenario) {
			v.Scenarios = append(v.Scenarios, c.Scenario)
		}
		if !slices.Contains(v.Strategies, c.Strategy) {
			v.Strategies = append(v.Strategies, c.Strategy)
		}
	}
	for _, c := range v.Cells {
		switch {
		case !c.Agree:
			v.Differ = append(v.Differ, c)
		case c.Why != "":
			v.Vary = append(v.Vary, c)
		default:
			v.Alike = append(v.Alike, c)
		}
	}
	return templates().ExecuteTemplate(w, "agreement.tmpl", v)
}

// lines is a table of cells.
type lines struct {
	View  agreementView
	Cells []results.AgreementCell
}

// Lines puts cells into a table.
func (v agreementView) Lines(cells []results.AgreementCell) lines { return lines{v, cells} }

// Count counts the cells of one strategy in one scenario, and those that agree.
func (v agreementView) Count(scenario, strategy string) (n struct{ Agree, Cells int }) {
	for _, c := range v.Cells {
		if c.Scenario == scenario && c.Strategy == strategy {
			if n.Cells++; c.Agree {
				n.Agree++
			}
		}
	}
	return n
}
