package playground

import (
	"cmp"
	"context"
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// searchRuns is the length of a search. Tests shorten it.
var searchRuns = 200

// findings has the simplest run for each cause.
type findings struct {
	Runs    int                `json:"runs"`
	Planned int                `json:"planned"`
	Found   map[string]failure `json:"found"`
}

type failure struct {
	Cause
	Note   string `json:"note"`
	Source string `json:"source"`
	Seed   uint64 `json:"seed"`
}

// search lets package explore choose the runs, and reports after each. It ends before explore
// shrinks the failures, which takes minutes in a browser.
func search(h bubble.Host, lock strategy.Strategy, p profile, seed uint64, progress func(findings)) (findings, error) {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	f := findings{Planned: searchRuns, Found: map[string]failure{}}
	try := func(_ context.Context, t pool.Trial) (pool.TrialResult, error) {
		if t.Strategy != lock.Name || ctx.Err() != nil {
			return pool.TrialResult{Unknown: "not run"}, ctx.Err()
		}
		sc, err := parseScenario(t.Source)
		if err != nil {
			return pool.TrialResult{}, err
		}
		job := engine.Job{Scenario: sc, Strategy: lock, Seed: t.Seed}
		got, _ := (&pool.Player{Host: h}).Play(job, pool.Order{Watch: true, Optional: t.Optional, Traits: p.traits})
		if f.add(t, got, causesOf(judge(job, got).Strategies[0])); f.Runs == f.Planned {
			stop()
		}
		progress(f)
		return got.Trial(), nil
	}
	_, err := explore.Run(ctx, explore.Search{Strategy: lock.Info(), Seed: seed, Try: try})
	return f, err
}

func (f *findings) add(t pool.Trial, got *pool.Outcome, causes []Cause) {
	f.Runs++
	faults := wording.Map(got.Behaviour.Fired, history.FaultName)
	slices.Sort(faults)
	note := "faults: " + cmp.Or(text.List(slices.Compact(faults)), "none")
	for _, c := range causes {
		if known, ok := f.Found[c.Name]; !ok || len(t.Source) < len(known.Source) {
			f.Found[c.Name] = failure{c, note, string(t.Source), t.Seed}
		}
	}
}
