package runner

import (
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
)

// AtAnyMoment lets the faults of a built-in scenario come at any moment of the work, if the scenario asks for that
// at other numbers. Its scripted moments suit only its own numbers.
func (in Input) AtAnyMoment() (Input, error) {
	old := in.Scenario
	if old.Origin != scenarios.FromLibrary || !old.Library.AnyMoment || old.HasAnyMoment() {
		return in, nil
	}
	var all []Setting
	for _, f := range old.Faults {
		if f.On == string(history.Entered) {
			all = append(all, Setting{Name: f.ID + ".after", Value: "any"})
		}
	}
	return vary(in, all...)
}

// IsMoment reports whether a parameter says when a fault comes.
func IsMoment(parameter string) bool {
	return strings.HasSuffix(parameter, ".after") || strings.HasSuffix(parameter, ".at")
}

// worstSeeds returns how many seeds a scenario runs beyond the planned ones, from [history.FirstWorstSeed] on.
// A replay has only its own seed.
func (p Plan) worstSeeds(sc *scenarios.Scenario) int {
	if p.Replay && !p.KeepsWorstSeeds || !sc.HasAnyMoment() {
		return 0
	}
	return len(history.WorstMoments)
}

// seeds returns how many seeds a scenario runs in this shard, if each cell plans count of them.
func (p Plan) seeds(sc *scenarios.Scenario, count int) int {
	if from, end := p.Shard.Share(p.Count); from > 0 || end == 0 { // the shard with the first seed has the worst moments
		return count
	}
	return count + p.worstSeeds(sc)
}
