// Package report writes result folders. It imports no drawing library and no
// terminal library, so that the test of a lock compiles quickly.
package report

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/junit"
	"github.com/lockchaos/simrun/internal/report/page"
	"github.com/lockchaos/simrun/internal/report/picture"
	"github.com/lockchaos/simrun/internal/report/sarif"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// PNG writes a picture as a PNG file. A nil PNG leaves these files out, and removes those of an earlier run.
type PNG func(io.Writer, *canvas.Canvas) error

// Options are the optional parts of [Write].
type Options struct {
	PNG      PNG
	Progress func(done, all int) // counts files
}

// Write writes a result folder and returns the paths written. The histories that r names must
// already be in dir. Once ctx has ended, it writes only results.json, junit.xml, findings.sarif and, for up to
// [evidence.MaxDrawn] scenarios, the page.
func Write(ctx context.Context, dir string, r results.Results, opts Options) ([]string, error) {
	if opts.Progress == nil {
		opts.Progress = func(int, int) {}
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("result folder: %w", err)
	}
	runs, err := evidence.Load(dir, wording.NameWorkers(r))
	errs := []error{err}
	var paths []string
	all := outputs(dir, r, runs, opts.PNG)
	planned := len(slices.DeleteFunc(slices.Clone(all), func(o output) bool { return o.write == nil }))
	for _, o := range all {
		file := filepath.Join(dir, filepath.FromSlash(o.name))
		if o.write != nil && (o.vital || ctx.Err() == nil) {
			err := o.save(ctx, file, func() { opts.Progress(len(paths), planned) })
			if err == nil {
				paths = append(paths, file)
				continue
			}
			if !errors.Is(err, ctx.Err()) {
				errs = append(errs, err)
				continue
			}
		}
		if o.stale || o.write != nil {
			// A picture of an earlier run would pass for this run's.
			_ = store.Remove(file)
		}
	}
	return paths, store.JoinErrors(errs)
}

// Files lists the files that [Write] may write for the scenarios, locks and
// histories of r, as paths with slashes in the result folder.
func Files(r results.Results) []string {
	return wording.Map(outputs("", r, nil, nil), func(o output) string { return o.name })
}

// Planned lists the files that a test may write, for [store.Claim]. histories are its paths of the form
// scenario/lock/file, grouped by scenario.
func Planned(histories []string) []string {
	var outline results.Results
	files := []string{store.HeatMapFile, store.BrokenFile, store.SweepFile, "sweep-*.png"} // later phases may add scenarios and sweeps
	for _, h := range histories {
		dir, lock := path.Split(path.Dir(h))
		if n := len(outline.Scenarios); n == 0 || outline.Scenarios[n-1].Name != dir {
			outline.Scenarios = append(outline.Scenarios, results.Scenario{Name: dir})
		}
		sc := &outline.Scenarios[len(outline.Scenarios)-1]
		sc.Strategies = append(sc.Strategies, results.Strategy{Name: lock, History: h})
		files = append(files, h, path.Join(dir, lock, store.StderrFile))
	}
	return append(Files(outline), files...)
}

// HTML writes report.html. It reads the histories that r names relative to dir.
func HTML(w io.Writer, dir string, r results.Results, png PNG) error {
	runs, err := evidence.Load(dir, wording.NameWorkers(r))
	if err != nil {
		return err
	}
	all := outputs(dir, r, runs, png)
	return all[len(all)-1].write(w)
}

