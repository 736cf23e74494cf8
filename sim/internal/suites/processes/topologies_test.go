//go:build ci && !wasip1

package processes

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
)

func TestClientsOfSentinelAndCluster(t *testing.T) {
	testneeds.OnlyAtNight(t)
	clients := []struct {
		lock  string
		stays time.Duration // on the old primary; with a real Sentinel, until its announcement
	}{{"sentinel-with-dialer", time.Second}, {"cluster-with-dialer", 0}, {"sentinel", time.Second}, {"cluster", 0}}
	for _, c := range testneeds.Size(clients[:1], clients) {
		t.Run(c.lock, func(t *testing.T) {
			recorded := soundHistory(t, c.lock)
			if !bytes.Equal(recorded, soundHistory(t, c.lock)) {
				t.Error("the seed has two histories")
			}
			const promotion = 2 * time.Second
			var stayed time.Duration
			for line := range bytes.Lines(recorded) {
				if e := (history.Event{}); json.Unmarshal(line, &e) == nil && e.Kind == history.AtOldPrimary {
					stayed = time.Duration(e.At) - promotion
				}
			}
			if stayed.Round(time.Second) != c.stays {
				t.Errorf("the client stays on the old primary for %v, want %v", stayed, c.stays)
			}
			d := run(t, c.lock+"+plain-delete", "testdata/paused.yaml", oneSeed).want(t, "unchecked-release")
			if strings.HasPrefix(c.lock, "sentinel") && !strings.Contains(d.Proof.Replay, inProcesses) {
				t.Errorf("the lock has stayed in the bubble: %s", d.Proof.Replay)
			}
		})
	}
}

// Each thread has a client, which subscribes to Sentinel at its first command.
func TestASubscriptionToSentinelIsNoLeak(t *testing.T) {
	testneeds.OnlyAtNight(t)
	if o := run(t, "sentinel", "sweep-threads", oneSeed, inProcesses); !o.passed {
		t.Errorf("the sound lock does not pass:\n%s", o.printed)
	}
}

// By default, go-redis reloads the slots once a minute. The lock "cluster" has the fix.
func TestAClusterClientThatMissesAFailover(t *testing.T) {
	testneeds.OnlyAtNight(t)
	run(t, "cluster-with-dialer", "failover", oneSeed).want(t, "missed-failover")
	if o := run(t, "cluster", "failover", oneSeed, inProcesses); !o.passed {
		t.Errorf("the fix does not pass:\n%s", o.printed)
	}
}

// soundHistory returns the history of a planned failover, which the lock must pass.
func soundHistory(t *testing.T, lock string) []byte {
	t.Helper()
	o := run(t, lock, "testdata/handover.yaml", "-simrun.seed=1")
	recorded, err := os.ReadFile(filepath.Join(o.dir, o.cell(t).History))
	if err != nil || !o.passed {
		t.Fatalf("want a pass with a history (%v):\n%s", err, o.printed)
	}
	return recorded
}
