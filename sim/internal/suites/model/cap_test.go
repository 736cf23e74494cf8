//go:build ci

package model

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

func missesCap(s results.Strategy) bool {
	return slices.ContainsFunc(s.Findings, func(f results.Finding) bool { return f.Class == check.MissedCap })
}

// A cap that is one renewal off, or far away, fails at any numbers, although they drop the scenario's expectations.
func TestAWrongCapFails(t *testing.T) {
	sound, _ := strategy.Lookup("capped")
	for _, seed := range testneeds.Seeds(3, 60) {
		c := drawChanges(seed)
		c.Cap++
		c.Work.Min = c.Renew * 11
		c.Work.Max = c.Work.Min
		in := changed(t, builtIn(t, "overrun"), c)
		for _, off := range []int{-1, 0, 1, 1000} {
			wrong := sound
			wrong.New = func(e strategy.Env) (lock.Locker, error) {
				e.Cap += off
				return strategy.ConstructorOf(sound)(e)
			}
			got := judgeLock(t, in, wrong, seed)
			if want := off != 0; missesCap(got) != want || want && got.Verdict != results.Fail {
				t.Errorf("overrun%s -seed %d, with %+d renewals: %s, with the findings %+v", in.Flags, seed, off, got.Verdict, got.Findings)
			}
		}
	}
}

func TestTheRightCapPassesWithAnyClient(t *testing.T) {
	clients := []string{"{}", "{extend: 2s}", "{extend: 15s}", "{depth: 3}", "{threads: 2}", "{before-write: ask}", "{close: inside}", "{shutdown: inside}", "{keys: 2}"}
	for _, seed := range testneeds.Seeds(2*len(clients), 50*len(clients)) {
		rng := rand.New(rand.NewPCG(seed, 2))
		lease := between(rng, 0.2, 40)
		renew := between(rng, lease/10, lease*0.9)
		latency := duration(between(rng, lease/100, lease/3))
		text := fmt.Sprintf("name: drawn\nsummary: Drawn.\nclients: 2\nsections: 2\nlease: %v\nrenew: %v\ncap: %d\nwork: %v..%v\nnetwork: %v..%v\nclient: %s\n",
			duration(lease), duration(renew), 1+rng.IntN(4), duration(renew), duration(8*renew), latency/10, latency, clients[int(seed)%len(clients)])
		sc, err := scenarios.Parse("drawn.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if got := judge(t, runner.Input{Scenario: sc}, "capped", seed); missesCap(got) {
			t.Errorf("seed %d of\n%s%+v", seed, text, got.Findings)
		}
	}
}
