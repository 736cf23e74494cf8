package engine

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/lockinfo"
)

func TestTheAdviceOnALackNamesAProgramThatRunsTheLock(t *testing.T) {
	for name, want := range map[string]string{"TestLock": "sim.Main", "lock.py": "-worker", "lock.yaml": "program simrun", "worker": "program simrun"} {
		if got := adviceOnLack(lockinfo.Lock{Name: name, Spec: lockinfo.IsSpecPath(name)}); !strings.Contains(got, want) {
			t.Errorf("%s: %q lacks %q", name, got, want)
		}
	}
}
