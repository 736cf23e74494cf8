package runner

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// Input is a scenario with its source.
type Input struct {
	Scenario *scenarios.Scenario
	// Source is the YAML that children read, so the file may change during the run. It is nil
	// for a built-in scenario.
	Source []byte
	Flags  string // that repeat its [Changes] in a command; each begins with a space

	Repeats     string // see [results.Scenario] and [Plan.WithOwnNumbers]
	NotRepeated []string
}

func (in Input) definition() pool.Definition {
	d := pool.Definition{Name: in.Scenario.Name, File: in.Scenario.File}
	if in.Source != nil {
		d.Source, d.Origin = in.Source, in.Scenario.Origin
	}
	return d
}

// ForLimit returns the scenario as a search for limits needs it.
func (in Input) ForLimit() limit.Scenario {
	return limit.Scenario{Scenario: in.Scenario, Definition: in.definition()}
}

// Plan says what to run: each scenario under each of its strategies, with the
// seeds First to First+Count-1.
type Plan struct {
	Scenarios  []Input
	Strategies func(*scenarios.Scenario) []string // names the strategies of a scenario
	Own        []lockinfo.Lock                    // unregistered locks; pass their strategies to [pool.ChildIn]
	First      uint64                             // at least 1
	Count      int                                // at least 1
	Shard      shard.Shard                        // the share of the seeds that [RunShard] runs
	Repeat     float64                            // the percentage of virtual runs that run twice, to compare their histories
	Accept     []string                           // every lock accepts these defects too
	Whole      []string                           // the strategies whose whole test this is, so that they get a guarantee
	Sweep      []string                           // the strategies that the caller sweeps after the scenarios; shards store them for the merge
	MayVary    bool                               // do not fail a lock just because two runs of a seed differ
	Replay     bool                               // the seeds are too few to show that something never happens
	Control    bool                               // in virtual time, find out what also goes wrong without the faults

	KeepsWorstSeeds bool // the worst moments run despite Replay
	KeepRests       bool // repeat no run with true polls
	IsProof         bool // see [verdict.Cell]
	SweepByKind     bool // see [results.Sweep]
	OneSeedIfEnough bool // further seeds run only where chance decides, or the first lacks a required event

	// Moments, if set, returns the seeds of the moments to try, in place of all that the lock's history has.
	Moments func(_ *scenarios.Scenario, lock string) []uint64

	// Given has the numbers that flags have set. They also replace those of the locks in [Plan.WithOwnNumbers].
	Given Changes

	reason       engine.Reason  // why it repeats the seeds of another plan
	cellsLeftOut map[string]int // in a [Plan.Part]: before each scenario
}

// With returns the plan for one scenario alone.
func (p Plan) With(in Input) Plan {
	p.Scenarios, p.cellsLeftOut = []Input{in}, nil
	return p
}

// Part returns the plan with some of its scenarios. It repeats the same seeds as the whole plan does. The runs
// without faults depend on all parts, so they are left to [RepeatFaultFree].
func (p Plan) Part(has func(*scenarios.Scenario) bool) Plan {
	all, leftOutBefore, leftOut := p.Scenarios, p.cellsLeftOut, 0
	p.Scenarios, p.Control, p.cellsLeftOut = nil, false, map[string]int{}
	for _, in := range all {
		if has(in.Scenario) {
			p.Scenarios, p.cellsLeftOut[in.Scenario.Name] = append(p.Scenarios, in), leftOutBefore[in.Scenario.Name]+leftOut
		} else {
			leftOut += len(p.Strategies(in.Scenario))
		}
	}
	return p
}

// CompareOrder orders scenarios so that a test shows most broken locks at once.
func CompareOrder(a, b *scenarios.Scenario) int { return a.Library.Order - b.Library.Order }

// dependsOnChance reports whether a scenario may show something else with each seed. A built-in one times its faults
// to hit in each run. Without faults, its short sections are a race. A fault on all clients meets each waiter
// at a random point of its cycle.
func dependsOnChance(sc *scenarios.Scenario) bool {
	hitsAll := slices.ContainsFunc(sc.Faults, func(f chaos.Plan) bool { return f.Client == "all" })
	return sc.Origin == scenarios.FromFile || sc.HasAnyMoment() || hitsAll || len(sc.Faults) == 0 && sc.Work.Max <= time.Second
}

// isComparison reports whether several built-in locks run in a built-in scenario that a flag has changed.
// No expectation says what they do there.
func (p Plan) isComparison(in Input) bool {
	builtin := slices.DeleteFunc(slices.Clone(p.Strategies(in.Scenario)), func(name string) bool { return !lockinfo.IsBuiltin(name) })
	return in.Scenario.Origin != scenarios.FromFile && in.Flags != "" && len(builtin) > 1
}

