package gotest

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/sim/internal/strategy"
)

func TestATimeWithoutItsUnitIsRefused(t *testing.T) {
	for want, s := range map[string]strategy.Strategy{
		"60 * time.Second": {MaxWork: 60}, "30000 * time.Millisecond": {Lease: 30_000}, "15 * time.Second": {MaxHold: 15},
		"10 * time.Second": {Thresholds: strategy.Thresholds{Pause: 10}}, "1 ms to 24 h": {Thresholds: strategy.Thresholds{Wait: -1}},
	} {
		s.New = open
		if _, err := prepare(s, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want the advice %s", err, want)
		}
	}
}
