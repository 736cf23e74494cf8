package proc

import (
	"testing"
	"time"
)

func TestStopwatchLeavesOutTheWaitForACore(t *testing.T) {
	for _, tt := range []struct {
		name      string
		runnable  bool
		cpu, want time.Duration // in each tick of a second; after ten ticks
	}{
		{"asleep", false, 0, 10 * time.Second},
		{"spinning on two cores", true, 2 * time.Second, 10 * time.Second},
		{"on a busy machine", true, 40 * time.Millisecond, 400 * time.Millisecond},
		{"starved", true, 0, 0},
	} {
		used := time.Hour
		s := Stopwatch{usage: func() (time.Duration, bool) { used += tt.cpu; return used, tt.runnable }}
		got := s.Tick(time.Second)
		for range 10 {
			got = s.Tick(time.Second)
		}
		if got != tt.want {
			t.Errorf("%s: %v, want %v", tt.name, got, tt.want)
		}
	}
}
