//go:build ci

package measure

import (
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

func TestThresholdsCoverTheWholeUse(t *testing.T) {
	o := runner.Options{Pool: pool.New(pool.Options{Stateless: true})}
	defer o.Pool.Close()
	for name, l := range lateLocks {
		t.Run(name, func(t *testing.T) {
			traits, err := o.Pool.Traits(t.Context(), name)
			if err != nil {
				t.Fatal(err)
			}
			for want, length := range map[results.ThresholdStatus]time.Duration{results.ThresholdMet: l.met, results.ThresholdMissed: l.missed} {
				if length == 0 {
					continue
				}
				g := Guarantee{Options: o}
				g.Lock, _ = strategy.LookupInfo(name)
				g.Lock.Thresholds = lockinfo.Thresholds{Pause: length, Outage: length, Wait: length}
				if got := g.At(t.Context(), *traits, runner.Changes{}).Check(l.threshold); got.Status != want {
					t.Errorf("%s of %v: got %+v, want %s", l.threshold, length, got, want)
				}
			}
		})
	}
}

func TestKeepAlivesCostNoRuns(t *testing.T) {
	runs := func(name string) int {
		g, f := passed(t, name)
		g.Lock.Thresholds = seconds(5, 5, 0)
		measured, err := g.ForThresholds(t.Context(), verdict.Decide(f, nil), runner.Changes{})
		if err != nil {
			t.Fatal(err)
		}
		return measured.Runs
	}
	const most = 188
	if plain, pings := runs("plain"), runs("pings"); pings > plain || plain > most {
		t.Errorf("two thresholds take %d runs, and %d with pings; want at most %d for both", plain, pings, most)
	}
}

func TestGateIsUnknownIfLaterHoldsCannotBeWatched(t *testing.T) {
	p := pool.New(pool.Options{Stateless: true})
	defer p.Close()
	source := []byte("{name: gate, summary: A pause., work: 5s, faults: [{pause: {for: 1s, on: entered, after: any}}]}")
	sc, err := scenarios.Parse("gate.yaml", source)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]bool{"plain": false, "quits": true} {
		lock, _ := strategy.LookupInfo(name)
		search, gate := limit.New(t.Context(), p, lock), runner.Input{Scenario: sc, Source: source}.ForLimit()
		runs := search.PlayAll(gate, limit.Seeds(search.Moments(gate)))
		if got := slices.ContainsFunc(runs, func(r limit.Run) bool { return r.Doubt() != "" }); got != want {
			t.Errorf("%s: some moment is unknown: %t, want %t", name, got, want)
		}
	}
}
