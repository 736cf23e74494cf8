package cli

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"text/tabwriter"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/terminal"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// judgeHistories judges recorded histories. Any violation fails, whatever the scenario expects.
func judgeHistories(e *env) (int, error) {
	if len(e.args) == 0 {
		return 0, usagef("check needs a history, such as results/latest/expiry/naive/history.jsonl")
	}
	worst := results.Pass
	for _, path := range e.args {
		if isLock(path) || isScenario(path) {
			return 0, usagef("check reads histories; to test %s, run %s", path, commandLine(path))
		}
		h, events, err := readHistory(path)
		if err != nil && !errors.Is(err, history.ErrTruncated) {
			return 0, usageError{err}
		}
		r := evidence.Judge(h, events)
		v := verdictOf(r)
		worst = worst.Worse(v)
		fmt.Fprintf(e.out, "%s: scenario %s, strategy %s, seed %d: %s\n", path, h.Scenario, h.Strategy, h.Seed, v)
		if r.Unknown != "" {
			fmt.Fprintf(e.out, "too little evidence: %s\n", r.Unknown)
		}
		if r.Story.Missing != "" {
			fmt.Fprintf(e.out, "a required event did not happen: %s\n", r.Story.Missing)
		}
		if r.Story.NotApplicable != "" {
			fmt.Fprintf(e.out, "does not apply: %s\n", r.Story.NotApplicable)
		}
		printCounts(e, r, check.NotJudged(h))
		printCauses(e, r)
		if e.flags.verbose {
			for _, v := range r.Violations {
				fmt.Fprintf(e.out, "\n%s: %s\n%s\n", v.Property, v.Text, evidence.Explain(h, events, v).Text())
			}
		}
		if said := e.findings(judgeStored(path, h, r)); said != "" {
			fmt.Fprint(e.out, "\n", said)
		}
	}
	return codeOf(worst), nil
}

// findings returns the findings of single runs, as a scenario prints them.
func (e *env) findings(runs ...results.Scenario) string {
	return terminal.Findings(runs, terminal.Options(e.terminal()))
}

// judgeStored judges the run of a history. A history has no source lines, so they come from its result folder.
func judgeStored(path string, h history.Header, r check.Report) results.Scenario {
	stored := storedCell(path, h)
	lock := lockinfo.Lock{Name: h.Strategy, OwnServer: h.OwnServer, Spec: stored.Spec || lockinfo.IsSpecPath(h.Strategy)}
	run := verdict.NewRun(max(h.Seed, 1), r)
	sc := verdict.Alone(h.Scenario, lock, h.Traits, run, program()+" check -v "+text.Quote(path), slices.Sorted(maps.Keys(run.Breaches))...)
	lines := map[string]results.Cause{}
	for _, d := range wording.DefectsOf(h.Scenario, stored) {
		lines[d.Name] = d.Cause
	}
	for _, x := range sc.Strategies[0].Explained {
		for i, why := range x.Causes {
			if why.Source == "" {
				x.Causes[i].Source, x.Causes[i].CalledFrom = lines[why.Name].Source, lines[why.Name].CalledFrom
				x.Causes[i].Library = lines[why.Name].Library
			}
		}
	}
	return sc
}

// storedCell returns the results that name a history, or nothing if it is in no result folder.
func storedCell(path string, h history.Header) results.Strategy {
	dir := filepath.Join(path, "..", "..", "..")
	if r, err := readResults(dir); err == nil {
		for _, cell := range wording.Cells(r) {
			if cell.HistorySeed == h.Seed && filepath.Join(dir, filepath.FromSlash(cell.History)) == filepath.Clean(path) {
				return cell
			}
		}
	}
	return results.Strategy{}
}

// readHistory reads the history that a user names, which may be a pipe.
func readHistory(path string) (history.Header, []history.Event, error) {
	f, err := os.Open(path)
	if err != nil {
		return history.Header{}, nil, fmt.Errorf("open history: %w", err)
	}
	defer f.Close()
	return history.ReadAll(f, path)
}

func verdictOf(r check.Report) results.Verdict {
	misbehaved := slices.ContainsFunc(r.Findings, func(f check.Finding) bool { return !check.OfSurroundings(f.Class) })
	switch {
	case len(r.Violations) > 0 || misbehaved:
		return results.Fail
	case r.Unknown != "", r.Story.Missing != "":
		return results.Unknown
	}
	return results.Pass
}

// printCounts prints how often each property was breached, and how badly.
func printCounts(e *env, r check.Report, notJudged []string) {
	n, worst := make(map[string]int), make(map[string]int64)
	for _, v := range r.Violations {
		n[v.Property]++
		worst[v.Property] = max(worst[v.Property], v.Size)
	}
	w := tabwriter.NewWriter(e.out, 0, 0, 2, ' ', 0)
	for _, p := range check.Properties {
		size := ""
		if n[p.Name] > 0 && p.Unit == check.Nanoseconds {
			size = fmt.Sprintf("worst %.3f s", float64(worst[p.Name])/1e9)
		} else if slices.Contains(notJudged, p.Name) {
			size = "not judged"
		}
		fmt.Fprintf(w, "  %s\t%d\t%s\t%s\n", p.Name, n[p.Name], size, p.Broken)
	}
	w.Flush()
}

// printCauses prints a line for each cause, known risks too. Scripts read these lines.
func printCauses(e *env, r check.Report) {
	kinds := map[string]cause.Kind{}
	for _, v := range r.Violations {
		for _, why := range v.Causes {
			kinds[why.Name] = cause.KindOf(why.Name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(kinds)) {
		fmt.Fprintf(e.out, "cause: %s (%s)\n", name, kinds[name])
	}
}
