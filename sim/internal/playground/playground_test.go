package playground

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
)

const (
	plain   = "acquire: SET KEY TOKEN NX PX LEASE\nrelease: DEL KEY\nretry: 1s\n"
	renewed = plain + "renew: PEXPIRE KEY LEASE\n"
)

// ask returns the last reply and its value.
func ask[T any](t *testing.T, op string, s Setup) (value T, last reply) {
	t.Helper()
	request, err := json.Marshal(Request{op, s})
	if err != nil {
		t.Fatal(err)
	}
	var text []byte
	Answer(bubble.In(t), request, func(b []byte) { text = b })
	last.Value = &value
	if err := json.Unmarshal(text, &last); err != nil || last.Partial {
		t.Fatalf("the last reply is %s: %v", text, err)
	}
	return value, last
}

func TestVerdicts(t *testing.T) {
	for _, c := range []struct {
		setup Setup
		harm  check.Harm
		says  string
	}{
		{Setup{Lock: plain, Scenario: "expiry"}, check.WrongData, "stock down by one"},
		{Setup{Lock: renewed, Scenario: "expiry"}, check.OK, "passed this run"},
		{Setup{Lock: plain, Scenario: "expiry", Numbers: map[string]int64{"work": 9000}}, check.OK, "passed this run"},
		{Setup{Lock: plain, Scenario: "expiry", Numbers: map[string]int64{"lease": 60_000}}, check.OK, "passed this run"},
		{Setup{Lock: renewed, Scenario: "gc-pause", Numbers: map[string]int64{"pause.for": 1000}}, check.OK, "passed this run"},
		{Setup{Lock: plain, Source: "name: short\nsummary: Short work.\nwork: 1s\nhappens: [outlived]\n"}, wording.Unknown, "No holder worked"},
		{Setup{Lock: renewed, Scenario: "expiry", Numbers: map[string]int64{"lease": 3000}}, check.OK, "passed this run"},
		{Setup{Lock: plain, Scenario: "late-subscription"}, wording.NotApplicable, "No waiter subscribed"},
	} {
		v, r := ask[View](t, "show", c.setup)
		if v.Harm != c.harm || !strings.Contains(v.Title+v.Reason, c.says) {
			t.Errorf("%+v: got %s, %q, %q, error %q; want %s, %q", c.setup, v.Harm, v.Title, v.Reason, r.Error, c.harm, c.says)
		}
		if drawn := v.Wide != "" && len(v.Steps) > 0; drawn != (c.harm == check.WrongData) {
			t.Errorf("%+v: has a picture and steps: %t", c.setup, drawn)
		}
	}
}

func TestBadSetupsAreRefused(t *testing.T) {
	for _, c := range []struct {
		setup Setup
		line  int
		says  string
	}{
		{Setup{Lock: plain + "renw: x", Scenario: "expiry"}, 4, "renew"},
		{Setup{Lock: plain + "# \x03", Scenario: "expiry"}, 4, "control character"},
		{Setup{Lock: plain, Source: "# \x1b"}, 0, "control character"},
		{Setup{Lock: plain, Scenario: "expiry; echo"}, 0, "no scenario"},
		{Setup{Lock: plain, Scenario: "expiry", Numbers: map[string]int64{"lease": -1}}, 0, "lease"},
	} {
		if _, r := ask[View](t, "show", c.setup); r.Line != c.line || !strings.Contains(r.Error, c.says) {
			t.Errorf("%+v: got %q at line %d; want %q at line %d", c.setup, r.Error, r.Line, c.says, c.line)
		}
	}
}

func TestBothEndsOfEverySliderAreValid(t *testing.T) {
	titles := 0
	for _, story := range NewCatalog().Stories {
		if story.Title != "" {
			titles++
		}
		if want := featured[story.Name].parameter; want != "" && story.Sliders[0].Name != want {
			t.Errorf("%s has no slider for %s", story.Name, want)
		}
		if story.Title == "" && !testneeds.IsCI() {
			continue // a plain go test tries only the featured scenarios
		}
		for _, s := range story.Sliders {
			for _, ms := range []int64{s.Min, s.Max} {
				if _, err := (Setup{Scenario: story.Name, Numbers: map[string]int64{s.Name: ms}}).source(); err != nil || ms%s.Step != 0 {
					t.Errorf("%s, %+v at %d ms: %v", story.Name, s, ms, err)
				}
			}
		}
	}
	if titles != len(featured) {
		t.Errorf("%d of %d featured scenarios exist", titles, len(featured))
	}
}

func TestSaveCommandKeepsTextAsText(t *testing.T) {
	for _, text := range []string{"it's %s; *\n\tü\n", "'$HOME'", "`echo a`", `\\ \'`, `"a"`} {
		cmd := exec.Command(testneeds.Program(t, "sh"), "-c", saveCommand(LockFile, text)+"true")
		cmd.Dir = t.TempDir()
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		if got, err := os.ReadFile(filepath.Join(cmd.Dir, LockFile)); string(got) != text {
			t.Errorf("saved %q (%v), want %q", got, err, text)
		}
	}
}

func TestEachFailureOfASearchOpens(t *testing.T) {
	defer func(n int) { searchRuns = n }(searchRuns)
	searchRuns = testneeds.Size(20, 200)
	f, r := ask[findings](t, "search", Setup{Lock: plain, Scenario: "expiry"})
	if f.Runs != searchRuns || len(f.Found) == 0 {
		t.Fatalf("%d runs found %d failures: %s", f.Runs, len(f.Found), r.Error)
	}
	for name, found := range f.Found {
		v, _ := ask[View](t, "show", Setup{Lock: plain, Source: found.Source, Seed: found.Seed, Cause: name})
		if len(v.Causes) == 0 || v.Causes[0] != found.Cause {
			t.Errorf("%s opens with %v", name, v.Causes)
		}
	}
}

func TestDefectsStandApartFromLimits(t *testing.T) {
	for _, c := range []struct {
		lock, scenario, name string
		kind                 verdict.Ruling
	}{
		{plain, "expiry", "no-renewal", verdict.Defect},
		{plain + "accept: no-renewal", "expiry", "no-renewal", verdict.Accepted},
		{lockspec.PresetText("guarded"), "gc-pause", "paused-holder", verdict.Limit},
	} {
		v, _ := ask[View](t, "show", Setup{Lock: c.lock, Scenario: c.scenario, Cause: c.name})
		if len(v.Causes) == 0 || v.Causes[0].Name != c.name || v.Causes[0].Kind != c.kind {
			t.Errorf("%s: got %v, want %s as %s", c.scenario, v.Causes, c.name, c.kind)
		}
	}
}
