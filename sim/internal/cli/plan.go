package cli

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

// scenarioSets has the words that stand for several built-in scenarios.
var scenarioSets = map[string]func() []string{"all": scenarios.Names, core: scenarios.Core}

// By default, the core scenarios compare coreLocks.
const core, coreLocks = "core", "naive,watchdog,capped"

// readScenarios reads the scenarios of a list, which may name [scenarioSets].
func readScenarios(e *env, list string) (all []runner.Input, err error) {
	var names []string
	for _, name := range splitPaths(list) {
		if set := scenarioSets[name]; set != nil {
			names = append(names, set()...)
		} else {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return nil, usagef("-scenario names no scenario; %s list shows the built-in ones", program())
	}
	taken := map[string]bool{}
	for _, name := range names {
		in, err := readScenario(e, name)
		if err != nil {
			return nil, err
		}
		if taken[in.Scenario.Name] {
			return nil, usagef("-scenario gives two scenarios the name %q", in.Scenario.Name)
		}
		taken[in.Scenario.Name] = true
		all = append(all, in)
	}
	return all, nil
}

// maxCommas is how many commas one path in a list may contain.
const maxCommas = 8

// splitPaths is [splitList], but it keeps the commas in the path of an existing file.
func splitPaths(list string) (names []string) {
	for parts := strings.Split(list, ","); len(parts) > 0; {
		n := min(len(parts), maxCommas+1)
		for n > 1 && !isFile(strings.TrimSpace(strings.Join(parts[:n], ","))) {
			n--
		}
		if name := strings.TrimSpace(strings.Join(parts[:n], ",")); name != "" {
			names = append(names, name)
		}
		parts = parts[n:]
	}
	return names
}

// splitList splits a list at its commas.
func splitList(list string) []string {
	return slices.DeleteFunc(mapped(strings.Split(list, ","), strings.TrimSpace), func(w string) bool { return w == "" })
}

// readScenario reads one scenario and keeps the text of a file. The children get that text, because
// the file may change or be a pipe.
func readScenario(e *env, name string) (in runner.Input, err error) {
	if in.Scenario, in.Source, err = scenarios.ReadWithWork(name, e.flags.defaultWork()); err == nil {
		err = checkExpect(e.flags, in.Scenario)
	} else if advice := scenarioAdvice(name); advice != nil {
		return in, advice
	}
	if errors.Is(err, scenarios.ErrNoScenario) && text.Nearest(name, scenarios.Names()) == "" {
		// The error would list every built-in scenario.
		err = fmt.Errorf("%w: %.64q; %s list shows the built-in ones", scenarios.ErrNoScenario, name, program())
	}
	if err != nil {
		return in, usageError{err}
	}
	if e.flags.work.Max > 0 && lacksWork(name) {
		in.Flags = runner.WorkFlag(in.Scenario.Work) // for a replay
	}
	for _, w := range in.Warnings() {
		e.warnf("%v", w)
	}
	return in, nil
}

// defaultWork returns the work of a file that leaves it out. It is zero unless a flag gives it, or all chosen locks
// declare the same.
func (f *flags) defaultWork() chaos.Range {
	declared := wording.Map(splitPaths(f.strategy), func(name string) time.Duration {
		lock, _ := strategy.LookupInfo(name)
		return lock.MaxWork
	})
	work := f.maxWork
	if declared = slices.Compact(declared); work == 0 && len(declared) == 1 {
		work = declared[0]
	}
	return cmp.Or(f.work, chaos.Range{Min: work, Max: work})
}

// lacksWork reports whether a file that could be read leaves out its work. A pipe cannot be replayed anyway.
func lacksWork(file string) bool {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return false
	}
	_, err := scenarios.Load(file)
	return errors.Is(err, scenarios.ErrMissing)
}

// checkExpect checks the locks that a scenario's expect names. A user who chooses the locks may leave out a file or a preset.
func checkExpect(f *flags, sc *scenarios.Scenario) error {
	known := strategyNames()
	for _, name := range sc.Strategies() {
		isLoaded := slices.ContainsFunc(known, func(lock string) bool { return lockinfo.Same(name, lock) })
		canLoad := lockinfo.IsPath(name) && isFile(name) || lockspec.PresetText(name) != ""
		if isLoaded || !canLoad {
			continue
		}
		if choosesLocks := f.strategy != "" && !slices.Contains(splitPaths(f.strategy), strategy.Every); !choosesLocks {
			return fmt.Errorf("%s: expect names %s; to test it, add -strategy %s", sc.File, name, text.Quote(strategy.Every+","+name))
		}
		known = append(known, name)
	}
	return lockinfo.CheckExpect(sc, known)
}

func strategyNames() []string {
	return mapped(strategy.All(), func(s strategy.Strategy) string { return s.Name })
}

