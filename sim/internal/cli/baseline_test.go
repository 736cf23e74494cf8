//go:build ci

package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

const baselineLock = `acquire: |
  redis.call('SET', KEY, TOKEN, 'NX', 'PX', LEASE)
  return redis.call('GET', KEY) == TOKEN
renew: |
  if redis.call('GET', KEY) ~= TOKEN then return 0 end
  return redis.call('PEXPIRE', KEY, LEASE)
release: |
  if TOKEN ~= redis.call('GET', KEY) then return 0 end
  return redis.call('DEL', KEY)
retry: 500ms
renew-every: 1/3
stop-on-loss: true
clean-up: true
`

// The lock is already broken in these scenarios, so its verdict cannot tell the edits apart.
func TestBaselineTellsWorseFromHarmless(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	const few, all = "partition", "partition,gc-pause,clock-jump"
	run := func(t *testing.T, scenarios, lock, args string) (string, int) {
		if err := os.WriteFile(filepath.Join(dir, "lock.yaml"), []byte(lock), 0o600); err != nil {
			t.Fatal(err)
		}
		return outputOf(t, dir, scenarios+" -strategy lock.yaml -q -no-png -procs 1 "+args)
	}
	for _, scenarios := range testneeds.Size([]string{few, all}, []string{all}) {
		if out, code := run(t, scenarios, baselineLock, "-seeds 20 -out old/"+scenarios); code > ExitFail {
			t.Fatal(out)
		}
	}
	for _, tt := range testneeds.Sample(t, 3, []struct {
		name, old, edit string
		seeds           int
		worse           string // the count that must be printed; empty for a harmless edit
	}{
		{"renews too late", "1/3", "40s", 20, "overlap"},
		{"retries sooner", "500ms", "400ms", 20, ""},
		{"works on after a loss", "stop-on-loss: true", "stop-on-loss: false", 20, "lost-update"},
		{"deletes any key", "TOKEN ~= redis.call('GET', KEY)", "false", 20, "foreign-release"},
		{"renews any key", "redis.call('GET', KEY) ~= TOKEN", "false", 20, "lost-update"},
		{"renews in the wrong unit", "'PEXPIRE', KEY, LEASE", "'PEXPIRE', KEY, SECONDS", 20, "overlap"},
		{"takes a short lease", "'PX', LEASE", "'PX', 5000", 20, "overlap"},
		{"renews for a short lease", "'PEXPIRE', KEY, LEASE", "'PEXPIRE', KEY, 8000", 20, "overlap"},
		{"keeps its key", "redis.call('DEL', KEY)", "redis.call('PEXPIRE', KEY, LEASE)", 20, "orphan"},
		{"sleeps beside a free lock", "500ms", "25s", 20, "stuck"},
		{"gives up before the work is done", "clean-up: true", "clean-up: true\nmax-renewals: 1", 20, "finished sections"},

		{"retries later", "500ms", "700ms", 20, ""},
		{"retries every second", "500ms", "1s", 20, ""},
		{"names its interval", "1/3", "10s", 20, ""},
		{"unlinks", "'DEL'", "'UNLINK'", 20, ""},
		{"counts in seconds", "'PX', LEASE", "'EX', SECONDS", 20, ""},
		{"has a distant cap", "clean-up: true", "clean-up: true\nmax-renewals: 100", 20, ""},
		{"one seed", "", "", 1, ""},
		{"fewer seeds", "", "", 7, ""},
		{"more seeds", "", "", 60, ""},
	}) {
		t.Run(tt.name, func(t *testing.T) {
			if !strings.Contains(baselineLock, tt.old) {
				t.Fatalf("the lock has no %q", tt.old)
			}
			scenarios := testneeds.Size(few, all)
			if tt.name == "takes a short lease" { // it is no worse in a partition
				scenarios = all
			}
			args := fmt.Sprintf("-seeds %d -out new/%s -baseline old/%[2]s", tt.seeds, scenarios)
			out, code := run(t, scenarios, strings.Replace(baselineLock, tt.old, tt.edit, 1), args)
			want, printed := ExitPass, `\bold\b`
			if tt.worse != "" {
				want, printed = ExitFail, `[ (]`+tt.worse+`\)? \d+ → \d+`
			}
			if code != want || !regexp.MustCompile(printed).MatchString(out) {
				t.Errorf("exit code %d, want %d and %s:\n%s", code, want, printed, out)
			}
		})
	}
}
