package pool

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// The seeds whose runs never end.
const (
	lockSpins = 100 + iota
	judgeSpins
)

// stalls holds their runs. To a stack, code in a test file is the lock's.
var stalls = map[uint64]func(bubble.Host) engine.Outcome{
	lockSpins: func(h bubble.Host) engine.Outcome {
		return recording(h, func(r *engine.Recorder) {
			r.Emit(history.Event{Kind: history.Waiting, Client: "A"})
			spin()
		})
	},
	judgeSpins: func(h bubble.Host) engine.Outcome {
		return recording(h, func(r *engine.Recorder) {
			r.Listen = func(*history.Event) { spin() }
			r.Emit(history.Event{Kind: history.Waiting, Client: "A"})
		})
	},
}

func recording(h bubble.Host, run func(*engine.Recorder)) engine.Outcome {
	_ = h.Run(func() { run(engine.NewRecorder(engine.NewClock(1), history.Header{}, false)) }) // it never returns
	return engine.Outcome{}
}

func spin() {
	for never := new(atomic.Bool); !never.Load(); {
	}
}

func TestOnlyTheLocksOwnStallIsItsFault(t *testing.T) {
	p := New(Options{Stall: 200 * time.Millisecond, Stateless: true})
	defer p.Close()
	for seed, class := range map[uint64]string{lockSpins: verdict.Spin, judgeSpins: check.Internal} {
		var got *Outcome
		if err := p.Do(t.Context(), seeds(seed, 1), func(o *Outcome) bool { got = o; return true }); err != nil {
			t.Fatal(err)
		}
		if len(got.Findings) != 1 || got.Findings[0].Class != class || !strings.Contains(got.Findings[0].Stack, "pool.spin") {
			t.Errorf("seed %d: got %+v, want a finding %s with its stack", seed, got.Findings, class)
		}
		if got.Unknown == "" || got.Stalled() != (seed == lockSpins) {
			t.Errorf("seed %d: the run must be unknown, and only the lock's stall counts against it: %+v", seed, got.Run)
		}
	}
}

func TestAStallBetweenSimulationsIsInternal(t *testing.T) {
	if f := examine(); f.Class != check.Internal {
		t.Errorf("between simulations: %+v", f)
	}
	new(Player).simulating(func(bubble.Host, engine.Job) engine.Outcome {
		if f := examine(); f.Class != check.StuckTime {
			t.Errorf("in a simulation: %+v", f)
		}
		return engine.Outcome{}
	}, engine.Job{}, "")
}

// A process that gets little CPU time is slow, and not stalled.
func TestAStallNeedsCPUTimeOrAnIdleProcess(t *testing.T) {
	for _, tt := range []struct {
		name  string
		class string // that the stacks suggest
		code  check.FindingCode
		cpu   time.Duration // in each tick of a second
		want  int           // ticks until the stall; 0: none in 1000
	}{
		{"spinning", verdict.Spin, "", time.Second, 10},
		{"running at a load of 25", verdict.Spin, "", 40 * time.Millisecond, 250},
		{"starved", verdict.Spin, "", 0, 0},
		{"blocked", check.StuckTime, "", 0, 10},
		{"simrun is starved", check.Internal, check.OwnSpin, 0, 0},
		{"simrun is blocked", check.Internal, check.OwnWait, 0, 10},
		{"working, and seen in a system call", check.StuckTime, "", 40 * time.Millisecond, 250},
	} {
		var used time.Duration
		s := standstill{
			bound: 10 * time.Second, cpu: func() time.Duration { return used },
			examine: func() check.Finding { return check.Finding{Class: tt.class, Code: tt.code} },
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
