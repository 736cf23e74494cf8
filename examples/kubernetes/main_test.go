package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestMain(m *testing.M) {
	if os.Getenv("EXAMPLE_MAIN") != "" {
		main()
	}
	m.Run()
}

// run runs the program and returns its output, its result folder and its exit code.
func run(t *testing.T, args string) (output, dir string, code int) {
	t.Helper()
	dir = t.TempDir()
	cmd := exec.CommandContext(t.Context(), os.Args[0], append(strings.Fields(args), "-q", "-out", dir)...)
	cmd.Env = append(os.Environ(), "EXAMPLE_MAIN=1")
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), dir, cmd.ProcessState.ExitCode()
}

// The README's table is right, and every run repeats to the byte.
func TestResults(t *testing.T) {
	const all = "prompt,draining,releasing,exiting,cautious"
	files, _ := filepath.Glob("*.yaml")
	expect(t, files, "-seeds 10 -check-determinism 100 -strategy "+all, map[string]string{
		"api-server-away": "draining",
		"node-cut-off":    "draining,releasing",
		"shutdown":        "releasing",
		"slow-renewal":    "prompt,draining,releasing,exiting",
		"slow-ending":     all,
		"node-paused":     all,
	})
}

// The README's margins hold at their limits.
func TestMargins(t *testing.T) {
	seeds := "-seeds 5"
	if os.Getenv("SIMRUN_NIGHTLY") != "" {
		seeds = "-seeds 100"
	}
	expect(t, []string{"testdata/default-limit.yaml", "testdata/pause-limit.yaml"}, seeds+" -strategy prompt", nil)
	expect(t, []string{"testdata/cautious-limit.yaml"}, seeds+" -strategy cautious", nil)
}

// expect checks which operators have two leaders, by scenario. All others must hold.
func expect(t *testing.T, files []string, flags string, twoLeaders map[string]string) {
	t.Helper()
	out, dir, _ := run(t, flags+" -scenario "+strings.Join(files, ","))
	var r struct {
		Scenarios []struct {
			Name       string
			Strategies []struct {
				Name, Guarantee string
				Violations      map[string]any
				Findings        []any
			}
		}
	}
	text, err := os.ReadFile(filepath.Join(dir, "results.json"))
	if err != nil || json.Unmarshal(text, &r) != nil || len(r.Scenarios) != len(files) {
		t.Fatalf("no complete results: %v\n%s", err, out)
	}
	for _, sc := range r.Scenarios {
		for _, s := range sc.Strategies {
			broken := strings.Contains(twoLeaders[sc.Name], s.Name)
			if broken && s.Violations["overlap"] == nil || !broken && s.Guarantee != "holds" || len(s.Findings) > 0 {
				t.Errorf("%s: want two leaders: %t, got %+v", sc.Name, broken, s)
			}
		}
	}
}