// checkAccepted rejects a strategy whose Like or Accept has an unknown name, and such a name in -accept.
func checkAccepted(accept []string) error {
	if err := lockinfo.CheckAccept(accept); err != nil {
		return usagef("-accept: %w", err)
	}
	for _, st := range strategy.All() {
		if err := lockinfo.CheckAccept(st.Accept); err != nil {
			return usagef("strategy %s: in Accept, %w", st.Name, err)
		}
		if _, known := strategy.Lookup(st.Like); st.Like != "" && !known {
			return usagef("strategy %s is Like %q, which is unknown; %s", st.Name, st.Like, text.Suggest(st.Like, strategyNames()))
		}
	}
	return nil
}

// chooseStrategies returns a function that lists the strategies to run in a scenario.
// In the list, "all" means the strategies that the scenario names, and the user's own.
// An empty list means the same, without the strategies that run only on request. A scenario file requests those
// that it names.
func chooseStrategies(list string) (func(*scenarios.Scenario) []string, error) {
	var named []string
	all := false
	for _, name := range splitPaths(list) {
		if name == strategy.Every {
			all = true
		} else if !slices.ContainsFunc(named, func(other string) bool { return lockinfo.Same(name, other) }) {
			named = append(named, name)
		}
	}
	if err := checkKnown("strategy", append(strategyNames(), presetNames()...), named...); err != nil {
		return nil, err
	}
	if len(named) > 0 && !all {
		return func(*scenarios.Scenario) []string { return named }, nil
	}
	if list != "" && !all {
		return nil, usagef("-strategy names no strategy; use some of %s", strings.Join(strategyNames(), ", "))
	}
	known := make(map[string]bool)
	for _, s := range scenarios.Builtin() {
		for name := range s.Expect {
			known[name] = true
		}
	}
	return func(s *scenarios.Scenario) []string {
		var out []string
		for _, st := range strategy.All() {
			_, expected := s.Expect[st.Name]
			onRequest := st.OnRequest || st.Quorum && st.Info().OnItsServers(s).Servers == 1 // a majority of one
			runs := (all || !onRequest) && (expected || len(s.Expect) == 0 || !known[st.Name])
			if requested := slices.Contains(named, st.Name) || expected && s.File != ""; runs || requested {
				out = append(out, st.Name)
			}
		}
		return out
	}, nil
}

// runOptions reads from the flags how to run.
func (e *env) runOptions() runner.Options {
	o := base
	o.Procs, o.Program, o.Progress = e.flags.procs, program(), newProgress(e)
	o.MaxWork, o.Thresholds = e.flags.maxWork, e.flags.thresholds
	o.Warn = e.warnings.Collect(func(warning string) { e.warnf("%s", warning) })
	if e.onTerminal() && !e.flags.quiet {
		width := cmp.Or(reports.TerminalFor(e.err).Width, columns)
		o.Found = runner.Announcer(func(line string) { fmt.Fprintf(e.err, "\r%-*s\n", width-1, line) }) // over the status line
	}
	return o
}

// newPlan reads from the flags what to run.
func newPlan(e *env) (p runner.Plan, err error) {
	f := e.flags
	p = runner.Plan{First: 1, Count: f.seeds, Control: true, Repeat: f.repeat, MayVary: !f.given("check-determinism") || f.repeat == 0}
	if i := slices.IndexFunc(splitPaths(f.strategy), isAdapter); i >= 0 && f.mode != modeSim {
		return p, usagef("%s runs only in virtual time; to run that lock live, write a worker", splitPaths(f.strategy)[i])
	}
	p.KeepRests, p.SweepByKind = f.keepRests, !f.given("sweep")
	if f.given("seed") {
		p.First, p.Count, p.Replay, e.isReplay = f.seed, 1, true, true
	}
	if f.scenario == "" {
		return p, usagef("-scenario is missing; name one, such as expiry; %s list shows the built-in ones", program())
	}
	if f.scenario == core {
		f.strategy = cmp.Or(f.strategy, coreLocks)
	}
	p.Strategies, err = chooseStrategies(f.strategy)
	p.Accept = splitList(f.accept)
	if err = cmp.Or(checkAccepted(p.Accept), err); err == nil {
		p.Scenarios, err = readScenarios(e, f.scenario)
	}
	if err == nil {
		locks := p.Locks()
		if f.given("thresholds") && !slices.ContainsFunc(locks, wording.IsOwn) {
			return p, usagef("-thresholds needs your own lock, because reference locks get no guarantee; to test one at a fault's length, use a scenario with expect")
		}
		fixLocks(&p)
		inRun := mapped(p.Scenarios, func(in runner.Input) string { return in.Scenario.Name })
		leaveOutUnsuited(f, &p)
		chooseSeeds(f, &p)
		p.Given, err = prepareLocks(e, locks, p.Scenarios, inRun)
	}
	runs := 0
	for _, in := range p.Scenarios {
		names := p.Strategies(in.Scenario)
		if len(names) == 0 {
			return p, usagef("scenario %s names only strategies that do not run by default; add -strategy %s", in.Scenario.Name, strategy.Every)
		}
		for _, name := range names {
			if s, _ := strategy.Lookup(name); s.Serve != nil && f.mode != modeSim {
				return p, usagef("%s has its own server, which runs only in virtual time; use -mode sim", name)
			}
		}
		runs += len(names) * p.Count
	}
	if err == nil {
		p.Whole = testedWhole(f, p)
		p.Sweep, err = toSweep(f, p)
	}
	if !p.MayVary { // the user asked for the check, so repeat at least one run
		p.Repeat = max(f.repeat, 100/float64(max(runs, 1)))
	}
	return p, err
}

