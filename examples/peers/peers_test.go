package main

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/sim"
)

// TestMain lets the test binary serve as simrun's own child.
func TestMain(m *testing.M) {
	for _, s := range peers {
		sim.Register(s)
	}
	if len(os.Args) == 2 && strings.HasPrefix(os.Args[1], "__simrun") {
		os.Exit(sim.Main(os.Args[1:], os.Stdout, os.Stderr))
	}
	os.Exit(m.Run())
}

// What docs/found.md says of each lock is what a run shows.
func TestFindings(t *testing.T) {
	for _, tt := range []struct{ scenario, lock, breaches string }{
		{"partition", "rueidislock", "overlap"},
		{"reply-lost", "rueidislock", "orphan"},
		{"clock-jump", "rueidislock", "no-lease"},
		{"far-redis.yaml", "rueidislock", "stuck"},
		{"far-redis.yaml", "redislock", ""},
		{"flash-sale", "rueidislock", ""},
		{"expiry", "go-zero", "stale-write"},
		{"short-deadlines.yaml", "redsync", "orphan"}, // in cancelled-acquire its own timeout comes first
		{"cancelled-acquire", "redislock", "orphan"},
		{"cancelled-acquire", "rueidislock", ""},
		{"cancelled-release", "redsync", "orphan"},
		{"cancelled-release", "redislock", "orphan"},
		{"cancelled-release", "go-zero", "orphan"},
		{"cancelled-release", "rueidislock", ""},
		{"busy-pool", "redsync", "orphan"},
		{"busy-pool", "redislock", "orphan"},
		{"busy-pool", "go-zero", "does-not-apply"}, // has its own pool, like rueidislock
		{"busy-pool", "rueidislock", "does-not-apply"},
		{"request-deadline", "redsync", "orphan"},
		{"request-deadline", "redislock", "orphan"},
		{"request-deadline", "go-zero", "orphan"},
		{"request-deadline", "rueidislock", ""},
		{"refused-release", "redislock", "orphan"},
		{"redlock-rolling-restart", "redsync", "overlap"},
		{"reply-lost", "redislock", ""},
		{"reply-lost", "redsync", ""},
	} {
		t.Run(tt.lock+" in "+tt.scenario, func(t *testing.T) {
			var said strings.Builder
			dir := t.TempDir()
			sim.Main([]string{"-scenario", tt.scenario, "-strategy", tt.lock, "-seeds", "1", "-q", "-out", dir}, &said, &said)
			var results struct {
				Scenarios []struct {
					Strategies []struct {
						Guarantee  string
						Violations map[string]any
					}
				}
			}
			b, err := os.ReadFile(filepath.Join(dir, "results.json"))
			if err == nil {
				err = json.Unmarshal(b, &results)
			}
			if err != nil {
				t.Fatalf("%v\n%s", err, said.String())
			}
			got := results.Scenarios[0].Strategies[0]
			_, breached := got.Violations[tt.breaches]
			if !breached && got.Guarantee != cmp.Or(tt.breaches, "holds") {
				t.Errorf("guarantee %s, breaches %v, want %q\n%s", got.Guarantee, got.Violations, tt.breaches, said.String())
			}
		})
	}
}
