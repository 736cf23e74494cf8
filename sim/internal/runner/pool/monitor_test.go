package pool

import (
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/verdict"
)

// A process that gets little CPU time is slow, and not stalled.
func TestAStallNeedsCPUTimeOrAnIdleProcess(t *testing.T) {
	for _, tt := range []struct {
		name  string
		class string        // that the stacks suggest
		cpu   time.Duration // in each tick of a second
		want  int           // ticks until the stall; 0: none in 1000
	}{
		{"spinning", verdict.Spin, time.Second, 10},
		{"running at a load of 25", verdict.Spin, 40 * time.Millisecond, 250},
		{"starved", verdict.Spin, 0, 0},
		{"blocked", check.StuckTime, 0, 10},
		{"working, and seen in a system call", check.StuckTime, 40 * time.Millisecond, 250},
	} {
		var used time.Duration
		s := standstill{
			bound: 10 * time.Second, cpu: func() time.Duration { return used },
			examine: func() check.Finding { return check.Finding{Class: tt.class} },
		}
		got := 0
		for tick := 1; tick <= 1000 && got == 0; tick++ {
			used += tt.cpu
			if _, stalled := s.tick(); stalled {
				got = tick
			}
		}
		if got != tt.want {
			t.Errorf("%s: a stall after %d ticks, want %d", tt.name, got, tt.want)
		}
	}
}
