//go:build ci

package model

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

var (
	locks  = []string{"naive", "token", "watchdog", "capped", "guarded"}
	faults = []string{"pause", "partition", "clock-jump", "hang", "crash"}
)

func TestLocksAgreeWithArithmetic(t *testing.T) {
	seeds, leftOut := testneeds.Seeds(350, 5000), 0
	for _, seed := range seeds {
		rng := rand.New(rand.NewPCG(seed, 0))
		s := draw(seed, rng)
		want, isClear := predict(s)
		for ; !isClear; want, isClear = predict(s) {
			s = draw(seed, rng)
			leftOut++
		}
		lock, _ := strategy.Lookup(s.lock)
		got := observe(t, s, lock, seed)
		lockOutFits := want.lockOut.from <= got.lockOut.from && got.lockOut.to <= want.lockOut.to
		if got.twoHolders != want.twoHolders || got.finished != want.finished || !lockOutFits {
			t.Errorf("seed %d, %+v: got %+v, want %+v", seed, s, got, want)
		}
	}
	t.Logf("%d draws ran, and %d more were at a boundary", len(seeds), leftOut)
	if leftOut > len(seeds)/5 {
		t.Error("the margins leave out too much")
	}
}

// The preset polls and never deletes its key early, so only its cap follows the model.
func TestCapOfALockSpecIsPunctual(t *testing.T) {
	lock, err := lockspec.Parse("capped.yaml", []byte(lockspec.PresetText("capped")))
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range []setup{
		{fault: "partition", at: 14, length: 40, work: 23},
		{fault: "pause", at: 5, length: 5, work: 15},
		{fault: "pause", at: 5, length: 5, work: 12},
	} {
		s.lock, s.lease, s.renew, s.renewals = "capped", 9, 3, 5
		want, _ := predict(s)
		if got := observe(t, s, lock, 1); got.twoHolders != want.twoHolders || got.finished != want.finished {
			t.Errorf("%+v: got %+v, want %+v", s, got, want)
		}
	}
}

// between draws whole milliseconds. Each order of magnitude is as likely as another.
func between(rng *rand.Rand, least, most float64) float64 {
	return math.Round(1000*least*math.Pow(most/least, rng.Float64())) / 1000
}

func duration(seconds float64) time.Duration {
	return time.Duration(math.Round(seconds*1000)) * time.Millisecond
}

// draw gives consecutive seeds each pair of a lock and a fault in turn.
func draw(seed uint64, rng *rand.Rand) setup {
	s := setup{lock: locks[int(seed)%len(locks)], fault: faults[int(seed)/len(locks)%len(faults)], renewals: 1 + rng.IntN(8)}
	s.lease = between(rng, 3, 120)
	s.renew = between(rng, s.lease/10, s.lease/2)
	s.work = between(rng, s.lease/3, s.lease*5)
	s.at = duration(travel + rng.Float64()*(min(s.work, s.capTime())-2*travel)).Seconds()
	s.length = between(rng, s.lease/5, s.lease*4)
	if s.fault == "clock-jump" && rng.IntN(4) == 0 {
		s.length = -s.length
	}
	return s
}

const scenarioFormat = `name: drawn
summary: One fault hits the first of two holders.
clients: 2
sections: 1
think: 0s
wait: 1h
rollback: 5ms
lease: %v
renew: %v
cap: %d
work: %v
faults:
  - %s: {on: entered, after: %v%s}
`

func (s setup) scenario(t *testing.T) *scenarios.Scenario {
	t.Helper()
	length := ", for: " + duration(s.length).String()
	switch s.fault {
	case "crash":
		length = ""
	case "clock-jump":
		length = ", by: " + duration(s.length).String()
	}
	source := fmt.Appendf(nil, scenarioFormat, duration(s.lease), duration(s.renew), s.renewals, duration(s.work), s.fault, duration(s.at), length)
	sc, err := scenarios.Parse("drawn.yaml", source)
	if err != nil {
		t.Fatal(err)
	}
	return sc
}

// observe runs a setup, and returns what simrun reports.
func observe(t *testing.T, s setup, lock strategy.Strategy, seed uint64) prediction {
	t.Helper()
	r := virtual.Run(bubble.In(t), engine.Job{Scenario: s.scenario(t), Strategy: lock, Seed: seed}).Report
	return prediction{
		twoHolders: slices.ContainsFunc(r.Violations, func(v check.Violation) bool { return v.Property == results.Overlap }),
		finished:   r.Finished,
		lockOut:    exactly(time.Duration(r.LockOut).Seconds()),
	}
}
