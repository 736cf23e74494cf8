package cli

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/picture"
	"github.com/lockchaos/simrun/internal/report/raster"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
)

// Comparison is the manual's comparison with a fenced lock, without its seeds.
const Comparison = "expiry,overrun,hung-holder,gc-pause,pause-before-write,partition,failover -strategy naive,watchdog,capped,fenced"

// outputOf runs simrun in a folder, and returns its output and its exit code.
func outputOf(t *testing.T, dir, args string) (string, int) {
	t.Helper()
	cmd := exec.Command("simrun", strings.Fields(args)...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// liveComparison returns a sample of [Comparison] in live mode. It always has expiry, where naive loses updates.
func liveComparison(t *testing.T) string {
	names, locks, _ := strings.Cut(strings.TrimPrefix(Comparison, "expiry,"), " -strategy ")
	others := strings.Split(names, ",")
	return "expiry," + strings.Join(testneeds.Sample(t, len(others), others), ",") + " -mode live -strategy " + testneeds.Size("naive -scale 60", locks)
}

// The terminal, the page and the chart have the counts of results.json.
func TestCountsAreShown(t *testing.T) {
	t.Parallel()
	for name, args := range map[string]string{
		"expiry":          "-scenario expiry -strategy naive,fenced -seeds 2",
		"comparison":      testneeds.Size("expiry,hung-holder,pause-before-write,partition -strategy naive,capped", Comparison) + " -seeds 2",
		"live-expiry":     "-scenario expiry -mode live" + testneeds.Size(" -strategy naive -scale 60", ""),
		"live-comparison": liveComparison(t),
	} {
		t.Run(name, func(t *testing.T) {
			if name != "expiry" {
				testneeds.InCI(t)
			}
			dir, terminal, r := runWithLostUpdates(t, args)
			page, err := os.ReadFile(filepath.Join(dir, reports.ReportFile))
			if err != nil {
				t.Fatal(err)
			}
			inline, file := picture.Counts(r).Chart(1000), picture.Violations(r).File()
			if !bytes.Contains(page, []byte(inline.Inline())) {
				t.Error("the page lacks the chart")
			}
			img := storedChart(t, filepath.Join(dir, reports.ViolationsFile), file)
			for i, want := range storedLabels(r) {
				for where, c := range map[string]*canvas.Canvas{"page": inline, "chart": file} {
					if got := barLabels(panels(c)[i]); !slices.Equal(got, want) {
						t.Errorf("the %s has %q, results.json %q", where, got, want)
					}
				}
				checkLengths(t, img, float64(img.Bounds().Dx())/file.Width, panels(file)[i])
			}
			checkRows(t, terminal, r)
		})
	}
}

// storedLabels returns what each panel must say of each lock in each scenario.
func storedLabels(r reports.Results) (panels [4][]string) {
	overlaps, lost := storedCounts(r, "overlap"), storedCounts(r, "lost-update")
	for sc, s := range wording.Cells(r) {
		row := len(panels[0])
		labels := [4]string{overlaps[row], lost[row], "?", "?"}
		if s.Price != nil {
			labels[2], labels[3] = fmt.Sprint(s.Sections-s.Price.Finished, " of ", s.Sections), wording.Millis(*s.Price.ExcessLockOutMS)
			if *s.Price.ExcessLockOutMS < min(1000, sc.LeaseMS/10) {
				labels[3] = "none"
			}
		}
		if f := s.FaultFree; f != nil {
			for i, count := range []int{f.Overlaps, f.LostUpdates} {
				if count > 0 && labels[i] != "0" {
					labels[i] += fmt.Sprintf(" (%d)", count)
				}
			}
		}
		if s.NoFencing && s.Harm == "overlap" {
			labels[1] = "0, by rollback"
		}
		for i, label := range labels {
			panels[i] = append(panels[i], label)
		}
	}
	return panels
}

// checkRows compares the terminal's table with the results.
func checkRows(t *testing.T, terminal string, r reports.Results) {
	t.Helper()
	rows, want := regexp.MustCompile(`(?m)^ *\w+  +[✓✗?·] .*`).FindAllString(terminal, -1), storedLabels(r)
	if len(rows) != len(want[0]) {
		t.Fatalf("the terminal has %d rows, results.json %d", len(rows), len(want[0]))
	}
	for i, row := range rows {
		columns := regexp.MustCompile(`  +`).Split(strings.Replace(strings.TrimSpace(row), "*0", "0, by rollback", 1), -1)
		if got := [3]string{columns[2], columns[3], columns[6]}; got != [3]string{want[0][i], want[1][i], want[3][i]} {
			t.Errorf("the terminal has %q, results.json %q, %q and %q", got, want[0][i], want[1][i], want[3][i])
		}
	}
}

// runWithLostUpdates runs simrun, and returns its folder, its output and its results. The machine may
// disturb some live runs, as long as another has a lost update to show.
func runWithLostUpdates(t *testing.T, args string) (dir, terminal string, r reports.Results) {
	t.Helper()
	var lost bool
	testneeds.Undisturbed(t, func() string {
		dir = t.TempDir()
		terminal, _ = outputOf(t, dir, args+" -q -out .")
		var err error
		if r, err = reports.Read(dir); err != nil {
			t.Fatalf("%v\n%s", err, terminal)
		}
		t.Log(terminal) // shows which live runs the machine disturbed
		lost = slices.ContainsFunc(storedCounts(r, "lost-update"), func(n string) bool { return n != "0" && n != "?" })
		if lost {
			return ""
		}
		return disturbance(terminal)
	})
	if !lost {
		t.Fatal("naive lost no update")
	}
	return dir, terminal, r
}

func storedCounts(r reports.Results, property string) (all []string) {
	for _, sc := range r.Scenarios {
		for _, s := range sc.Strategies {
			n := s.Violations[property].Count
			if unknown := s.Guarantee == results.Unclear || s.UnknownRuns == s.Runs; unknown && n == 0 {
				all = append(all, "?")
			} else {
				all = append(all, fmt.Sprint(n))
			}
		}
	}
	return all
}

func panels(c *canvas.Canvas) (all []canvas.Bars) {
	for _, shape := range c.Shapes {
		if b, ok := shape.(canvas.Bars); ok {
			all = append(all, b)
		}
	}
	return all
}

func barLabels(b canvas.Bars) (all []string) {
	for _, bar := range b.Bars {
		all = append(all, bar.Label)
	}
	return all
}

// storedChart reads a PNG file, which must show c.
func storedChart(t *testing.T, file string, c *canvas.Canvas) image.Image {
	t.Helper()
	var want bytes.Buffer
	if err := raster.WritePNG(&want, c); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(file); !bytes.Equal(got, want.Bytes()) {
		t.Fatalf("%s is not the chart of results.json (%v)", file, err)
	}
	img, err := png.Decode(&want)
	if err != nil {
		t.Fatal(err)
	}
	return img
}

// checkLengths measures each bar in the pixels, up to its label. The soft edge of a letter can have
// the colour of a bar, because the file has a palette.
func checkLengths(t *testing.T, img image.Image, zoom float64, b canvas.Bars) {
	t.Helper()
	for _, bar := range b.Bars {
		pixels := 0.0
		for x := int(b.X * zoom); x < int(b.Label(bar).X*zoom); x++ {
			if colourAt(img, x, int((b.Y+bar.Y)*zoom)) == b.Fill.Light {
				pixels++
			}
		}
		if want := zoom * b.W * bar.Value / b.Max; math.Abs(pixels-want) > 2 {
			t.Errorf("the bar of %s is %.0f pixels long, want %.0f", bar.Label, pixels, want)
		}
	}
}

func colourAt(img image.Image, x, y int) canvas.RGB {
	red, green, blue, _ := img.At(x, y).RGBA()
	return canvas.RGB(red>>8<<16 | green>>8<<8 | blue>>8)
}
