//go:build ci

package live_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/world/live"
)

// What Redis refuses, forgets and holds, and what happens to single messages, is proved
// by its own answers, or the history says that the tap gave them.
func TestFaultsOfAnswersAreReal(t *testing.T) {
	t.Parallel()
	both := []string{"miniredis", "redis-server"}
	tests := []struct {
		name, fault string
		redis       []string
		proof       string // $delay is 10s at the run's scale
	}{
		{"no disk", "refuse: {error: MISCONF, for: 30s, on: entered}", both[1:],
			`on connection .* answered "-MISCONF .*; config set save 3600 1: redis-server answers SET with MISCONF`},
		{"no memory", "refuse: {error: OOM, for: 30s, on: entered}", both[1:], `config set maxmemory 1: redis-server answers SET with OOM`},
		{"a replica", "refuse: {error: READONLY, for: 30s, on: entered}", both[1:], `replicaof 127.0.0.1 1: redis-server answers SET with READONLY`},
		{"no disk", "refuse: {error: MISCONF, for: 30s, on: entered}", both[:1], `answered "-MISCONF Redis .*; miniredis refuses writes with MISCONF`},
		{"named commands", "refuse: {error: BUSY, commands: EVALSHA, for: 30s, on: entered}", both, `evalsha on connection .* answered with BUSY; at the tap`},
		{"scripts", "script-flush: {on: entered}", both, "SCRIPT FLUSH"},
		{"connections", "client-kill: {on: entered, after: 1s}", both[1:], `[1-9] connections closed by CLIENT KILL`},
		{"connections", "client-kill: {on: entered, after: 1s}", both[:1], `[1-9] connections closed at the server's end`},
		{"all commands", "client-pause: {for: 5s, on: entered}", both[:1], "3 taps hold all commands"},
		{"a late command", "message: {do: delay, by: 10s, on: command, command: EVALSHA}", both, `evalsha on connection .* delayed by $delay at the tap`},
		{"a late reply", "message: {do: delay, by: 10s, part: reply, on: command, command: EVALSHA}", both[:1], `to evalsha .* delayed by $delay at the tap`},
		{"a command twice", "message: {do: duplicate, on: command, command: EVALSHA}", both, `evalsha .* sent twice`},
		{"a lost command", "message: {do: drop, on: command, command: EVALSHA}", both[:1], `evalsha .* dropped, with all that follows at the tap`},
	}
	for _, tt := range tests {
		for _, redis := range tt.redis {
			t.Run(tt.name+"/"+redis, func(t *testing.T) {
				if redis == "redis-server" {
					testneeds.RedisServer(t)
				}
				t.Parallel()
				file := filepath.Join(t.TempDir(), "one-fault.yaml")
				text := "name: one-fault\nsummary: One fault.\nsections: 2\nwork: 5s\nfaults:\n  - " + tt.fault + "\n"
				if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
					t.Fatal(err)
				}
				out := run(t, file, "token", live.Options{Scale: 100, Redis: redis})
				if out.Report.Unknown != "" || len(out.Report.Findings) > 0 {
					t.Fatalf("unknown %q, findings %+v", out.Report.Unknown, out.Report.Findings)
				}
				var proofs []string
				for _, e := range out.Events {
					if e.Kind == history.Fired {
						proofs = append(proofs, e.Detail)
					}
				}
				delay := time.Duration(float64(10*time.Second) / out.Scale)
				want := strings.ReplaceAll(tt.proof, "$delay", delay.String())
				if !slices.ContainsFunc(proofs, regexp.MustCompile(want).MatchString) {
					t.Errorf("fired with %q, want %q", proofs, want)
				}
			})
		}
	}
}
