//go:build ci

package languages

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/libraries"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

type misuse struct {
	Library, Name, Defect, Scenario string
	SharesName                      bool `yaml:"shares-name"`
	General                         bool
	Edits                           [][2]string
}

func misuses(t *testing.T) (all []misuse) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(testdata, "misuses.yaml"))
	if err := errors.Join(err, yaml.Unmarshal(text, &all)); err != nil {
		t.Fatal(err)
	}
	return all
}

func (m misuse) library() libraries.Library {
	return libraries.All()[slices.IndexFunc(libraries.All(), func(l libraries.Library) bool { return l.Name == m.Library })]
}

// useOf runs a library's right use after some edits. Without scenarios, it runs the default test.
func useOf(t *testing.T, l libraries.Library, edits [][2]string, scenarios ...string) outcome {
	t.Helper()
	example := filepath.Join(examples, "../..", l.Example[0])
	content, err := os.ReadFile(example)
	if err != nil {
		t.Fatal(err)
	}
	text := string(content)
	for _, edit := range edits {
		if !strings.Contains(text, edit[0]) {
			t.Fatalf("%s lacks %q", l.Example[0], edit[0])
		}
		text = strings.ReplaceAll(text, edit[0], edit[1])
	}
	edited := writeFile(t, filepath.Base(example), text)
	if filepath.Ext(example) == ".go" {
		return goTest(t, example, edited, scenarios)
	}
	if need(t, example); filepath.Ext(example) == ".java" {
		edited = withJavaLibraries(t, example, text)
	}
	if len(scenarios) == 0 {
		return simrun(t, edited, []string{"all"})
	}
	return simrun(t, edited, scenarios, "-seeds", "1")
}

