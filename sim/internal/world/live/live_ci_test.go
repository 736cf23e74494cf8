//go:build ci

package live_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live"
)

// A restart gives another process, and a failover leaves the primary dead.
func TestFaultsOfTheServerAreReal(t *testing.T) {
	t.Parallel()
	const promoted = `killed by signal 9, .*seen at Toxiproxy's API.*master_link_status:up before, role:master after`
	// The built-in failover loses no key if a busy machine stands still for as long as its replica lags.
	failover := filepath.Join(t.TempDir(), "failover.yaml")
	const farBehind = "{name: failover, summary: x, clients: 3, sections: 1, work: 6s, faults: [failover: {lag: 1h, on: entered}]}"
	if err := os.WriteFile(failover, []byte(farBehind), 0o600); err != nil {
		t.Fatal(err)
	}
	tests := []struct{ scenario, redis, proof string }{
		{"redis-restart", "miniredis", `miniredis has left \S+, its \d+ keys lost`},
		{"redis-restart-kept", "miniredis", `miniredis has left \S+, its \d+ keys kept`},
		{failover, "miniredis", `its replica, .* behind, has taken its place: of \d+ keys [1-9]\d* are lost`},
		{"redis-restart", "redis-server", `process \d+: killed by signal 9, data lost`},
		{"redis-restart-kept", "redis-server", `process \d+: told to save and end: exit status 0, data kept`},
		{"failover", "redis-server", promoted},
	}
	for _, tt := range tests {
		t.Run(filepath.Base(tt.scenario)+"/"+tt.redis, func(t *testing.T) {
			if tt.redis == "redis-server" {
				testneeds.RedisServer(t)
			}
			t.Parallel()
			out := run(t, tt.scenario, "fenced", live.Options{Scale: 60, Redis: tt.redis})
			if out.Report.Unknown != "" || len(out.Report.Findings) > 0 {
				t.Fatalf("unknown %q, findings %+v", out.Report.Unknown, out.Report.Findings)
			}
			proof := regexp.MustCompile(tt.proof)
			if !slices.ContainsFunc(out.Events, func(e history.Event) bool { return e.Kind == history.Fired && proof.MatchString(e.Detail) }) {
				t.Errorf("no fired event proves %q", tt.proof)
			}
		})
	}
}

// A server that was not started here is neither restarted nor replaced: the run
// proves nothing, and says why.
func TestFaultsOfAnExternalServer(t *testing.T) {
	testneeds.RedisServer(t)
	t.Parallel()
	theirs, err := redisserver.Open(t.Context(), redisserver.RedisServer, redisserver.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer theirs.Close()
	for _, scenario := range []string{"redis-restart", "failover"} {
		t.Run(scenario, func(t *testing.T) {
			out := undisturbed(t, func() engine.Outcome {
				return runOnce(t, scenario, "token", live.Options{Scale: 200, Redis: theirs.Addr()})
			})
			if !strings.Contains(out.Report.Unknown, chaos.ErrUnsupported.Error()) {
				t.Errorf("unknown %q, want why", out.Report.Unknown)
			}
		})
	}
}

// The same scenario gives the same verdict on a real redis-server.
func TestOnARealServer(t *testing.T) {
	testneeds.RedisServer(t)
	t.Parallel()
	for _, tt := range []struct {
		strategy string
		overlaps bool
	}{{"naive", true}, {"watchdog", false}} {
		t.Run(tt.strategy, func(t *testing.T) {
			t.Parallel()
			out := undisturbed(t, func() engine.Outcome {
				return runOnce(t, "expiry", tt.strategy, live.Options{Scale: 100, Redis: "redis-server"})
			})
			overlaps := false
			for _, v := range out.Report.Violations {
				overlaps = overlaps || v.Property == "overlap"
			}
			if overlaps != tt.overlaps || out.Report.Unknown != "" {
				t.Errorf("overlaps %v, want %v; unknown %q", overlaps, tt.overlaps, out.Report.Unknown)
			}
		})
	}
}
