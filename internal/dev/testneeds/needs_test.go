package testneeds

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// witness is a test that goes on.
type witness struct{ said string }

func (*witness) Helper()          {}
func (w *witness) Skip(a ...any)  { w.said = "skip: " + fmt.Sprint(a...) }
func (w *witness) Fatal(a ...any) { w.said = "fatal: " + fmt.Sprint(a...) }

func setTag(t *testing.T, isSet bool) {
	before := hasTag
	hasTag = isSet
	t.Cleanup(func() { hasTag = before })
}

func TestAMissingProgramSkipsOnALaptopAndFailsInCI(t *testing.T) {
	dir := t.TempDir()
	there := filepath.Join(dir, "there")
	if err := os.WriteFile(there, []byte("#!/bin/sh\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	for _, tt := range []struct {
		ci    bool
		names []string
		path  string
		said  string
	}{
		{false, []string{"there"}, there, ""},
		{true, []string{"there"}, there, ""},
		{true, []string{"gone", "there"}, there, ""},
		{false, []string{"gone"}, "", "skip: there is no gone in $PATH"},
		{true, []string{"gone"}, "", "fatal: there is no gone in $PATH" + MissingInCI},
		{false, []string{"gone", "lost"}, "", "skip: there is no gone and no lost in $PATH"},
	} {
		setTag(t, tt.ci)
		var w witness
		if path := Program(&w, tt.names...); path != tt.path || w.said != tt.said {
			t.Errorf("%q, in CI %t: %q and %q, want %q and %q", tt.names, tt.ci, path, w.said, tt.path, tt.said)
		}
	}
}

func TestABusyMachineSkipsOnAPushAndFailsAtNight(t *testing.T) {
	setTag(t, true)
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
		t.Setenv(NightlyEnv, tt.nightly)
		var w witness
		runs := 0
		Undisturbed(&w, func() string {
			if runs++; runs > tt.disturbed {
				return ""
			}
			return fmt.Sprint("stall ", runs)
		})
		if runs != tt.runs || w.said != tt.said {
			t.Errorf("%d disturbed, %s=%q: %d runs and %q, want %d and %q", tt.disturbed, NightlyEnv, tt.nightly, runs, w.said, tt.runs, tt.said)
		}
	}
}

func TestAllInCI(t *testing.T) {
	for ci, want := range map[bool]int{false: 2, true: 6} {
		setTag(t, ci)
		if got := len(AllInCI(t, 3, make([]int, 6))); got != want {
			t.Errorf("in CI %t: %d cases, want %d", ci, got, want)
		}
	}
}

func TestOnlyAPushSkipsATestOfTheNight(t *testing.T) {
	for _, nightly := range []string{"", Small, Full, "2026-12-29"} {
		t.Setenv(NightlyEnv, nightly)
		var w witness
		if OnlyAtNight(&w); strings.HasPrefix(w.said, "skip") != (nightly == "") {
			t.Errorf("%s=%q: %q", NightlyEnv, nightly, w.said)
		}
	}
}

func TestAllAtNight(t *testing.T) {
	setTag(t, true)
	for nightly, want := range map[string]int{"": 2, "2026-12-29": 6, Full: 6} {
		t.Setenv(NightlyEnv, nightly)
		if got := len(AllAtNight(t, 3, make([]int, 6))); got != want {
			t.Errorf("%s=%q: %d cases, want %d", NightlyEnv, nightly, got, want)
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
		t.Setenv(NightlyEnv, fmt.Sprint("2026-12-", day))
		cases = append(cases, Sample(t, 50, all)...)
		seeds = append(seeds, Seeds(2, 70)...)
	}
	if slices.Sort(cases); !slices.Equal(cases, all) {
		t.Errorf("the cases are %v", cases)
	}
	if slices.Sort(seeds); len(slices.Compact(seeds)) != 70 {
		t.Errorf("the seeds are %v", seeds)
	}
}

func TestSizesOfAPushAndOfARelease(t *testing.T) {
	for nightly, want := range map[string]int{"": 2, Small: 2, Full: 6} {
		t.Setenv(NightlyEnv, nightly)
		cases, seeds := Sample(t, 3, make([]int, 6)), Seeds(2, 6)
		if len(cases) != want || len(seeds) != want || seeds[0] != 1 || Size(2, 6) != want {
			t.Errorf("%s=%q: %d cases and the seeds %v, want %d of each", NightlyEnv, nightly, len(cases), seeds, want)
		}
	}
}

func TestARotationTriesEachCaseOnce(t *testing.T) {
	all := strings.Split("abcdefghijklmnopq", "")
	var tried []string
	for day := 10; day < 24; day++ {
		t.Setenv(NightlyEnv, fmt.Sprint("2026-12-", day))
		for _, c := range Rotation(t, 2, all) {
			if tried = append(tried, c); !slices.Contains(Sample(t, len(all), all), c) {
				t.Errorf("day %d: %s is not in the night's sample", day, c)
			}
		}
	}
	if slices.Sort(tried); !slices.Equal(tried, all) {
		t.Errorf("two weeks try %q", tried)
	}
	for size, want := range map[string]int{"": 0, Full: len(all)} {
		if t.Setenv(NightlyEnv, size); len(Rotation(t, 2, all)) != want {
			t.Errorf("the size %q should have %d cases", size, want)
		}
	}
}
