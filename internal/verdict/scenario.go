package verdict

import (
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// Named returns only the name and the origin of a scenario, with some judged cells.
func Named(sc *scenarios.Scenario, cells ...results.Strategy) results.Scenario {
	s := results.Scenario{Name: sc.Name, File: sc.File, Origin: results.FromFile, Strategies: cells}
	if sc.Origin != scenarios.FromFile { // simrun has given it its name
		s.Origin = results.Scenario{Name: sc.Name}.From()
	}
	return s
}

// Scenario judges the cells of one scenario.
func Scenario(sc *scenarios.Scenario, cells ...*Cell) results.Scenario {
	return scenarioOf(sc, cells, (*Cell).Judge)
}

func scenarioOf(sc *scenarios.Scenario, cells []*Cell, judge func(*Cell) results.Strategy) results.Scenario {
	s := results.Scenario{
		Name: sc.Name, Summary: sc.Summary, Story: sc.Story, Source: sc.Source, File: sc.File, Origin: Named(sc).Origin, Digest: Digest(sc),
		Clients: sc.Clients, Client: sc.Client.String(), LeaseMS: ms(int64(sc.Lease)), Strategies: []results.Strategy{},
		ShortestWorkMS: ms(int64(sc.Work.Min)), LongestWorkMS: ms(int64(sc.Work.Max)), RenewMS: ms(int64(sc.Renew)), Cap: sc.Cap,
		SeveralKeys: sc.Client.Keys > 1,
	}
	var locks []lockinfo.Lock
	for _, c := range cells {
		s.Strategies, locks = append(s.Strategies, judge(c)), append(locks, c.lock())
	}
	s.Verdict = worstCell(s)
	if sc.File != "" {
		s.FaultsMayMiss = s.Verdict == results.Pass && slices.ContainsFunc(cells, (*Cell).faultsMissedLock)
		s.FixedMoments = hasFixedMoments(sc)
		for _, name := range sc.Strategies() {
			if !slices.ContainsFunc(s.Strategies, func(r results.Strategy) bool { return lockinfo.Same(r.Name, name) || r.HeldTo == name }) {
				s.NotChosen = append(s.NotChosen, name)
			}
		}
	}
	usesRedis := slices.ContainsFunc(locks, func(l lockinfo.Lock) bool { return !l.OwnServer })
	for _, f := range sc.Faults {
		s.Faults = append(s.Faults, f.DescribeFor(history.ServerName(!usesRedis)))
		s.FaultActions = append(s.FaultActions, f.Action(history.ServerName(!usesRedis)))
	}
	return s
}

// worstCell returns the verdict of a scenario. Without a lock it is unknown.
func worstCell(sc results.Scenario) results.Verdict {
	if len(sc.Strategies) == 0 {
		return results.Unknown
	}
	worst := results.Pass
	for _, cell := range sc.Strategies {
		worst = worst.Worse(cell.Verdict)
	}
	return worst
}

func hasFixedMoments(sc *scenarios.Scenario) bool {
	return slices.ContainsFunc(sc.Faults, func(f chaos.Plan) bool { return isTimedByWork(f) && !CanHitAllWork(f, sc.Work) })
}

// isTimedByWork reports whether a fault is timed by the clock or by the start of a hold. A fault at another event is
// meant for that step.
func isTimedByWork(f chaos.Plan) bool {
	return f.At != nil || slices.Contains([]history.Kind{history.Locked, history.Acquired, history.Entered, history.Read}, history.Kind(f.On))
}

// CanHitAllWork reports whether a fault can come at each moment of the work, as with `on: entered, after: 0s..8s`
// and work of 8 s.
func CanHitAllWork(f chaos.Plan, work chaos.Range) bool {
	if f.At != nil {
		return f.At.Max-f.At.Min >= work.Max
	}
	return isTimedByWork(f) && (f.AnyMoment || f.After.Min == 0 && f.After.Max >= work.Max)
}
