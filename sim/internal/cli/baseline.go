package cli

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"

	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
)

// savedBaseline is the file in which a folder keeps the baseline that applies in place of its own results. It stays if
// the test does not finish, or if its results are no baseline.
const savedBaseline = "saved-baseline.json"

// readWholeResults is [readResults] for a comparison, in which the stages that did not run would guard nothing.
func readWholeResults(path string) (results.Results, error) {
	r, err := readResults(path)
	if err == nil && r.Stopped != nil {
		whole := cmp.Or(r.Stopped.Command, "a test that ran to its end")
		err = fmt.Errorf("%s is incomplete: %s; use the results of %s", path, wording.StopText(*r.Stopped), whole)
	}
	return r, err
}

// earlierResults returns the path from which a comparison reads its first results.
func earlierResults(path string) string {
	if file := store.BaselineIn(path); filepath.Base(file) == store.BaselineFile {
		return file
	}
	return path
}

// baseline is what -baseline names.
type baseline struct {
	*verdict.Baseline        // nil without that flag
	file              string // from which it was read
}

// readBaseline reads the results that -baseline names. If they are no baseline, or their test has not finished, it
// reads the baseline that this test has saved.
func readBaseline(e *env) (b baseline, _ error) {
	path := e.flags.baseline
	if !e.flags.given("baseline") {
		return b, nil
	}
	r, err := readWholeResults(earlierResults(path))
	if b.file = earlierResults(path); isDir(b.file) {
		b.file = filepath.Join(path, reports.ResultsFile)
	}
	if target, err := filepath.EvalSymlinks(b.file); err == nil && !isSameFile(os.Lstat, target, b.file) {
		b.file = target
	}
	why, saved := verdict.WhyNoBaseline(r), filepath.Join(filepath.Dir(b.file), savedBaseline)
	hasPage := isFile(filepath.Join(filepath.Dir(b.file), reports.ReportFile)) // which is written last
	if !isFile(b.file) || err == nil && r.Baseline == nil && !hasPage {
		why = cmp.Or(why, "did not finish")
	}
	if why != "" && filepath.Base(b.file) == reports.ResultsFile && isFile(saved) {
		fmt.Fprintf(e.err, "simrun: the test in %s %s, so %s applies; %s\n", path, why, saved, recordBaseline)
		b.file = saved
		r, err = readWholeResults(saved)
	}
	if err != nil {
		return b, usagef("-baseline: %w", err)
	}
	if why := verdict.WhyNoBaseline(r); why != "" {
		return b, usagef("-baseline: the test in %s %s, so it is no baseline; name earlier results, or %s", b.file, why, recordBaseline)
	}
	b.Baseline = &verdict.Baseline{Path: path, Results: r, AcceptUnknown: e.flags.acceptUnknown}
	return b, nil
}

const recordBaseline = "leave out -baseline to record a new one"

// save keeps the test's baseline in its folder. A test without one keeps the folder's earlier results, which may be
// the baseline of other tests. It does so before the test, which may be killed at any time.
func (b *baseline) save(e *env) error {
	earlier, saved := filepath.Join(e.folder.Dir, reports.ResultsFile), filepath.Join(e.folder.Dir, savedBaseline)
	switch {
	case isSameFile(os.Stat, b.file, saved):
	case isSameFile(os.Stat, b.file, earlier), b.Baseline == nil && isFile(earlier) && !isFile(saved):
		return e.folder.SaveBaseline(savedBaseline)
	case b.Baseline != nil:
		return e.folder.CopyBaseline(b.file, savedBaseline)
	}
	return nil
}

func isSameFile(stat func(string) (os.FileInfo, error), a, b string) bool {
	first, errFirst := stat(a)
	second, errSecond := stat(b)
	return errFirst == nil && errSecond == nil && os.SameFile(first, second)
}

// offerBaseline notes the commands with which a whole test of one lock would fail only on what gets worse.
func offerBaseline(f flags, t *pipeline.Test) {
	if t.Baseline != nil || t.Shards != nil || len(t.Plan.Whole) != 1 || f.mode != modeSim {
		return
	}
	with := func(flag string) string {
		changed := f
		changed.values = maps.Clone(f.values)
		delete(changed.values, "out")
		changed.values[flag] = verdict.BaselineFolder
		if t.WholeCommand != "" {
			return wholeCommand(changed)
		}
		return program() + changed.arguments(false)
	}
	if t.Made.Compare = with("baseline"); filepath.Clean(f.out) != verdict.BaselineFolder {
		t.Made.Record = with("out")
	}
}
