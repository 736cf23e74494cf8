//go:build ci

package cli

import (
	"bytes"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/picture"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
)

// The terminal, the page and the picture have the curves of results.json, and they rise at the
// user's lease and cap.
func TestCurvesAreShown(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	terminal, code := outputOf(t, dir, "curves -lease 6s -renew 2s -cap 4 -seeds 1 -q -out .")
	r, err := reports.Read(dir)
	if err != nil || code != ExitPass {
		t.Fatalf("exit code %d, %v:\n%s", code, err, terminal)
	}
	reporttest.Golden(t, "curves.txt", []byte(terminal))
	checkRises(t, *r.Curves)
	page, err := os.ReadFile(filepath.Join(dir, reports.ReportFile))
	must(t, err)
	checkCurveRows(t, terminal, string(page), *r.Curves)

	inline, file := picture.Curves(r).Chart(1000), picture.Curves(r).File()
	if !bytes.Contains(page, []byte(inline.Inline())) {
		t.Error("the page lacks the chart")
	}
	checkCurves(t, inline, *r.Curves)
	img := storedChart(t, filepath.Join(dir, reports.CurvesFile), file)
	zoom := float64(img.Bounds().Dx()) / file.Width
	for _, curve := range checkCurves(t, file, *r.Curves) {
		for _, value := range curve.Values {
			if at := curve.At(value); colourAt(img, int(at.X*zoom), int(at.Y*zoom)) != curve.Stroke.Light {
				t.Errorf("the picture has no dot for %v", value)
			}
		}
	}
	if again, code := outputOf(t, dir, "report ."); code != ExitPass || !strings.HasPrefix(again, terminal[:strings.Index(terminal, "exit 0")]) {
		t.Errorf("report exits with %d, and prints:\n%s", code, again)
	}
}

// checkRises checks the first length of work at which each lock has a count above 0.
func checkRises(t *testing.T, c results.Curves) {
	t.Helper()
	rises := map[string]float64{}
	for _, l := range c.Locks {
		if i := slices.IndexFunc(l.Points, func(p results.CurvePoint) bool { return countsAt(p) != [3]int{} }); i >= 0 {
			rises[l.Name] = l.Points[i].WorkMS
		}
	}
	for lock, want := range map[string]float64{"naive": 6000, "watchdog": 0, "capped": 10_000} {
		if got := rises[lock]; math.Abs(got-want) > want/10 {
			t.Errorf("the counts of %s rise at %v ms of work, want about %v", lock, got, want)
		}
	}
}

func countsAt(p results.CurvePoint) [3]int { return [3]int{p.Overlaps, p.LostUpdates, p.Unfinished} }

// checkCurveRows looks for each length of work in the tables of the terminal and of the page.
func checkCurveRows(t *testing.T, terminal, page string, c results.Curves) {
	t.Helper()
	for i, p := range c.Locks[0].Points {
		work := wording.ExactMillis(p.WorkMS)
		line, row := "(?m)^"+regexp.QuoteMeta(work), `<th scope="row">`+work+"</th>"
		for _, l := range c.Locks {
			n := countsAt(l.Points[i])
			line += fmt.Sprintf(" +%d/%d/%d", n[0], n[1], n[2])
			row += fmt.Sprintf(strings.Repeat(`<td class="num">%d</td>`, 3), n[0], n[1], n[2])
		}
		if !regexp.MustCompile(line+"$").MatchString(terminal) || !strings.Contains(page, row) {
			t.Errorf("the terminal or the page lacks the row %s", line)
		}
	}
}

// checkCurves compares the curves of a picture with the results, and returns them.
func checkCurves(t *testing.T, drawn *canvas.Canvas, c results.Curves) (all []canvas.Curve) {
	t.Helper()
	for _, shape := range drawn.Shapes {
		if curve, ok := shape.(canvas.Curve); ok {
			all = append(all, curve)
		}
	}
	if len(all) != 3*len(c.Locks) {
		t.Fatalf("the picture has %d curves for %d locks", len(all), len(c.Locks))
	}
	for i, curve := range all {
		want := wording.Map(c.Locks[i/3].Points, func(p results.CurvePoint) canvas.Point {
			return canvas.Point{X: p.WorkMS, Y: float64(countsAt(p)[i%3])}
		})
		if !slices.Equal(curve.Values, want) {
			t.Errorf("curve %d is %v, want %v", i, curve.Values, want)
		}
	}
	return all
}
