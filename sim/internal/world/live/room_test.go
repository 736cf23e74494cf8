package live

import (
	"testing"

	"github.com/lockchaos/simrun/scenarios"
)

func TestRoomFor(t *testing.T) {
	for _, tt := range []struct {
		scenario string
		scale    float64
		want     int64
	}{
		{"expiry", 30, 3},                    // three clients that work for seconds
		{"flash-sale", 30, capacity / 2},     // eight that hardly rest
		{"flash-sale", 1, 8},                 // and do, at the speed of the scenario
		{"thundering-herd", 30, capacity},    // a crowd
		{"thundering-herd", 0.001, capacity}, // at any speed
	} {
		s, err := scenarios.Load(tt.scenario)
		if err != nil {
			t.Fatal(err)
		}
		if got := roomFor(s, tt.scale); got != tt.want {
			t.Errorf("%s at %g times its speed takes %d of %d, want %d", tt.scenario, tt.scale, got, capacity, tt.want)
		}
	}
}