// Locks lists the locks of the plan, each once.
func (p Plan) Locks() (names []string) {
	for _, own := range p.Own {
		names = append(names, own.Name)
	}
	for _, in := range p.Scenarios {
		for _, name := range p.Strategies(in.Scenario) {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// Runs returns the number of runs with which the plan begins.
func (p Plan) Runs() (n int) {
	for _, in := range p.Scenarios {
		seeds := p.Count
		if p.beginsWithOneSeed(in.Scenario) {
			seeds = 1
		}
		n += p.seeds(in.Scenario, seeds) * len(p.Strategies(in.Scenario))
	}
	return n
}

func (p Plan) beginsWithOneSeed(sc *scenarios.Scenario) bool {
	return p.OneSeedIfEnough && p.Shard.Whole() && !dependsOnChance(sc)
}

// Servers returns the largest number of Redis servers in any scenario.
func (p Plan) Servers() (most int) {
	for _, in := range p.Scenarios {
		most = max(most, in.Scenario.Servers)
	}
	return most
}

// Lock describes the named lock as the plan judges it. The first run reports an unknown name.
func (p Plan) Lock(name string, o Options) lockinfo.Lock {
	l, _ := strategy.LookupInfo(name)
	if i := slices.IndexFunc(p.Own, func(own lockinfo.Lock) bool { return own.Name == name }); i >= 0 {
		l = p.Own[i]
	}
	isAccepted := func(entry string) bool { return slices.Contains(l.Accept, entry) }
	l.Name, l.Accept = name, slices.Concat(l.Accept, slices.DeleteFunc(slices.Clone(p.Accept), isAccepted))
	l.MaxWork = cmp.Or(o.MaxWork, l.MaxWork)
	l.Thresholds = o.Thresholds.Or(l.Thresholds)
	return l
}

// share returns the seeds that each cell runs in this shard.
func (p Plan) share() (first uint64, count int) {
	from, end := p.Shard.Share(p.Count)
	return p.First + uint64(from), end - from
}

// Options say how to run. The zero value of each field selects its default.
type Options struct {
	pool.Options
	Pool    *pool.Pool // keeps its children between runs; default: a new pool for each run
	Dir     string     // the result folder; default: no histories are recorded
	Program string     // the program's name in replay commands; default "simrun"
	// Replay returns the command that runs a cell with -seed n or -seeds n. The default calls Program.
	Replay func(in Input, strategy, flag string, n uint64) string
	// Thresholds replace those of each lock, where they are set.
	Thresholds lockinfo.Thresholds
	// KeepRestsFlag makes such a command set [Plan].KeepRests; default "-keep-rests".
	KeepRestsFlag string
	// Earlier, if set, waits for the earlier scenarios of the same test. What they have confirmed needs no repeat.
	Earlier func() []results.Scenario
	// Progress is called at the start, after each run and at the end, never concurrently.
	Progress func(Progress)
	// Found, if set, gets each defect of each run that fails a lock, as soon as that is confirmed. It is called as Progress is.
	Found  func(results.Defect)
	Live   Live           // if set, it replaces the children, and runs up to Procs seeds at once
	Setup  *results.Setup // describes live runs
	Probed bool           // Live's runs probe the lock themselves
}

// Live runs locks in real time. [probe.ByName] implements it.
type Live interface {
	Run(ctx context.Context, sc *scenarios.Scenario, lock string, seed uint64) (engine.Outcome, error)
	Probe(ctx context.Context, lock string) *history.Traits
}

// ReplayOf returns the command that runs a cell with -seed n or -seeds n.
func (o Options) ReplayOf(in Input, strategy, flag string, n uint64) string {
	if o.Replay != nil {
		return o.Replay(in, strategy, flag, n)
	}
	scenario := text.Quote(cmp.Or(in.Scenario.File, in.Scenario.Name)) + in.Flags
	if o.MaxWork > 0 {
		scenario += " -max-work " + text.Quote(o.MaxWork.String())
	}
	return fmt.Sprintf("%s -scenario %s -strategy %s -%s %d", cmp.Or(o.Program, "simrun"), scenario, text.Quote(strategy), flag, n)
}

// replayOfRun returns the command that gives the history of one run again.
func (o Options) replayOfRun(in Input, strategy string, seed uint64, unconfirmed bool) string {
	command := o.ReplayOf(in, strategy, "seed", seed)
	if unconfirmed {
		command += " " + cmp.Or(o.KeepRestsFlag, "-keep-rests")
	}
	return command
}

// Histories lists the history file of each cell, as slash-separated paths in the result folder.
func (p Plan) Histories() (paths []string) {
	var names []string
	for _, in := range p.Scenarios {
		names = append(names, in.Scenario.Name)
	}
	for i, dir := range folders(names) {
		for _, sub := range folders(p.Strategies(p.Scenarios[i].Scenario)) {
			paths = append(paths, path.Join(dir, sub, "history.jsonl"))
		}
	}
	return paths
}

// maxFolder bounds a folder's name, in bytes. The name of a valid scenario fits.
const maxFolder = 100

var unsafeInName = regexp.MustCompile(`[^A-Za-z0-9_-]+`)

// folders returns a safe and distinct folder name for each name. Some file systems ignore case,
// so names that differ only in case get a number too.
func folders(names []string) []string {
	var out []string
	taken := make(map[string]bool)
	for _, name := range names {
		whole := cmp.Or(unsafeInName.ReplaceAllString(name, "-"), "-")
		dir := whole[:min(len(whole), maxFolder)]
		for n := 2; taken[strings.ToLower(dir)]; n++ {
			number := "-" + strconv.Itoa(n)
			dir = whole[:min(len(whole), maxFolder-len(number))] + number
		}
		taken[strings.ToLower(dir)] = true
		out = append(out, dir)
	}
	return out
}
