package reports

import (
	"bytes"
	"image/png"
	"io"
	"math"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/picture"
	"github.com/lockchaos/simrun/internal/report/raster"
	"github.com/lockchaos/simrun/reports/results"
)

// Odd results must still give a picture: a chart that fails would hide what
// else was found.
func TestChartsOfOddResults(t *testing.T) {
	many := results.Scenario{Name: "many"}
	for _, name := range []string{"a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l"} {
		s := results.Strategy{Name: name, Violations: map[string]results.Breach{}}
		for i, p := range check.Properties {
			s.Violations[p.Name] = results.Breach{Count: i * 1000}
		}
		many.Strategies = append(many.Strategies, s)
	}
	for name, sc := range map[string]results.Scenario{
		"no strategies": {Name: "x"},
		"odd numbers": {Name: "x", Strategies: []results.Strategy{
			{Name: "no runs"},
			{Name: "no waits", WaitCDF: make([]float64, 101)},
			{Name: "odd waits", Wait: results.Quantiles{P50: math.NaN(), P99: math.Inf(1)}},
			{Name: "more lost than inside", InsideMS: 1, LostMS: 5},
		}},
		"many": many,
	} {
		t.Run(name, func(t *testing.T) {
			r := Results{Scenarios: []results.Scenario{sc}}
			for _, p := range []*picture.Picture{picture.Summary(r), picture.Violations(r), picture.Broken(r), picture.Waits(sc, nil), picture.LostTime(sc, nil)} {
				if p == nil {
					continue
				}
				if err := raster.WritePNG(io.Discard, p.File()); err != nil {
					t.Errorf("%s: %v", p.Title, err)
				}
			}
		})
	}
}

// Odd margins must still give a picture, of one parameter and of two.
func TestMarginPictures(t *testing.T) {
	two := reporttest.OddMargin()
	two.Parameters = append(two.Parameters, results.MarginParameter{Name: "clients", From: 1, To: 3})
	for i := range two.Locks {
		l := &two.Locks[i]
		var points []results.MarginPoint
		for _, p := range l.Points {
			p.Values = []float64{p.Values[0], 1}
			points = append(points, p)
		}
		l.Points = points
		for j := range l.Boundaries {
			l.Boundaries[j].Second = new(1.0)
		}
	}
	for name, m := range map[string]Margin{
		"one": reporttest.OddMargin(), "two": two,
		"nothing ran": {Parameters: []results.MarginParameter{{Name: "lease", To: 1}}},
	} {
		var out bytes.Buffer
		if err := raster.WritePNG(&out, picture.Margin(m).File()); err != nil {
			t.Errorf("%s: %v", name, err)
		} else if _, err := png.DecodeConfig(&out); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		out.Reset()
		if err := TerminalMargin(&out, m, TerminalOptions{Width: 60}); err != nil || strings.Contains(out.String(), "%!") {
			t.Errorf("%s: %v\n%s", name, err, out.String())
		}
	}
}