// WriteAgreement writes agreement.json and agreement.html into dir. It links the page with
// the reports in the given subfolders, which it rewrites to link back.
func WriteAgreement(dir string, a results.Agreement, png PNG, folders ...string) error {
	sides := slices.DeleteFunc(slices.Clone(folders), func(name string) bool { return !page.Exists(dir, path.Join(name, store.ReportFile)) })
	errs := []error{
		store.WriteJSON(filepath.Join(dir, store.AgreementFile), a),
		store.WriteFile(filepath.Join(dir, store.AgreementPage), func(w io.Writer) error { return page.Agreement(w, dir, a, sides) }),
	}
	for _, name := range sides {
		side := filepath.Join(dir, name)
		r, err := store.Read(side)
		if err == nil {
			err = store.WriteFile(filepath.Join(side, store.ReportFile), func(w io.Writer) error { return HTML(w, side, r, png) })
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// output is one file of a result folder.
type output struct {
	name  string                // path in the folder, with slashes
	write func(io.Writer) error // nil if the file is not written
	stale bool                  // an existing file must go; false if only the history is missing
	vital bool                  // it is written even after an interrupt
}

// save writes the file atomically and calls tick at each write. It stops when ctx ends,
// unless the file is vital.
func (o output) save(ctx context.Context, file string, tick func()) error {
	_ = os.MkdirAll(filepath.Dir(file), 0o755) // if this fails, writing the file reports it
	return store.WriteFile(file, func(w io.Writer) error {
		return o.write(writerFunc(func(p []byte) (int, error) {
			if err := ctx.Err(); err != nil && !o.vital {
				return 0, err
			}
			tick()
			return w.Write(p)
		}))
	})
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

// outputs lists the files in the order of writing. report.html is last, because it
// links only to files that exist.
func outputs(dir string, stored results.Results, runs evidence.Runs, png PNG) []output {
	out := []output{{name: store.ResultsFile, vital: true, write: func(w io.Writer) error { return store.Encode(w, stored) }}}
	if verdict.RecordsBaseline(dir, stored) {
		out = append(out, output{name: store.BaselineFile, vital: true, write: func(w io.Writer) error { return store.EncodeBaseline(w, stored) }})
	}
	withPage := func(write func(io.Writer, string, results.Results, []string) error, pictures ...output) []output {
		out = append(out, pictures...)
		linked := namesWritten(out)
		return append(out, output{name: store.ReportFile, vital: true, write: func(w io.Writer) error { return write(w, dir, stored, linked) }})
	}
	switch {
	case stored.Choice != nil:
		return withPage(page.Choice, drawing(store.ChoiceFile, picture.Choice(stored), png))
	case stored.Curves != nil:
		return withPage(page.Curves, drawing(store.LimitsFile, picture.Limits(stored), png), drawing(store.CurvesFile, picture.Curves(stored), png))
	}
	out = append(out, output{name: store.JUnitFile, vital: true, write: func(w io.Writer) error { return junit.Write(w, dir, stored, runs) }})
	r := wording.NameWorkers(stored)
	out = append(out, output{name: store.SARIFFile, vital: true, write: func(w io.Writer) error { return sarif.Write(w, r) }})
	many := len(r.Scenarios) > 1
	out = append(out, overviews(r, png)...)
	drawn := evidence.Drawn(r)
	for _, sc := range r.Scenarios {
		if len(sc.Strategies) == 0 || !drawn[sc.Name] {
			continue
		}
		for _, s := range sc.Strategies {
			out = append(out, cellOutputs(s, runs.Of(sc, s), png)...)
		}
		alone := results.Results{Made: r.Made, Mode: r.Mode, Interrupted: r.Interrupted, Scenarios: []results.Scenario{sc}}
		out = append(out, drawing(path.Join(page.ChartFolder(sc), store.ViolationsFile), picture.Violations(alone), png))
		folder := ""
		if many {
			folder = page.ChartFolder(sc) + "/"
		}
		s, broken := picture.Featured(sc)
		damage := picture.Damage(sc, s, runs.Of(sc, s))
		out = append(out, bothFormats(folder+"timeline.svg", folder+"timeline.png", damage, !broken || s.History == "", png)...)
		out = append(out, drawing(folder+"locks.png", picture.Timelines(r, sc, runs), png))
		out = append(out, drawing(folder+"waits.png", picture.Waits(sc, r.Made), png), drawing(folder+"time.png", picture.LostTime(sc, r.Made), png))
	}
	linked := namesWritten(out)
	small := len(r.Scenarios) <= evidence.MaxDrawn
	return append(out, output{name: store.ReportFile, vital: small, write: func(w io.Writer) error { return page.Report(w, dir, r, runs, linked) }})
}

func namesWritten(all []output) (names []string) {
	for _, o := range all {
		if o.write != nil {
			names = append(names, o.name)
		}
	}
	return names
}

// overviews lists the pictures of the results as a whole.
func overviews(r results.Results, png PNG) (out []output) {
	for i, name := range page.SweepFiles(r) {
		out = append(out, drawing(name, picture.Sweep(r, r.Sweeps[i]), png))
	}
	if verdict.SweepAlone(r) != nil {
		return append(out, drawing(store.HeatMapFile, nil, png), drawing(store.BrokenFile, nil, png), drawing(store.ViolationsFile, nil, png))
	}
	if len(r.Scenarios) > 1 && len(wording.StrategyNames(r)) > 0 {
		out = append(out, drawing(store.HeatMapFile, picture.Summary(r), png), drawing(store.BrokenFile, picture.Broken(r), png))
	}
	return append(out, drawing(store.ViolationsFile, picture.Violations(r), png))
}

// cellOutputs lists the files beside the history of one lock in one scenario.
func cellOutputs(s results.Strategy, e *evidence.Run, png PNG) []output {
	if s.History == "" {
		return nil
	}
	beside := func(name string) string { return path.Join(path.Dir(s.History), name) }
	trace := output{name: beside(store.TraceFile)}
	if e != nil {
		trace.write = func(w io.Writer) error { return writeTrace(w, e) }
	}
	diagram := picture.SpaceTime(e)
	if diagram != nil {
		diagram.Notes = append(diagram.Notes, picture.Advice(s))
	}
	empty := s.FirstViolation == nil || e != nil && !e.HasDiagram()
	return append(bothFormats(beside(store.SpaceTimeFile), beside(store.SpaceTimePNG), diagram, empty, png), trace)
}

// bothFormats lists a picture of a recorded run as SVG and as PNG.
func bothFormats(svgName, pngName string, p *picture.Picture, empty bool, png PNG) []output {
	svg := func(w io.Writer, c *canvas.Canvas) error { return c.WriteSVG(w) }
	out := []output{drawing(svgName, p, svg), drawing(pngName, p, png)}
	out[0].stale, out[1].stale = empty, empty || png == nil
	return out
}

// drawing returns the file of a picture. p is nil if there is nothing to draw.
func drawing(name string, p *picture.Picture, encode func(io.Writer, *canvas.Canvas) error) output {
	o := output{name: name, stale: p == nil || encode == nil}
	if p != nil && encode != nil {
		o.write = func(w io.Writer) error { return encode(w, p.File()) }
	}
	return o
}
