// Package reports reads the results of a run with [Read], and draws them with [Write], for people and
// machines: a terminal table, report.html, PNG charts, junit.xml, trace.json and SVG.
//
// Reports need only results and histories, so an old run can be drawn again. The same
// results give the same bytes. Each file is written whole or not at all.
//
// [Read] reads a result folder, [Write] writes all its files. [Terminal], [HTML]
// and [JUnit] write one report each.
package reports

import (
	"context"
	"errors"
	"io"
	"path/filepath"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/junit"
	"github.com/lockchaos/simrun/internal/report/picture"
	"github.com/lockchaos/simrun/internal/report/raster"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/reports/results"
)

type (
	// Results is the content of results.json: a verdict, and for each scenario
	// what each strategy did over all seeds.
	Results = results.Results
	// Agreement compares virtual and live runs of the same scenarios.
	Agreement = results.Agreement
	// Margin is how far parameters of a scenario can go before each lock breaks.
	Margin = results.Margin
	// Header is the first line of a history: the scenario, the lock and the seed.
	Header = history.Header
	// Event is one of the other lines of a history.
	Event = history.Event
	// Violation is one breach of a property, with the events that prove it.
	Violation = check.Violation
)

// The files of a result folder.
const (
	ResultsFile    = store.ResultsFile
	ReportFile     = store.ReportFile
	JUnitFile      = store.JUnitFile
	SARIFFile      = store.SARIFFile
	HeatMapFile    = store.HeatMapFile    // the summary of several scenarios
	BrokenFile     = store.BrokenFile     // the share of broken runs in each of several scenarios
	ViolationsFile = store.ViolationsFile // each lock's counts and price; each scenario's folder has one too
	SweepFile      = store.SweepFile      // each fault at each message; sweep-LOCK.png if several locks were swept
	CurvesFile     = store.CurvesFile     // written by simrun curves
	AgreementFile  = store.AgreementFile  // of runs in both modes
	AgreementPage  = store.AgreementPage
	MarginFile     = store.MarginFile // written by simrun margin
	MarginPicture  = store.MarginPicture
)

// Errors of [Read], for errors.Is.
var (
	// ErrVersion means that the file has a version that this program does not know.
	ErrVersion = store.ErrVersion
	// ErrResults means that the file is damaged or holds something else.
	ErrResults = store.ErrResults
)

// Read reads results.json from a result folder. It is strict: unknown fields are
// errors. Errors are [ErrVersion], [ErrResults], or those of reading the file.
func Read(dir string) (Results, error) { return store.Read(dir) }

// ReadFile is [Read] for a file of any name, or a pipe.
func ReadFile(path string) (Results, error) { return store.ReadFile(path) }

// ReadAgreement reads agreement.json from a folder of runs in both modes, as strictly
// as [Read].
func ReadAgreement(dir string) (Agreement, error) { return store.ReadAgreement(dir) }

// ReadHistory reads a history.jsonl. A lock's result names that file in its field History, and
// holds the violation that [SpaceTime] can draw from it in FirstViolation.
func ReadHistory(path string) (Header, []Event, error) { return history.ReadFile(path) }

// Write writes the [Files] of a result folder and returns their paths. It skips pictures and
// traces that would be empty. The histories that r names must already be in dir. If one file
// fails, Write still writes the others.
func Write(dir string, r Results) ([]string, error) {
	return report.Write(context.Background(), dir, r, report.Options{PNG: raster.WritePNG})
}

// Files lists the files that [Write] may write for results with the scenarios,
// strategies and histories of r: paths in the result folder, with slashes.
func Files(r Results) []string { return report.Files(r) }

// HTML writes report.html: one file that needs no network and no server. The
// histories that r names are read relative to dir.
func HTML(w io.Writer, dir string, r Results) error { return report.HTML(w, dir, r, raster.WritePNG) }

// JUnit writes results as JUnit XML: a suite for each scenario, a case for each strategy, and
// a failure for each unmet expectation. Findings such as a panic, unknown results and cases
// that did not run are errors, so they cannot be mistaken for a pass. Suites count cases.
// With a baseline, a case fails only if it got worse. The suite "sweep" has a case with the bound of each sweep.
func JUnit(w io.Writer, r Results) error { return junit.Write(w, "", r, nil) }

// SpaceTime writes a violation of a recorded run as a space-time diagram, an SVG that
// stands by itself: clients, Redis and the protected resource as vertical lines, time
// downwards, messages as arrows, and beside them the steps in words.
//
// It fails if no client takes part in the violation's steps.
func SpaceTime(w io.Writer, h Header, events []Event, v Violation) error {
	p := picture.SpaceTime(evidence.New(h, events, &v))
	if p == nil {
		return errors.New("nothing to draw: no client takes part in the violation's steps")
	}
	return p.File().WriteSVG(w)
}

// WriteAgreement writes agreement.json and agreement.html into dir. folders names the
// subfolders with the reports compared, the virtual one first. The page links to those
// that exist, and their pages are rewritten to link back.
func WriteAgreement(dir string, a Agreement, folders ...string) error {
	return report.WriteAgreement(dir, a, raster.WritePNG, folders...)
}

// WriteMargin writes margin.json and margin.png into dir.
func WriteMargin(dir string, m Margin) error {
	return errors.Join(
		store.WriteJSON(filepath.Join(dir, MarginFile), m),
		store.WriteFile(filepath.Join(dir, MarginPicture), func(w io.Writer) error { return raster.WritePNG(w, picture.Margin(m).File()) }),
	)
}
