package measure

import (
	"os"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

// specEnv passes a test's lock spec to its children.
const specEnv, specName = "MARGIN_TEST_SPEC", "lock.yaml"

func registerSpec() error {
	s, err := lockspec.Parse(specName, []byte(os.Getenv(specEnv)))
	if err == nil {
		strategy.RegisterSpec(s)
	}
	return err
}

func TestOnlyLocksThatTheReferencesCouldReplaceAreCompared(t *testing.T) {
	tests := []struct {
		name    string
		lock    lockinfo.Lock
		endless bool
		leaseMS float64
		want    bool
	}{
		{"mutex", lockinfo.Lock{}, false, 30_000, true},
		{"claim", lockinfo.Lock{Claim: true}, false, 30_000, false},
		{"leader", lockinfo.Lock{UntilExit: true}, false, 30_000, false},
		{"semaphore", lockinfo.Lock{Permits: 3}, false, 30_000, false},
		{"quorum", lockinfo.Lock{Quorum: true}, false, 30_000, false},
		{"own server", lockinfo.Lock{OwnServer: true}, false, 30_000, false},
		{"reference lock", lockinfo.Lock{Name: "watchdog"}, false, 30_000, false},
		{"no TTL", lockinfo.Lock{}, true, 30_000, false},
		{"unknown TTL", lockinfo.Lock{}, false, 0, false},
		{"a TTL of two leases", lockinfo.Lock{}, false, 60_000, false},
	}
	for _, tt := range tests {
		traits := &history.Traits{Keyed: true, Endless: tt.endless, Declared: 30e9}
		if got := isComparable(tt.lock, traits, results.LockGuarantee{LeaseMS: tt.leaseMS}); got != tt.want {
			t.Errorf("%s: compared is %t", tt.name, got)
		}
	}
}
