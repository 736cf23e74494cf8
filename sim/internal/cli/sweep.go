package cli

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
)

// pairsFile keeps the finished pairs of a sweep in its result folder.
const pairsFile = "pairs.jsonl"

// oldPairsFile keeps the pairs of the previous version.
const oldPairsFile = "pairs.old.jsonl"

// toSweep lists the locks whose run includes a sweep. By default, these are the locks that get their whole test.
func toSweep(f *flags, p runner.Plan) (locks []string, err error) {
	switch {
	case f.sweep > 1:
		return nil, usagef("pairs of faults take long; use %s %s -sweep 2", program(), verbExplore)
	case f.sweep > 0 && f.mode == modeLive:
		return nil, usagef("-sweep needs virtual time")
	case f.sweep > 0:
		return p.Locks(), nil
	case f.given("sweep"):
		return nil, nil
	}
	return p.Whole, nil
}

// sweepAlone is explore with -sweep.
func sweepAlone(e *env, search explore.Search) (int, error) {
	f := e.flags
	s := explore.Sweep{
		Strategy: search.Strategy, Workloads: splitList(f.workloads), First: search.Seed,
		Pairs: f.sweep > 1, For: search.For, Runs: search.Runs, Shard: search.Shard,
	}
	if f.given("seeds") {
		s.Seeds = f.seeds
	}
	if err := checkSweep(f, s); err != nil {
		return 0, err
	}
	if !s.Shard.Whole() {
		return runShard(e, verbExplore, s.Shard, func(file string, h shard.Header) (runs int, err error) {
			s.Log, s.Head, s.Options = file, h, e.runOptions()
			r, err := s.Run(e.interruptible())
			if err == nil && r.Sweeps[0].Pairs != nil {
				for _, n := range r.Sweeps[0].Pairs.Outcomes {
					runs += n
				}
			}
			return runs, usageIf(err, "-out: ", shard.ErrForeign)
		})
	}
	return runSweep(e, s)
}

// maxSweepSeeds bounds the results, which have each single fault of each seed.
const maxSweepSeeds = 100

func checkSweep(f *flags, s explore.Sweep) error {
	for _, name := range []string{"for", "runs", "shard"} {
		if f.given(name) && !s.Pairs {
			return usagef("-%s bounds pairs of faults; single faults take seconds, so leave it out or use -sweep 2", name)
		}
	}
	workloads := mapped(sweep.Workloads, func(w sweep.Workload) string { return w.Name })
	switch {
	case f.given("faults"):
		return usagef("-faults does not work with -sweep, which tries every fault")
	case s.Seeds > maxSweepSeeds:
		return usagef("a sweep takes at most %s; continue with -seed", text.Count(maxSweepSeeds, "seed"))
	case f.given("workloads") && len(s.Workloads) == 0:
		return usagef("-workloads names no workload; use some of %s", strings.Join(workloads, ", "))
	}
	return checkKnown("workload", workloads, s.Workloads...)
}

// runSweep sweeps one lock into a result folder, and reports as a run of scenarios does.
func runSweep(e *env, s explore.Sweep) (int, error) {
	e.warnIgnored("on a sweep, which never fails for a known risk", "avoidable")
	dir, err := openTestDir(e, "sweep-"+s.Strategy.Name, nil, append(report.Planned(nil), pairsFile, oldPairsFile)...)
	if err != nil {
		return 0, err
	}
	s.Options = e.runOptions()
	s.Options.Dir = dir
	if s.Pairs && len(s.Parts) == 0 {
		s.Log = filepath.Join(dir, pairsFile)
		if s.Head, err = shardHeader(e, verbExplore); err != nil {
			return 0, err
		}
		if err := setOldPairsAside(e, dir, s.Head); err != nil {
			return 0, err
		}
	}
	facts, err := s.Run(e.interruptible())
	if len(facts.Sweeps) == 0 {
		return 0, usageIf(err, "", shard.ErrForeign, shard.ErrUnfinished)
	}
	facts.Made, facts.Finished = e.made(verbExplore), true
	r := verdict.Decide(facts, nil)
	if err := writeAndShow(e, dir, r, err); err != nil {
		return 0, err
	}
	if p := r.Sweeps[0].Pairs; p != nil && p.Done < p.Firsts && s.Log != "" {
		fmt.Fprintf(e.out, "\nTo try more pairs, run the same command with -out %s\n", text.Quote(dir))
	}
	linkLatest(e, dir)
	return codeOf(r.Verdict), nil
}

// setOldPairsAside lets a sweep start anew in the folder of another version, whose seeds may give other runs.
func setOldPairsAside(e *env, dir string, own shard.Header) error {
	path := filepath.Join(dir, pairsFile)
	madeBy, err := shard.SetAside(path, filepath.Join(dir, oldPairsFile), own)
	if err != nil {
		return usagef("-out: cannot keep the pairs of %s: %w; remove the file or use another folder", text.OneLine(madeBy), err)
	}
	if madeBy != "" {
		fmt.Fprintf(e.err, "simrun: starting anew: %s was made by %s, and is kept as %s\n", path, text.OneLine(madeBy), oldPairsFile)
	}
	return nil
}
