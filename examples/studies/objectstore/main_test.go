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
	violated := map[string]string{ // all other cells hold
		"lock-reply-lost lockfile":   "stuck",
		"unlock-reply-lost lockfile": "overlap",
		"runner-killed lockfile":     "stuck",
		"runner-killed mended":       "stuck",
	}
	files, _ := filepath.Glob("*.yaml")
	out, dir, _ := run(t, "-strategy lockfile,mended -seeds 5 -check-determinism 100 -scenario "+strings.Join(files, ","))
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
			want, broken := violated[sc.Name+" "+s.Name]
			if broken && s.Violations[want] == nil || !broken && s.Guarantee != "holds" || len(s.Findings) > 0 {
				t.Errorf("%s: want the violation %q, got %+v", sc.Name, want, s)
			}
		}
	}
}

func TestWhatNeedsRedisNeverPasses(t *testing.T) {
	for args, want := range map[string]string{
		"-scenario crash -mode live":                    "only in virtual time",
		"-scenario eviction -seeds 1":                   "needs Redis",
		"margin -scenario eviction -vary work -seeds 1": "mended",
	} {
		if out, _, code := run(t, args+" -strategy mended"); code == 0 || !strings.Contains(out, want) {
			t.Errorf("%s: exit %d, want a failure with %q:\n%s", args, code, want, out)
		}
	}
}

func TestADeadHolderShowsThatTheObjectNeverExpires(t *testing.T) {
	const want = "-accept no-expiry\n"
	if out, _, _ := run(t, "-scenario crash -strategy mended -seeds 1"); !strings.Contains(out, want) {
		t.Errorf("the output lacks %q:\n%s", want, out)
	}
}
