package playground

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// searchRuns is the length of a search. Tests shorten it.
var searchRuns = 200

// findings has the simplest run for each property that was the worst violation of some run.
type findings struct {
	Runs    int                `json:"runs"`
	Planned int                `json:"planned"`
	Found   map[string]failure `json:"found"`
}

type failure struct {
	Harm   check.Harm `json:"harm"`
	Rank   int        `json:"rank"`
	Title  string     `json:"title"`
	Note   string     `json:"note"`
	Source string     `json:"source"`
	Seed   uint64     `json:"seed"`
}

// search lets package explore choose the runs, and reports after each. It ends before explore
// compares the lock with the reference locks, which takes minutes in a browser. The page instead
// looks for a fix of the failure that the visitor opens.
func search(h bubble.Host, lock strategy.Strategy, seed uint64, progress func(findings)) (findings, error) {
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
		got, _ := (&pool.Player{Host: h}).Play(job, pool.Order{Watch: true, Optional: t.Optional})
		if f.add(t, got); f.Runs == f.Planned {
			stop()
		}
		progress(f)
		return got.Trial(), nil
	}
	_, err := explore.Run(ctx, explore.Search{Strategy: lock, Seed: seed, Try: try})
	return f, err
}

func (f *findings) add(t pool.Trial, got *pool.Outcome) {
	f.Runs++
	if len(got.Breaches) == 0 {
		return
	}
	property := slices.MinFunc(slices.Collect(maps.Keys(got.Breaches)), check.Compare)
	if known, ok := f.Found[property]; ok && len(known.Source) <= len(t.Source) {
		return
	}
	faults := wording.Map(got.Behaviour.Fired, history.FaultName)
	slices.Sort(faults)
	harm := check.HarmOf(property)
	f.Found[property] = failure{
		Harm: harm, Rank: wording.Rank(harm), Title: meaning(property),
		Note: "Faults: " + cmp.Or(text.List(slices.Compact(faults)), "none"), Source: string(t.Source), Seed: t.Seed,
	}
}
