package cli

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"

	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
)

// savedBaseline is the file in which a folder's baseline waits while a test replaces it. It stays if that test does not
// finish, or does not pass against it.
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

// baseline is what -baseline names.
type baseline struct {
	*verdict.Baseline        // nil without that flag
	file              string // from which it was read
	isReplaced        bool   // the test's results take its place
}

// readBaseline reads the results that -baseline names. If they are those of a test that has not passed against this
// very baseline, or that has not finished, it reads the baseline that this test has saved.
func readBaseline(e *env) (b baseline, _ error) {
	f := e.flags
	if !f.given("baseline") {
		return b, nil
	}
	r, err := readWholeResults(f.baseline)
	if b.file = f.baseline; isDir(b.file) {
		b.file = filepath.Join(b.file, reports.ResultsFile)
	}
	saved := filepath.Join(filepath.Dir(b.file), savedBaseline)
	// Only the folder's name counts, because the working directory may differ.
	hadSameBaseline := r.Baseline != nil && filepath.Base(folderOf(r.Baseline.Path)) == filepath.Base(folderOf(f.baseline))
	didNotPass := err == nil && hadSameBaseline && r.Verdict != results.Pass
	hasPage := isFile(filepath.Join(filepath.Dir(b.file), reports.ReportFile)) // which is written last
	didNotFinish := filepath.Base(b.file) == reports.ResultsFile && (!isFile(b.file) || err == nil && r.Baseline == nil && !hasPage)
	if (didNotPass || didNotFinish) && isFile(saved) {
		fmt.Fprintf(e.err, "simrun: the test in %s did not pass, so its baseline %s still applies; to record a new one, leave out -baseline\n", f.baseline, saved)
		b.file = saved
		r, err = readWholeResults(saved)
	}
	if err != nil {
		return b, usagef("-baseline: %w", err)
	}
	b.Baseline = &verdict.Baseline{Path: f.baseline, Results: r, AcceptUnknown: f.acceptUnknown}
	return b, nil
}

// folderOf returns the result folder that a value of -baseline names.
func folderOf(path string) string {
	if filepath.Base(path) == reports.ResultsFile {
		return filepath.Dir(path)
	}
	return filepath.Clean(path)
}

// save keeps the baseline that a test's results will replace: its own, or else the one that its folder is to other
// tests. It does so before the test, which may be killed at any time.
func (b *baseline) save(e *env) error {
	earlier, saved := filepath.Join(e.folder.Dir, reports.ResultsFile), filepath.Join(e.folder.Dir, savedBaseline)
	isEarlier := isSameFile(os.Stat, b.file, earlier)
	movesLink := b.Baseline != nil && e.flags.out == "" && isSameFile(os.Lstat, folderOf(b.Path), latestLink)
	b.isReplaced = isEarlier || movesLink || isSameFile(os.Stat, b.file, saved)
	switch {
	case movesLink:
		content, err := os.ReadFile(b.file)
		if err != nil {
			return err
		}
		return store.WriteBytes(saved, content)
	case isEarlier, isFile(earlier) && !isFile(saved):
		return e.folder.SaveBaseline(savedBaseline)
	}
	return nil
}

func isSameFile(stat func(string) (os.FileInfo, error), a, b string) bool {
	first, errFirst := stat(a)
	second, errSecond := stat(b)
	return errFirst == nil && errSecond == nil && os.SameFile(first, second)
}
