//go:build ci

package cli

import (
	"bytes"
	"html"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/picture"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
)

// storedExperiment has the results of curves core, which take minutes to simulate.
const storedExperiment = "testdata/experiment"

func TestTheStoredExperimentIsCurrent(t *testing.T) {
	testneeds.OnlyAtNight(t)
	checkStoredRun(t, reporttest.StoredRun{Args: "curves -scenario core -lease 6s -cap 12s -work 9s -seeds 2"}, storedExperiment)
}

// The terminal, the page and the picture have the experiment of results.json. Package model tests its numbers.
func TestCurvesOfTheExperimentAreShown(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS(storedExperiment)))
	terminal, code := outputOf(t, dir, "report .")
	r, err := reports.Read(dir)
	if err != nil || code != ExitPass {
		t.Fatalf("exit code %d, %v:\n%s", code, err, terminal)
	}
	reporttest.Golden(t, "experiment.txt", []byte(terminal))
	page, err := os.ReadFile(filepath.Join(dir, reports.ReportFile))
	must(t, err)
	overview, curves := bytes.Index(page, []byte(picture.Limits(r).Chart(1000).Inline())), bytes.Index(page, []byte(picture.Curves(r).Chart(1000).Inline()))
	if onCap := bytes.Index(page, []byte(html.EscapeString(wording.CapSentence(*r.Curves)))); onCap <= 0 || overview < onCap || curves < overview {
		t.Errorf("the page has the sentence on the cap, the small picture and the curves at %d, %d and %d", onCap, overview, curves)
	}
	storedChart(t, filepath.Join(dir, store.LimitsFile), picture.Limits(r).File())
	file := picture.Curves(r).File()
	storedChart(t, filepath.Join(dir, reports.CurvesFile), file)
	checkLines(t, file, *r.Curves)
	checkNoHarmWithinLimits(t, *r.Curves.Experiment)
}

// checkLines compares the lines of a picture with the shares and the lock-outs of the results.
func checkLines(t *testing.T, drawn *canvas.Canvas, c results.Curves) {
	t.Helper()
	var got, want [][]canvas.Point
	for _, shape := range drawn.Shapes {
		if line, ok := shape.(canvas.Curve); ok {
			got = append(got, line.Values)
		}
	}
	for _, row := range append([]results.FaultCurves{{Locks: c.Locks}}, c.Experiment.Faults...) {
		for panel := range 4 {
			for _, l := range row.Locks {
				want = append(want, wording.Map(l.Points, func(p results.CurvePoint) canvas.Point {
					share := func(runs int) float64 { return 100 * float64(runs) / float64(c.Runs) }
					values := []float64{share(p.OverlapRuns), share(p.LostUpdateRuns), share(p.UnfinishedRuns), p.ExcessLockOutMS / 1000}
					return canvas.Point{X: p.LengthMS(), Y: values[panel]}
				}))
			}
		}
	}
	if inPanels := got[len(c.Locks):]; !slices.EqualFunc(inPanels, want, slices.Equal) { // the legend comes first
		t.Errorf("the picture has the lines %v, want %v", inPanels, want)
	}
}

// checkNoHarmWithinLimits compares the limits with the points, whose runs the search has not seen.
func checkNoHarmWithinLimits(t *testing.T, x results.Experiment) {
	t.Helper()
	for _, f := range x.Faults {
		for _, l := range f.Locks {
			for i, limit := range []results.CurveLimit{l.OneHolder, l.RightData, l.Finishes} {
				harm := wording.CurveMeasures[i]
				if first := slices.IndexFunc(l.Points, harm.Seen); first >= 0 && l.Points[first].FaultMS <= limit.UpToMS {
					t.Errorf("%s has %s in a %s of %v ms, within its limit %+v", l.Name, harm.Name, f.Fault, l.Points[first].FaultMS, limit)
				}
			}
		}
	}
}
