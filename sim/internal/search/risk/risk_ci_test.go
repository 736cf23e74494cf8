//go:build ci

package risk

import (
	"math"
	"testing"
	"time"
)

func TestArithmeticLiesInTheInterval(t *testing.T) {
	for _, tt := range []struct {
		lock, lease, pause string
		work               time.Duration
		want               float64
	}{
		// The key has 20 s to 30 s left when the pause begins.
		{"guarded", "30s/10s", "19s", 20 * time.Second, 0},
		{"guarded", "30s/10s", "22s", 20 * time.Second, 200},
		{"watchdog", "redisson", "25s", 20 * time.Second, 500},
		{"guarded", "30s/10s", "31s", 20 * time.Second, 1000},
		// Without renewals, work and pause together must exceed 8 s.
		{"token", "8s", "1s..11s", 2 * time.Second, 500},
	} {
		c := estimate(t.Context(), t, tt.lock, tt.lease, tt.pause, tt.work)
		t.Logf("%+v: %v", tt, c)
		if _, low, high := c.PerYear(); c.Unknown != "" || tt.want < math.Floor(low) || tt.want > math.Ceil(high) {
			t.Errorf("%+v: got %v %s", tt, c, c.Unknown)
		}
	}
}
