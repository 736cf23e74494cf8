//go:build ci

// Package presets tests the verdicts of the presets and of other lock specs, through the whole program.
package presets

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && strings.HasPrefix(os.Args[1], "__simrun") {
		os.Exit(sim.Main(os.Args[1:], os.Stdout, os.Stderr))
	}
	os.Exit(m.Run())
}

// judge runs a scenario in virtual time, and returns the verdict and the violations.
func judge(t *testing.T, scenario, lock string, seeds int) (verdict string, violated map[string]int) {
	t.Helper()
	cell := run(t, scenario, lock, seeds)
	return string(cell.Guarantee), violations(cell)
}

func run(t *testing.T, scenario, lock string, seeds int, flags ...string) results.Strategy {
	t.Helper()
	var out strings.Builder
	dir := t.TempDir()
	sim.Main(append(flags, scenario, "-strategy", lock, "-seeds", strconv.Itoa(seeds), "-q", "-out", dir), &out, &out)
	r, err := reports.Read(dir)
	if err != nil {
		t.Fatalf("%v\n%s", err, &out)
	}
	return r.Scenarios[0].Strategies[0]
}

// violations returns how many runs violated each property, and how many showed each defect.
func violations(cell results.Strategy) map[string]int {
	violated := map[string]int{}
	for property, v := range cell.Violations {
		violated[property] = v.Runs
	}
	for _, x := range cell.Explained {
		for _, why := range x.Causes {
			if why.Kind != "limit" {
				violated[why.Name] = max(violated[why.Name], x.Runs)
			}
		}
	}
	return violated
}

// causes returns the sorted names of the defects and limits of a result.
func causes(cell results.Strategy) string {
	var names []string
	for _, x := range cell.Explained {
		for _, why := range x.Causes {
			names = append(names, why.Name)
		}
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), " ")
}

// writeSpec writes a lock spec, and returns its path.
func writeSpec(t *testing.T, src string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "lock.yaml")
	if err := os.WriteFile(path, []byte(src), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// Each precaution acts if the file asks for it, and only then.
func TestPrecautions(t *testing.T) {
	for _, c := range []struct{ preset, line, scenario, property string }{
		{"guarded", "valid-for: 90%", "partition", "overlap"},
		{"guarded", "valid-for: 90%", "late-grant", "overlap"},
		{"guarded", "clean-up: true", "refused-release", "orphan"},
		{"guarded", "clean-up: true", "cancelled-acquire", "orphan"},
		{"watchdog", "stop-on-loss: true", "eviction", "stale-write"},
		{"capped", "max-renewals: 5", "hung-holder", "starved"},
		{"fenced", "fence: true", "pause-before-write", "stale-write"},
	} {
		t.Run(c.scenario, func(t *testing.T) {
			src := lockspec.PresetText(c.preset)
			with, without := writeSpec(t, src), writeSpec(t, strings.Replace(src, c.line, "", 1))
			if _, violated := judge(t, c.scenario, with, 1); violated[c.property] > 0 {
				t.Errorf("%s with %q", c.property, c.line)
			}
			if _, violated := judge(t, c.scenario, without, 1); violated[c.property] == 0 {
				t.Errorf("no %s without %q", c.property, c.line)
			}
		})
	}
}

// Each lock holds as it is written, and breaks after one change.
func TestKindsOfLocks(t *testing.T) {
	const (
		timestamp = "acquire: |\n  SETNX KEY NOW+LEASE\n  else\n  GET KEY => < NOW\n  GETSET KEY NOW+LEASE => < NOW\nrelease: DEL KEY\n"
		sorted    = "acquire:\n- ZREMRANGEBYSCORE KEY 0 NOW-LEASE => any\n- return redis.call('ZCARD', KEY) < %d and redis.call('ZADD', KEY, NOW, TOKEN)\nrelease: ZREM KEY TOKEN\n"
		byError   = "acquire: return redis.call('SET', KEY, TOKEN, 'NX', 'PX', LEASE) or redis.error_reply('busy')\nrelease: DEL KEY\n"
	)
	for _, c := range []struct{ src, old, changed string }{
		{timestamp, "< NOW", "> NOW"},
		{fmt.Sprintf(sorted, 1), "NOW-LEASE", "NOW"},
		{fmt.Sprintf(sorted, 2) + "permits: 2\n", "< 2", "<= 2"},
		{byError, "'NX', ", ""},
	} {
		path := filepath.Join(t.TempDir(), "a,b.yaml")
		for src, want := range map[string]string{c.src: "holds", strings.ReplaceAll(c.src, c.old, c.changed): "broken"} {
			if err := os.WriteFile(path, []byte(src+"retry: 500ms"), 0o644); err != nil {
				t.Fatal(err)
			}
			if got, violated := judge(t, "crash", path, 1); got != want {
				t.Errorf("%s%s %v, want %s", src, got, violated, want)
			}
		}
	}
}

func TestALoserThatAddsAnExpiry(t *testing.T) {
	const spec = "acquire: |\n  SETNX KEY TOKEN\n  PEXPIRE KEY LEASE\n  else\n%srelease: DELEX KEY IFEQ TOKEN\n"
	for branch, want := range map[string]string{
		"  PTTL KEY => -1\n  PEXPIRE KEY LEASE\n  fail\n": "no-expiry",
		"  PEXPIRE KEY LEASE\n  fail\n":                   "waiter-renews-key",
	} {
		if got := causes(run(t, "flash-sale", writeSpec(t, fmt.Sprintf(spec, branch)), 3, "-no-png")); got != want {
			t.Errorf("%q: got %q, want %q", branch, got, want)
		}
	}
}

func TestAClaimNeedsNoRelease(t *testing.T) {
	for _, scenario := range []string{"crash", "resent-acquire"} {
		if got, violated := judge(t, scenario, "claim", 1); got != "holds" {
			t.Errorf("%s: %s %v, want holds", scenario, got, violated)
		}
	}
}
