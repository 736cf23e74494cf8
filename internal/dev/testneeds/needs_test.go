package testneeds_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// witness is a test that goes on.
type witness struct{ said string }

func (*witness) Helper()          {}
func (w *witness) Skip(a ...any)  { w.said = "skip: " + fmt.Sprint(a...) }
func (w *witness) Fatal(a ...any) { w.said = "fatal: " + fmt.Sprint(a...) }

func TestAMissingProgramSkipsOnALaptopAndFailsInCI(t *testing.T) {
	dir := t.TempDir()
	there := filepath.Join(dir, "there")
	if err := os.WriteFile(there, []byte("#!/bin/sh\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	for _, tt := range []struct {
		ci    string
		names []string
		path  string
		said  string
	}{
		{"", []string{"there"}, there, ""},
		{"1", []string{"there"}, there, ""},
		{"1", []string{"gone", "there"}, there, ""},
		{"", []string{"gone"}, "", "skip: there is no gone in $PATH"},
		{"1", []string{"gone"}, "", "fatal: there is no gone in $PATH, and SIMRUN_CI is set"},
		{"", []string{"gone", "lost"}, "", "skip: there is no gone and no lost in $PATH"},
	} {
		t.Setenv(testneeds.CI, tt.ci)
		var w witness
		if path := testneeds.Program(&w, tt.names...); path != tt.path || w.said != tt.said {
			t.Errorf("%q, %s=%q: %q and %q, want %q and %q", tt.names, testneeds.CI, tt.ci, path, w.said, tt.path, tt.said)
		}
	}
}

func TestABusyMachineSkipsOnAPushAndFailsAtNight(t *testing.T) {
	t.Setenv(testneeds.CI, "1")
	for _, tt := range []struct {
		nightly         string
		disturbed, runs int
		said            string
	}{
		{"", 0, 1, ""},
		{"full", 0, 1, ""},
		{"", 2, 3, ""},
		{"full", 2, 3, ""},
		{"", 3, 3, "skip: the machine was too busy in each of 3 tries: stall 3"},
		{"full", 3, 3, "fatal: the machine was too busy in each of 3 tries, and SIMRUN_NIGHTLY is set: stall 3"},
	} {
		t.Setenv(testneeds.NightlyEnv, tt.nightly)
		var w witness
		runs := 0
		testneeds.Undisturbed(&w, func() string {
			if runs++; runs > tt.disturbed {
				return ""
			}
			return fmt.Sprint("stall ", runs)
		})
		if runs != tt.runs || w.said != tt.said {
			t.Errorf("%d disturbed, %s=%q: %d runs and %q, want %d and %q", tt.disturbed, testneeds.NightlyEnv, tt.nightly, runs, w.said, tt.runs, tt.said)
		}
	}
}

func TestAllInCI(t *testing.T) {
	for _, tt := range []struct {
		ci, nightly string
		want        int
	}{{"", "", 2}, {"1", "", 6}, {"", "full", 6}} {
		t.Setenv(testneeds.CI, tt.ci)
		t.Setenv(testneeds.NightlyEnv, tt.nightly)
		if got := len(testneeds.AllInCI(t, 3, make([]int, 6))); got != tt.want {
			t.Errorf("%s=%q, %s=%q: %d cases, want %d", testneeds.CI, tt.ci, testneeds.NightlyEnv, tt.nightly, got, tt.want)
		}
	}
}

func TestAllAtNight(t *testing.T) {
	t.Setenv(testneeds.CI, "1")
	for nightly, want := range map[string]int{"": 2, "2026-12-29": 6, testneeds.Full: 6} {
		t.Setenv(testneeds.NightlyEnv, nightly)
		if got := len(testneeds.AllAtNight(t, 3, make([]int, 6))); got != want {
			t.Errorf("%s=%q: %d cases, want %d", testneeds.NightlyEnv, nightly, got, want)
		}
	}
}

func TestAWeekOfNightsTriesEachCaseAndNoSeedTwice(t *testing.T) {
	all := make([]int, 100)
	for i := range all {
		all[i] = i
	}
	var cases []int
	var seeds []uint64
	for day := 10; day < 17; day++ {
		t.Setenv(testneeds.NightlyEnv, fmt.Sprint("2026-12-", day))
		cases = append(cases, testneeds.Sample(t, 50, all)...)
		seeds = append(seeds, testneeds.Seeds(2, 70)...)
	}
	if slices.Sort(cases); !slices.Equal(cases, all) {
		t.Errorf("the cases are %v", cases)
	}
	if slices.Sort(seeds); len(slices.Compact(seeds)) != 70 {
		t.Errorf("the seeds are %v", seeds)
	}
}

func TestSizesOfAPushAndOfARelease(t *testing.T) {
	for nightly, want := range map[string]int{"": 2, testneeds.Full: 6} {
		t.Setenv(testneeds.NightlyEnv, nightly)
		cases, seeds := testneeds.Sample(t, 3, make([]int, 6)), testneeds.Seeds(2, 6)
		if len(cases) != want || len(seeds) != want || seeds[0] != 1 || testneeds.Size(2, 6) != want {
			t.Errorf("%s=%q: %d cases and the seeds %v, want %d of each", testneeds.NightlyEnv, nightly, len(cases), seeds, want)
		}
	}
}

func TestARotationTriesEachCaseOnce(t *testing.T) {
	all := strings.Split("abcdefghijklmnopq", "")
	var tried []string
	for day := 10; day < 24; day++ {
		t.Setenv(testneeds.NightlyEnv, fmt.Sprint("2026-12-", day))
		for _, c := range testneeds.Rotation(t, 2, all) {
			if tried = append(tried, c); !slices.Contains(testneeds.Sample(t, len(all), all), c) {
				t.Errorf("day %d: %s is not in the night's sample", day, c)
			}
		}
	}
	if slices.Sort(tried); !slices.Equal(tried, all) {
		t.Errorf("two weeks try %q", tried)
	}
	for size, want := range map[string]int{"": 0, testneeds.Full: len(all)} {
		if t.Setenv(testneeds.NightlyEnv, size); len(testneeds.Rotation(t, 2, all)) != want {
			t.Errorf("the size %q should have %d cases", size, want)
		}
	}
}