// withJavaLibraries writes an adapter that has the libraries of the example's project.
func withJavaLibraries(t *testing.T, example, text string) string {
	t.Helper()
	if _, err := librariesClassPath(); err != nil {
		t.Fatal(err)
	}
	project, dir := filepath.Dir(example), filepath.Join(t.TempDir(), librariesFolder)
	adapter := filepath.Join(dir, filepath.Base(example))
	helper, err := os.ReadFile(filepath.Join(project, "Connections.java"))
	err = errors.Join(err, os.MkdirAll(dir, 0o700), os.WriteFile(filepath.Join(dir, "Connections.java"), helper, 0o600))
	if err := errors.Join(err, os.WriteFile(adapter, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
	return adapter
}

// goTest runs the test that is named after a Go example, with another file in its place.
func goTest(t *testing.T, example, edited string, scenarios []string) outcome {
	t.Helper()
	o := outcome{dir: t.TempDir()}
	overlay := writeFile(t, "overlay.json", fmt.Sprintf(`{"Replace": {%q: %q}}`, example, edited))
	args := []string{
		"test", "-vet=off", "-count=1", "-overlay", overlay, "-run", "(?i)^Test" + strings.TrimSuffix(filepath.Base(example), ".go"), ".",
		"-scenarios=" + strings.Join(scenarios, " "), "-simrun.out=" + o.dir,
	}
	if len(scenarios) > 0 {
		args = append(args, "-simrun.seeds=1") // the name of a sweep's run counts the messages of seed 1
	}
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir = filepath.Dir(example)
	printed, failure := cmd.CombinedOutput()
	o.printed = string(printed)
	files, _ := filepath.Glob(filepath.Join(o.dir, "*", "*", "results.json"))
	if text, err := os.ReadFile(strings.Join(files, "")); err != nil || json.Unmarshal(text, &o.Results) != nil {
		t.Fatalf("go test left no results (%v):\n%s", failure, printed)
	}
	return o
}

// ofCaller lists the defects that are no flaws of a library.
func (o outcome) ofCaller() []results.Defect {
	return slices.DeleteFunc(slices.Clone(o.Defects), func(d results.Defect) bool { return d.FlawOf != "" })
}

func hasFlaw(l libraries.Library, defect string) bool {
	return slices.ContainsFunc(l.Flaws, func(f libraries.Flaw) bool { return f.Defect == defect })
}

func TestEachFixHasAMisuse(t *testing.T) {
	for _, l := range libraries.All() {
		for _, c := range l.Changes {
			if cause.KindOf(c.Defects[0]) == cause.Limit {
				continue // no mistake leads to it
			}
			if !slices.ContainsFunc(misuses(t), func(m misuse) bool { return m.Library == l.Name && slices.Contains(c.Defects, m.Defect) }) {
				t.Errorf("%s: misuses.yaml has nothing for %v", l.Name, c.Defects)
			}
		}
	}
}

func TestAMisuseGetsItsAdviceAtItsLine(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for _, m := range testneeds.Sample(t, 24, misuses(t)) {
		t.Run(m.Library+"/"+m.Name, func(t *testing.T) {
			t.Parallel()
			l := m.library()
			o := useOf(t, l, m.Edits, m.Scenario)
			found := o.ofCaller()
			if len(found) == 0 || !strings.HasPrefix(filepath.Base(found[0].OwnLine()), filepath.Base(l.Example[0])+":") {
				t.Fatalf("no defect stands at the caller's line:\n%s", o.printed)
			}
			isFirst := func(c libraries.Change) bool {
				return slices.Contains(c.Defects, m.Defect) && strings.HasPrefix(found[0].Repair, c.Summary)
			}
			sharesName := m.SharesName && found[0].Name == m.Defect && hasFlaw(l, m.Defect)
			isGeneral := m.General && found[0].Name == m.Defect && wording.LibraryText(found[0]) == ""
			if !sharesName && !isGeneral && !slices.ContainsFunc(l.Changes, isFirst) || !found[0].Fails && !found[0].Minor {
				t.Errorf("want %s first, with its advice; got %s with %q:\n%s", m.Defect, found[0].Name, found[0].Repair, o.printed)
			}
		})
	}
}

// The right use has none of its misuses' defects, and each listed flaw.
func TestRightUses(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for _, l := range testneeds.Sample(t, testneeds.Size(7, 3), libraries.All()) {
		t.Run(l.Name, func(t *testing.T) {
			t.Parallel()
			var scenarios []string
			for _, m := range misuses(t) {
				if m.Library == l.Name && !m.SharesName {
					scenarios = append(scenarios, m.Scenario)
				}
			}
			for _, f := range l.Flaws {
				scenarios = append(scenarios, f.Scenario)
			}
			slices.Sort(scenarios)
			o := useOf(t, l, nil, slices.Compact(scenarios)...)
			isUnlisted := func(d results.Defect) bool { return !d.NeedsName || !hasFlaw(l, d.Name) }
			if o.Verdict != results.Pass || slices.ContainsFunc(o.ofCaller(), isUnlisted) {
				t.Errorf("the verdict is %s, and the caller has %d defects:\n%s", o.Verdict, len(o.ofCaller()), o.printed)
			}
			for _, f := range l.Flaws {
				shows := func(d results.Defect) bool { return d.Name == f.Defect && slices.Contains(d.Scenarios, f.Scenario) }
				if !f.Optional && !slices.ContainsFunc(o.Defects, shows) {
					t.Errorf("%s does not show %s", f.Scenario, f.Defect)
				}
			}
		})
	}
}

// No built-in scenario shows this flaw, because it needs work that ends soon after the lease.
func TestShedLockRenewsTooRarelyForShortWork(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const scenario = "name: case\nsummary: A case.\nclients: 2\nsections: 1\nthink: 0s\nwork: 30500ms\n" +
		"faults: [{message: {do: error, on: renewing}}]\n"
	l := misuse{Library: "ShedLock"}.library()
	o := useOf(t, l, nil, writeFile(t, "case.yaml", scenario))
	isFlaw := func(d results.Defect) bool { return d.Name == "rare-renewal" && d.FlawOf == l.Name }
	if o.Verdict != results.Pass || !slices.ContainsFunc(o.Defects, isFlaw) {
		t.Errorf("the verdict is %s, want a pass with the flaw rare-renewal:\n%s", o.Verdict, o.printed)
	}
}

func TestRightUsesPassTheDefaultTest(t *testing.T) {
	testneeds.TakesMinutes(t)
	t.Parallel()
	for _, l := range testneeds.Sample(t, 7, libraries.All()) {
		t.Run(l.Name, func(t *testing.T) {
			if o := useOf(t, l, nil); o.Verdict != results.Pass {
				t.Errorf("%s has the verdict %s:\n%s", l.Name, o.Verdict, o.printed)
			}
		})
	}
}
