package scenarios_test

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/scenarios"
)

const varied = `# a comment of ä and ö
name: vary
summary: Things that can be varied.
work: 1s..2s # at work
faults:
  - pause: {client: any, for: 40s, on: entered}
  - toxic:
      type: latency
      attributes: {latency: 100}
      for: 5s
      at: 1s
  - pause: {client: A, for: 5s, at: 9s}
expect:
  naive: {leak: none}
`

func TestVary(t *testing.T) {
	tests := []struct{ name, was, from, to string }{
		{"pause.for", "40s", "for: 40s, on", "for: 7s, on"},
		{"3:pause.for", "5s", "A, for: 5s", "A, for: 7s"},
		{"toxic.attributes.latency", "100", "{latency: 100}", "{latency: 7s}"},
		{"work", "1s..2s", "work: 1s..2s #", "work: 7s #"},
		{"lease", "", "{leak: none}\n", "{leak: none}\nlease: 7s\n"},
	}
	for _, tt := range tests {
		was, err := scenarios.Parameter("vary.yaml", []byte(varied), tt.name)
		if err != nil || was != tt.was {
			t.Errorf("%s is %q, %v, want %q", tt.name, was, err, tt.was)
		}
		got, err := scenarios.Vary("vary.yaml", []byte(varied), tt.name, "7s")
		want := strings.Replace(varied, tt.from, tt.to, 1)
		if tt.name == "pause.for" {
			want = strings.Replace(want, "A, for: 5s", "A, for: 7s", 1)
		}
		if err != nil || string(got) != want {
			t.Errorf("%s: %v\n%s", tt.name, err, got)
		}
	}
}

func TestVaryNamesWhatThereIs(t *testing.T) {
	_, err := scenarios.Vary("vary.yaml", []byte(varied), "pause.fro", "1s")
	if err == nil || !strings.Contains(err.Error(), `vary.yaml:2:1: no parameter "pause.fro" in this scenario; did you mean "pause.for"?`) {
		t.Errorf("got %v", err)
	}
	if _, err := scenarios.Vary("vary.yaml", []byte("name: x\nwork: '5s'\n"), "work", "1s"); err == nil || !strings.Contains(err.Error(), "without quotes") {
		t.Errorf("got %v", err)
	}
}

// Every number of the built-in scenarios can be varied: the text stays a scenario.
func TestVaryBuiltin(t *testing.T) {
	for _, name := range scenarios.Names() {
		out, err := scenarios.Vary(name, scenarios.Text(name), "wait", "7m")
		if err != nil {
			t.Error(err)
			continue
		}
		s, err := scenarios.Parse(name, out)
		if err != nil || s.Wait.Minutes() != 7 || s.FitToLock {
			t.Errorf("%s: %v\n%s", name, err, out)
		}
	}
}
