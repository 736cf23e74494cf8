package live

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// The longest stall within a run from 1 s to 2 s.
func TestLongestStall(t *testing.T) {
	begun := time.Unix(1000, 0)
	at := func(d time.Duration) time.Time { return begun.Add(d) }
	tests := []struct {
		name      string
		last, now time.Duration // two consecutive wake-ups
		want      time.Duration
	}{
		{"in time", 1500 * time.Millisecond, 1505 * time.Millisecond, 0},
		{"a little late", 1500 * time.Millisecond, 1550 * time.Millisecond, 0},
		{"late", 1500 * time.Millisecond, 1705 * time.Millisecond, 200 * time.Millisecond},
		{"late before the run", 500 * time.Millisecond, 900 * time.Millisecond, 0},
		{"late into the run", 900 * time.Millisecond, 1105 * time.Millisecond, 200 * time.Millisecond},
		{"late after the run", 2500 * time.Millisecond, 2900 * time.Millisecond, 0},
	}
	for _, tt := range tests {
		m := &monitor{}
		new(stallDetector).look(t.Context(), m, at(tt.last), at(tt.now))
		if got := m.longest(at(time.Second), at(2*time.Second), maxSchedulerDelay).length(); got != tt.want {
			t.Errorf("%s: %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestLateWakeUpsInARowAreOneStall(t *testing.T) {
	const ms = time.Millisecond
	for name, tt := range map[string]struct {
		gaps []time.Duration // between wake-ups
		want time.Duration
	}{
		"two in a row":               {[]time.Duration{5 * ms, 44 * ms, 36 * ms, 5 * ms}, 75 * ms},
		"a short one after a stall":  {[]time.Duration{65 * ms, 30 * ms}, 90 * ms},
		"one in time between them":   {[]time.Duration{44 * ms, 6 * ms, 44 * ms}, 0},
		"a machine that always lags": {[]time.Duration{20 * ms, 20 * ms, 20 * ms, 20 * ms}, 0},
	} {
		m, d, begun := &monitor{}, &stallDetector{}, time.Unix(1000, 0)
		last := begun
		for _, gap := range tt.gaps {
			d.look(t.Context(), m, last, last.Add(gap))
			last = last.Add(gap)
		}
		if got := m.longest(begun, last, maxSchedulerDelay).length(); got != tt.want {
			t.Errorf("%s: %v, want %v", name, got, tt.want)
		}
	}
}

func TestWhichLateAnswersAreStalls(t *testing.T) {
	const ms, interval = time.Millisecond, maxSchedulerDelay / pingsPerStall
	for name, tt := range map[string]struct {
		takes, excused time.Duration
		err            error
		want           time.Duration
	}{
		"in time":                       {takes: 30 * ms},
		"late":                          {takes: 40 * ms, want: 40*ms + interval},
		"paused by the scenario":        {takes: 400 * ms, excused: 399 * ms},
		"stalled after its pause":       {takes: 400 * ms, excused: 300 * ms, want: 100*ms + interval},
		"ended by the scenario":         {takes: 400 * ms, err: errors.New("EOF")},
		"still stalled as the run ends": {takes: time.Hour, want: time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			begun, answered := time.Now(), false
			w := &world{stalls: newMonitor(), tolerance: maxSchedulerDelay}
			w.pingRegularly("client A", func(ctx context.Context) (time.Duration, error) {
				if answered {
					return tt.excused, nil
				}
				answered = true
				select {
				case <-time.After(tt.takes):
					return tt.excused, tt.err
				case <-ctx.Done():
					return tt.excused, ctx.Err()
				}
			})
			time.Sleep(time.Second)
			w.stalls.close()
			if got := w.stalls.longest(begun, time.Now(), 0).length(); got != tt.want {
				t.Errorf("%s: a stall of %v, want %v", name, got, tt.want)
			}
		})
	}
}

// A real Redis expires its keys by the machine's clock, so a step of that spoils a run.
func TestStepOfTheMachinesClock(t *testing.T) {
	last := time.Unix(1000, 0)
	for _, step := range []time.Duration{0, time.Second, -time.Second} {
		if got := clockStep(last, last.Add(5*time.Millisecond+step), 5*time.Millisecond); got != step {
			t.Errorf("a clock set by %v: %v", step, got)
		}
	}
}

func TestIdleMachineDoesNotStall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()
		m := startMonitor(stallInterval, new(stallDetector).look)
		time.Sleep(time.Minute)
		m.close()
		if got := m.longest(begun, time.Now(), 0).length(); got != 0 {
			t.Errorf("a stall of %v", got)
		}
	})
}

// A run at the advised scale bears the stall that spoilt the run before.
func TestTheAdviceForAStallHelps(t *testing.T) {
	const lease = 30 * time.Second
	now := time.Now()
	if got := tolerance(lease, 1, false); got != maxSchedulerDelay {
		t.Errorf("a slow run on a quiet machine tolerates %v, which blunts its bounds", got)
	}
	for _, stall := range []time.Duration{50 * time.Millisecond, 200 * time.Millisecond, 750 * time.Millisecond} {
		m := &monitor{failures: []failure{{from: now.Add(-stall), to: now}}}
		spoils := func(scale float64) bool {
			return m.longest(now.Add(-time.Hour), now, tolerance(lease, scale, true)).length() > 0
		}
		advice, scale := stallAdvice(lease, stall), 0.0
		if _, err := fmt.Sscanf(advice, "run with -scale %g", &scale); err != nil || spoils(scale) || !spoils(DefaultScale) {
			t.Errorf("a stall of %v: %q does not help (%v)", stall, advice, err)
		}
	}
	if advice := stallAdvice(lease, time.Second); strings.Contains(advice, "-scale") {
		t.Errorf("a stall that no scale bears: %q", advice)
	}
	step := &monitor{failures: []failure{{from: now.Add(-stallInterval), to: now, err: errors.New("its clock was set")}}}
	if step.longest(now.Add(-time.Hour), now, time.Second).err == nil {
		t.Error("a step of the clock is tolerated")
	}
}
