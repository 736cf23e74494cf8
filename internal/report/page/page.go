// Package page writes report.html and agreement.html. Each is one file that needs no
// network and no server.
package page

import (
	"cmp"
	"embed"
	"html/template"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/picture"
	"github.com/lockchaos/simrun/internal/report/quote"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/timeline"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

//go:embed assets
var assets embed.FS

// templates are parsed on first use, which child processes never reach.
var templates = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("").Funcs(template.FuncMap{
		"advice":         picture.Advice,
		"anchor":         anchor,
		"stopText":       wording.StopText,
		"capital":        text.Capital,
		"checkLabel":     wording.CheckLabel,
		"checkSubject":   wording.CheckSubject,
		"clock":          timeline.Clock,
		"countsText":     wording.CountsText,
		"idle":           wording.Idle,
		"entry":          func(name string) cause.Entry { entry, _ := cause.Lookup(name); return entry },
		"asHarm":         func(harm string) check.Harm { return check.Harm(harm) },
		"date":           date,
		"expectation":    wording.ExpectationText,
		"onlyUnexpected": wording.IsOnlyUnexpected,
		"extent":         wording.Extent,
		"findingText":    wording.FindingText,
		"library":        wording.LibraryText,
		"suitsForms":     wording.SuitsGoForms,
		"forms":          quote.Of,
		"frames":         wording.StackFrames,
		"harm":           wording.HarmOf,
		"harmClass":      func(h check.Harm) string { return "h-" + anchor(string(h)) },
		"join":           strings.Join,
		"caveats":        func(r results.Results) []string { return append(wording.GateCaveats(r), wording.Caveats(r)...) },
		"limit":          wording.LimitText,
		"lost":           wording.LostText,
		"mistake":        wording.Mistake,
		"mismatchText":   wording.MismatchText,
		"next":           func(i int) int { return i + 1 },
		"onPage":         onPage,
		"withUnits":      withUnits,
		"odd":            func(i int) bool { return i%2 == 1 },
		"split":          strings.Split,
		"observation":    countObservation,
		"outOf":          wording.OutOf,
		"svg":            func(c *canvas.Canvas) template.HTML { return template.HTML(c.Inline()) },
		"palette":        func() template.CSS { return template.CSS(canvas.CSS()) },
		"plural":         text.Count,
		"quantity":       quantity,
		"lead":           wording.LeadSign,
		"thousands":      text.Number,
		"scenarioText":   wording.ScenarioText,
		"trimDot":        func(s string) string { return strings.TrimSuffix(s, ".") },
		"unjudged":       wording.UnjudgedText,
		"unknownText":    wording.UnknownText,
		"verdictsDiffer": wording.VerdictsDiffer,
		"violation":      countViolation,
	}).ParseFS(assets, "assets/*"))
})

// date formats an RFC 3339 time for people. It returns any other text unchanged.
func date(s string) string {
	if t, err := time.Parse(time.RFC3339, s); err == nil {
		return t.UTC().Format("2 January 2006, 15:04 UTC")
	}
	return s
}

// reportView is what report.tmpl shows. The template escapes every text in it.
type reportView struct {
	results.Results
	Title, Headline, Outcome, Next, Note string
	Changes                              []results.Check // since the baseline
	ThresholdViews                       []thresholdsView
	Guarantee, Mark                      results.Guarantee
	Facts, Lacks                         []string
	Links                                []link // to files about all scenarios
	Agreement                            string // address of the page that compares this report with others
	Scenarios                            []scenarioView
	Guarantees                           []guaranteeView
	Reviews                              []reviewView
	Counts                               *picture.Picture // nil for many scenarios, or if nothing was counted
	cells                                map[store.Cell]*cellView

	Swept      []sweepView
	SweepAlone bool // the scenarios are only the workloads and proofs of a sweep

	// The overview of several scenarios.
	Many   bool
	Worst  *cellView // nil if there is no violation
	Basis  string
	Matrix *matrixView // nil for a single lock
}

// reviewView is the list of a lock's defects.
type reviewView struct {
	wording.Review
	Where, Accept string // see [wording.Review.AcceptLine]
}

// codeLine is a line of a lock's source.
type codeLine struct {
	Number int
	Text   string
	Blamed bool
}

// Code returns the source around a defect, as it was stored with the results.
func (v reportView) Code(d results.Defect) (lines []codeLine) {
	i := slices.IndexFunc(v.Defects, func(stored results.Defect) bool {
		return stored.Source == d.Source && stored.CalledFrom == d.CalledFrom && stored.Code != nil
	})
	if i < 0 {
		return nil
	}
	code := v.Defects[i].Code
	_, blamed := stack.SplitLine(cmp.Or(code.Around, d.Source))
	for n, line := range code.Lines {
		lines = append(lines, codeLine{code.FirstLine + n, text.Lines(line), code.FirstLine+n == blamed})
	}
	return lines
}

// Findings lists the open defects without their consequences, the minor ones last.
func (v reviewView) Findings() []results.Defect { return append(v.Serious(), v.Minor()...) }

// matrixView compares locks. Scenarios with the same results share a row.
type matrixView struct {
	Locks []string
	Rows  []wording.Pattern
	Rare  []matrixView // one for each lock that ran in few scenarios
}

