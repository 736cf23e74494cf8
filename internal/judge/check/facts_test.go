package check

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
)

func TestAPropertyWithoutItsFactsIsNotJudged(t *testing.T) {
	const now = history.FormatVersion
	for _, tt := range []struct {
		name   string
		header history.Header
		want   string
	}{
		{"virtual time", history.Header{Version: now}, ""},
		{"live mode", history.Header{Version: now, Mode: history.Live}, "storm broken-rule"},
		{"version 3", history.Header{Version: 3}, "storm broken-rule"},
		{"version 2", history.Header{Version: 2}, "false-refusal all-refused storm broken-rule"},
		{"version 1", history.Header{Version: 1}, "false-hold false-refusal all-refused storm broken-rule"},
		{"a silent release", history.Header{Version: now, SilentRelease: true}, "false-release"},
		{"a claim", history.Header{Version: now, Claim: true}, "false-release starved orphan"},
		{"a function names the holders", history.Header{Version: now, Told: true}, "zombie foreign-renewal ignored-loss"},
		{"a semaphore", history.Header{Version: now, Permits: 2}, "stale-write lost-update starved old-fence"},
		{
			"no key", history.Header{Version: now, BySections: true},
			"foreign-release no-lease late-notice false-release orphan zombie foreign-renewal ignored-loss false-hold all-refused",
		},
	} {
		if got := strings.Join(NotJudged(tt.header), " "); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}
