package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// defaultSearch is how long a search takes without -for and -runs.
const defaultSearch = time.Minute

// exploreFaults searches for scenarios in which a lock fails.
func exploreFaults(e *env) (int, error) {
	s, err := newSearch(e)
	if err != nil {
		return 0, err
	}
	e.warnIgnoredByLocks([]string{s.Strategy.Name}, nil)
	if e.flags.sweep > 0 {
		return sweepAlone(e, s)
	}
	if s.Shard.Whole() {
		return runSearch(e, s, explore.Run)
	}
	return runShard(e, verbExplore, s.Shard, func(file string, h shard.Header) (int, error) {
		s.Dir, s.Pool, s.Progress = filepath.Dir(file), e.runOptions().Options, showSearch(e)
		done, err := explore.RunShard(e.interruptible(), s, file, h)
		return done.Runs, usageIf(err, "-out: ", shard.ErrForeign, explore.ErrCorpus, explore.ErrNewer)
	})
}

// runSearch calls run with a result folder, prints the findings and returns the exit code.
func runSearch(e *env, s explore.Search, run func(context.Context, explore.Search) (explore.Result, error)) (int, error) {
	e.warnIgnored("on a random search, which draws no pictures", "no-png")
	ctx := e.interruptible()
	if err := explore.CheckVersion(e.flags.out); err != nil {
		return 0, usagef("-out: %w", err)
	}
	dir, err := openDir(e, verbExplore+"-"+s.Strategy.Name, explore.FoundFile)
	if err != nil {
		return 0, err
	}
	if err := e.folder.Clear(explore.FoundFile); err != nil {
		return 0, err
	}
	s.Dir, s.Pool, s.Progress = dir, e.runOptions().Options, showSearch(e)
	r, err := run(ctx, s)
	if err != nil {
		return 0, usageIf(err, "-out: ", explore.ErrCorpus, explore.ErrNewer)
	}
	v, why := r.Verdict()
	switch {
	case v != results.Fail && len(r.Found) > 0 && e.flags.given("avoidable") && !e.flags.avoidable:
		v, why = results.Fail, "violations found, none known to be avoidable; -avoidable=false fails for them"
	case v == results.Pass && r.Interrupted:
		v, why = results.Unknown, "the search was interrupted"
	}
	shown := r.Failing()
	if len(shown) == 0 && v == results.Fail {
		shown = r.Found[:min(len(r.Found), shownRisks)]
	}
	proofs, err := s.Prove(ctx, shown, func(f explore.Found) string { return replayFound(filepath.Join(dir, f.Scenario), r.Strategy, f.Seed) })
	if err != nil {
		return 0, err
	}
	fmt.Fprintf(e.out, "%s: %s explored, %d of them unknown\n", r.Strategy, text.Count(r.Runs, "run"), r.Unknown)
	printUnknown(e.out, dir, r)
	fmt.Fprint(e.out, "\n", e.findings(proofs...))
	if len(r.Found) > 0 {
		fmt.Fprintf(e.out, "found    %s: %s\n", explore.FoundFile, explore.Tally(r.Found))
	}
	fmt.Fprintf(e.out, "folder   %s\n", dir)
	if r.Interrupted {
		fmt.Fprintln(e.out, "interrupted: to continue, run the command again with the same -out")
	}
	_, err = fmt.Fprintf(e.out, "%s: %s\n", v, why)
	return codeOf(v), err
}