// Report writes report.html for the folder dir. The page links to those of the named
// files that exist there.
func Report(w io.Writer, dir string, r results.Results, runs evidence.Runs, names []string) error {
	files := folder{dir, names}
	v := reportView{
		Results: r, Title: "simrun", Outcome: wording.CapitalOutcome(r), Next: wording.NextStep(r), Lacks: wording.NotRunTexts(r),
		Facts:     append([]string{wording.ScopeText(r), wording.PaceText(r), "mode " + r.Mode}, wording.SetupFacts(r.Setup)...),
		Agreement: files.agreement(),
	}
	v.Guarantee, _ = wording.Headline(r)
	v.Mark, v.Headline = wording.VerdictLine(r)
	v.Many = len(r.Scenarios) > 1
	drawn := evidence.Drawn(r)
	if r.Baseline != nil {
		v.Changes = wording.Changes(r)
		r = wording.Only(r, v.Changes)
	}
	v.Results, v.Counts = r, picture.Counts(r)
	v.Guarantees = guaranteeViews(r, v.Headline)
	v.ThresholdViews = thresholdsViews(r)
	if v.SweepAlone = verdict.SweepAlone(r) != nil; v.SweepAlone {
		v.Counts, v.Facts = nil, v.Facts[1:] // both count scenarios
	}
	if locks := wording.Unrepeatable(r); len(locks) > 0 {
		v.Note = "The same seed gives different runs of " + text.List(locks) + "; " + results.Repeatable + "."
	}
	if said := wording.UncheckedThresholds(r.Thresholds); said != "" {
		v.Note = strings.TrimSpace(v.Note + " " + text.Capital(said) + ".")
	}
	v.Links = files.in(".", ".json", ".xml", ".sarif")
	if len(r.Scenarios) > evidence.MaxDrawn {
		v.Facts = append(v.Facts, "pictures of "+text.Count(len(drawn), "scenario")+" only")
	}
	v.cells = map[store.Cell]*cellView{}
	for _, sc := range r.Scenarios {
		if v.SweepAlone && !drawn[sc.Name] {
			continue
		}
		if !v.Many {
			v.Title += ": " + sc.Name
		}
		view := newScenarioView(sc, runs, files, v.Many, drawn[sc.Name])
		view.Timelines = picture.Timelines(r, sc, runs)
		for _, c := range view.Cells {
			v.cells[store.Cell{Scenario: sc.Name, Strategy: c.Name}] = c
		}
		v.Scenarios = append(v.Scenarios, view)
	}
	v.addReviews()
	if v.Many {
		v.Links = files.in(".", ".json", ".xml", ".sarif", ".png")
		v.addOverview()
	}
	v.addSweeps(files)
	return templates().ExecuteTemplate(w, "report.tmpl", v)
}

func (v *reportView) addReviews() {
	for _, lock := range wording.Subjects(v.Results) {
		review := wording.ReviewOf(v.Results, lock)
		hasNews := !v.SweepAlone || len(review.Groups())+len(review.Gone) > 0
		if v.Baseline != nil {
			review, hasNews = wording.NewDefects(v.Results, lock), false
		}
		if v.Many && hasNews || len(review.Open) > 0 {
			where, line := review.AcceptLine()
			v.Reviews = append(v.Reviews, reviewView{review, where, line})
		}
	}
}

func (v *reportView) addOverview() {
	r := v.Results
	if !v.SweepAlone {
		v.Basis = picture.Basis(r)
	}
	if worst, found := wording.Worst(r); found {
		v.Worst = v.Cell(worst.Scenario, worst.Cell.Name)
	}
	if locks, rare := wording.Columns(r); len(locks)+len(rare) > 1 {
		v.Matrix = &matrixView{Locks: locks, Rows: wording.Patterns(r, locks)}
		for lock := range slices.Chunk(rare, 1) {
			v.Matrix.Rare = append(v.Matrix.Rare, matrixView{Locks: lock, Rows: wording.Patterns(r, lock)})
		}
	}
}

// Cell returns nil if the lock did not run in the scenario.
func (v reportView) Cell(scenario, lock string) *cellView {
	return v.cells[store.Cell{Scenario: scenario, Strategy: lock}]
}

// searchEntry lets filter.js find a cell before its scenario is built.
type searchEntry struct {
	Lock      string            `json:"lock"`
	Guarantee results.Guarantee `json:"guarantee"`
	Changed   bool              `json:"changed"`
	Text      string            `json:"text"`
}

// Index lists the search entries of each scenario.
func (v reportView) Index() [][]searchEntry {
	all := make([][]searchEntry, len(v.Scenarios))
	for i, sc := range v.Scenarios {
		all[i] = []searchEntry{}
		for _, s := range sc.Strategies {
			words := append(wording.Violated(s), wording.HarmOf(s).String(), s.Harm, wording.RemedyText(s), s.UnknownReason, sc.Summary)
			for _, x := range s.Explained {
				words = append(words, wording.Map(x.Causes, func(c results.Cause) string { return c.Name })...)
			}
			all[i] = append(all[i], searchEntry{s.Name, s.Guarantee, s.Expectation == results.Changed, strings.Join(append(words, sc.Faults...), " ")})
		}
	}
	return all
}
