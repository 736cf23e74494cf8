package cli_test

import (
	"bytes"
	"image"
	"image/png"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// Each picture under docs/ is what the command at its foot writes.
func TestPicturesOfTheDocs(t *testing.T) {
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	type picture struct{ name, file, args string }
	ofOneRun := []picture{
		{"expiry", "timeline.png", "-scenario expiry -strategy naive -seed 1"},
		{"locks", "locks.png", "-scenario gc-pause -strategy naive,watchdog,capped -seed 1"},
		{"redlock", "timeline.png", "examples/studies/redlock/jump.yaml -strategy redlock -seed 1"},
	}
	// A picture has only one size, and these take hundreds or thousands of runs.
	ofManyRuns := []picture{
		{"violations", "violations.png", "-scenario core"},
		{"limits", "limits.png", "curves core"},
		{"choice", "choice.png", "choose -work 2s..40s -thresholds pause=12s,wait=30s,hang=90s"},
		{"risk", "risk.png", "risk -work 5s -every 30d -seeds 50"},
		{"heatmap", "heatmap.png", "-scenario all -seeds 20"},
		{"sweep", "sweep.png", "explore -strategy token -sweep 1"},
		{"margin", "margin.png", "margin -scenario partition -vary partition.for -to 60s -seeds 10"},
		{"margin-map", "margin.png", "margin -scenario gc-pause -vary pause.for,lease -from 0s,10s -to 60s,60s -strategy naive,fenced -seeds 5"},
	}
	for _, tt := range append(ofOneRun, testneeds.Size(nil, testneeds.Sample(t, len(ofManyRuns), ofManyRuns))...) {
		t.Run(tt.name, func(t *testing.T) {
			if tt.name != "expiry" {
				testneeds.InCI(t)
			}
			cmd := &exec.Cmd{Path: exe, Args: strings.Fields("simrun " + tt.args), Dir: t.TempDir()}
			if err := os.CopyFS(filepath.Join(cmd.Dir, "examples", "studies", "redlock"), os.DirFS("../../../examples/studies/redlock")); err != nil {
				t.Fatal(err)
			}
			failing := tt.name == "sweep" // it shows defects
			if out, err := cmd.CombinedOutput(); (err != nil) != failing {
				t.Fatalf("%v\n%s", err, out)
			}
			written, _ := filepath.Glob(filepath.Join(cmd.Dir, "results", "*", tt.file)) // a replay has no link
			if len(written) == 0 {
				t.Fatalf("no result folder has %s", tt.file)
			}
			want, err := os.ReadFile(written[0])
			if err != nil {
				t.Fatal(err)
			}
			file := "../../../docs/" + tt.name + ".png"
			got, err := os.ReadFile(file)
			if *reporttest.Update {
				got, err = want, os.WriteFile(file, want, 0o644)
			}
			if err != nil {
				t.Fatal(err)
			}
			if n := differing(t, got, want); n > 300 { // processors round the edges of letters differently
				t.Errorf("%s is out of date in %d pixels: SIMRUN_NIGHTLY=full go test -tags ci ./sim/internal/cli -run '%s$' -update", file, n, t.Name())
			}
		})
	}
}

// differing counts the pixels that are not alike.
func differing(t *testing.T, a, b []byte) (n int) {
	t.Helper()
	var pics [2]image.Image
	for i, encoded := range [][]byte{a, b} {
		var err error
		if pics[i], err = png.Decode(bytes.NewReader(encoded)); err != nil {
			t.Fatal(err)
		}
	}
	box := pics[0].Bounds()
	if box != pics[1].Bounds() {
		return max(box.Dx()*box.Dy(), 1<<20)
	}
	for y := box.Min.Y; y < box.Max.Y; y++ {
		for x := box.Min.X; x < box.Max.X; x++ {
			r, g, b, _ := pics[0].At(x, y).RGBA()
			s, h, c, _ := pics[1].At(x, y).RGBA()
			if far(r, s) || far(g, h) || far(b, c) {
				n++
			}
		}
	}
	return n
}

func far(a, b uint32) bool { return max(a, b)-min(a, b) > 0x2000 }