// newSearch reads the arguments.
func newSearch(e *env) (s explore.Search, err error) {
	f := e.flags
	if len(e.args) > 0 {
		return s, usagef("unexpected %q; see %s help", e.args[0], program())
	}
	if f.strategy == "" {
		return s, usagef("%s needs the -strategy to search; %s list shows them", verbExplore, program())
	}
	s = explore.Search{Seed: max(f.seed, 1), Runs: f.runs, For: f.search, Faults: splitList(f.faults)}
	s.Strategy, _ = strategy.LookupInfo(f.strategy)
	s.Strategy.Accept = slices.Concat(s.Strategy.Accept, splitList(f.accept))
	faults := mapped(chaos.Specs(), func(s *chaos.Spec) string { return s.Name })
	if err := cmp.Or(checkAccepted(splitList(f.accept)), checkKnown("strategy", strategyNames(), f.strategy), checkKnown("fault", faults, s.Faults...)); err != nil {
		return s, err
	}
	if len(s.Faults) == 0 && f.given("faults") {
		return s, usagef("-faults names no fault; use some of %s", strings.Join(faults, ", "))
	}
	if s.Runs == 0 && s.For == 0 {
		s.For = defaultSearch
	}
	if s.Shard, err = chooseShard(e); err == nil && s.Runs > 0 && s.Runs < s.Shard.Of {
		err = usagef("-runs %d cannot be divided among %s", s.Runs, text.Count(s.Shard.Of, "shard"))
	}
	return s, err
}

// showSearch shows the progress of a search: on one line of a terminal, or else on a new line every
// few seconds.
func showSearch(e *env) func(explore.Progress) {
	if e.flags.quiet {
		return nil
	}
	began, next := time.Now(), time.Now()
	w, redraw := e.err, e.onTerminal()
	every, begin, end := 5*time.Second, "", "\n"
	if redraw {
		every, begin, end = 200*time.Millisecond, "\r\x1b[K", ""
	}
	return func(p explore.Progress) {
		over := p.ToJudge > 0 && p.Judged == p.ToJudge
		now := time.Now()
		if over && redraw {
			fmt.Fprint(w, begin)
		}
		if over || now.Before(next) {
			return
		}
		next = now.Add(every)
		said := fmt.Sprintf("%s in %s, %d with a violation", text.Count(p.Runs, "run"), now.Sub(began).Round(time.Second), p.Broken)
		if p.ToJudge > 0 {
			said = fmt.Sprintf("%s; judged %d of %s in %s", text.Count(p.Runs, "run"), p.Judged, text.Count(p.ToJudge, "kind"), text.Count(p.JudgedRuns, "run"))
		}
		fmt.Fprint(w, begin+said+end)
	}
}

// shownRisks limits the findings that are no defects, because a search may find hundreds of kinds.
const shownRisks = 8

// shownReasons limits the reasons for unknown runs.
const shownReasons = 3

// printUnknown prints the commonest reasons for unknown runs, each with a replay.
func printUnknown(out io.Writer, dir string, r explore.Result) {
	for i, u := range r.UnknownReasons {
		if i == shownReasons {
			fmt.Fprintf(out, "  %s in %s\n", text.Count(len(r.UnknownReasons)-i, "more reason"), explore.FoundFile)
			return
		}
		fmt.Fprintf(out, "  %s: %s\n", text.Count(u.Runs, "run"), text.OneLine(u.Reason))
		if u.Scenario != "" {
			fmt.Fprintf(out, "    %s\n", replayFound(filepath.Join(dir, u.Scenario), r.Strategy, u.Seed))
		}
	}
}

func replayFound(file, lock string, seed uint64) string {
	return fmt.Sprintf("%s -scenario %s -strategy %s -seed %d", program(), text.Quote(file), text.Quote(lock), seed)
}

// mergeSearches judges what the shards of a search saw.
func mergeSearches(e *env, parts []shard.Part) (int, error) {
	if e.flags.given("baseline") || e.flags.verbose {
		return 0, usagef("-baseline and -v do not work with the shards of %s", verbExplore)
	}
	swept, isSweep, err := explore.Swept(parts)
	if isSweep && err == nil {
		return runSweep(e, swept)
	}
	s, searchErr := explore.Searched(parts)
	if err := cmp.Or(err, searchErr); err != nil {
		return 0, usagef("merge: %s: %w", parts[0], err)
	}
	return runSearch(e, s, func(ctx context.Context, s explore.Search) (explore.Result, error) {
		r, err := explore.Merge(ctx, s, parts)
		return r, usageIf(err, "merge: ", shard.ErrUnfinished)
	})
}