// fixLocks keeps the present locks of each scenario, so that a flag which changes the scenario adds none.
func fixLocks(p *runner.Plan) {
	chosen := map[string][]string{}
	for _, in := range p.Scenarios {
		chosen[in.Scenario.Name] = p.Strategies(in.Scenario)
	}
	choose := p.Strategies
	p.Strategies = func(sc *scenarios.Scenario) []string {
		if locks, isPlanned := chosen[sc.Name]; isPlanned {
			return locks
		}
		return choose(sc) // shrink gives its result another name
	}
}

// base holds the options that no flag sets.
var base runner.Options

// Hurry shortens the limits for a stalled run and for a silent worker. Tests of locks that
// never end use it.
func Hurry(stall, silence time.Duration) {
	base.Stall, base.Silence, patience = stall, 3*stall, silence
}

// chooseShard returns this process's share of the run. It comes from -shard, or else from a Kubernetes
// Indexed Job. The default is the whole run.
func chooseShard(e *env) (s shard.Shard, err error) {
	f := e.flags
	if s = f.shard; s.Whole() {
		if s, err = shard.FromEnvironment(os.Getenv); err != nil {
			return s, usageError{err}
		}
		if os.Getenv(shard.IndexVariable) != "" && s.Whole() {
			fmt.Fprintf(e.err, "simrun: running every seed: %s is set, but not %s\n", shard.IndexVariable, shard.CountVariable)
		}
	}
	switch {
	case s.Whole():
		return s, nil
	case f.mode != modeSim:
		return s, usagef("only runs in virtual time can be divided; with -mode %s leave out -shard, and unset %s", f.mode, shard.CountVariable)
	case f.out == "":
		return s, usagef("shard %s needs -out, the folder in which it saves its progress", s)
	case f.given("baseline"):
		return s, usagef("-baseline does not work with a shard; give it to %s merge", program())
	}
	return s, nil
}

// perMachine lists the flags in which the shards of one run may differ.
var perMachine = []string{"shard", "out", "procs", "q", "v", "no-png"}

// shardHeader identifies this program and its arguments.
func shardHeader(e *env, verb string) (shard.Header, error) {
	h, err := shard.ThisProgram()
	h.Verb, h.Began = verb, e.made(verb).Date
	h.Flags = maps.Clone(e.flags.values)
	maps.DeleteFunc(h.Flags, func(name, _ string) bool { return slices.Contains(perMachine, name) })
	h.Locks = e.locks.checksums()
	return h, err
}

// runShard lets run fill the file of a shard, and says what to do next. A shard judges nothing, so
// it passes once it is complete.
func runShard(e *env, verb string, s shard.Shard, run func(file string, h shard.Header) (runs int, err error)) (int, error) {
	e.warnIgnored("on a shard; give it to "+program()+" "+verbMerge, "v", "no-png", "avoidable")
	dir := e.flags.out
	folder, err := store.ClaimShard(dir, s.File())
	if err != nil {
		return 0, usagef("-out: %w", err)
	}
	defer folder.Close()
	if err := checkWritable(dir, "in the folder"); err != nil {
		return 0, err
	}
	h, err := shardHeader(e, verb)
	if err != nil {
		return 0, err
	}
	file := filepath.Join(dir, s.File())
	runs, err := run(file, h)
	if err != nil {
		return 0, err
	}
	if e.interrupted() {
		fmt.Fprintf(e.out, "shard %s: interrupted after %s; run the same command to continue\nfile  %s\n", s, text.Count(runs, "run"), file)
		return ExitUnknown, nil
	}
	fmt.Fprintf(e.out, "shard %s: %s\nfile  %s\nwhen all shards are done: %s merge -out report %s\n", s, text.Count(runs, "run"), file, program(), text.Quote(filepath.Dir(file)))
	return ExitPass, nil
}
