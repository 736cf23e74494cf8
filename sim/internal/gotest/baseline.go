package gotest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/sim/internal/gotest/testflags"
)

// baselineOf returns the results of a call in the folder of -simrun.baseline, or nil.
func baselineOf(t *testing.T, at call) *verdict.Baseline {
	t.Helper()
	if testflags.Baseline == "" {
		return nil
	}
	b, err := readBaseline(testflags.Baseline, t.Name(), at)
	if err != nil {
		t.Fatalf("-simrun.baseline: %v", err)
	}
	if b == nil {
		announce(t, testflags.Baseline+" has no results of this test, so each defect fails it")
	}
	return b
}

func readBaseline(root, test string, at call) (*verdict.Baseline, error) {
	folder, err := os.Stat(root)
	if err != nil {
		return nil, fmt.Errorf("%w; record it with -simrun.out=%s", err, root)
	}
	if out, err := os.Stat(testflags.Out); err == nil && os.SameFile(folder, out) {
		return nil, errors.New("-simrun.out would replace it; name another folder there, or leave out -simrun.baseline to record a new one")
	}
	ofTest, ofPackage := testFolders(root, packageName(), test)
	for _, dir := range []string{ofPackage, ofTest} {
		dir = filepath.Join(dir, at.numbered(resultsName))
		r, err := store.ReadFile(store.BaselineIn(dir))
		switch {
		case errors.Is(err, fs.ErrNotExist):
			continue
		case err != nil:
			return nil, err
		case verdict.WhyNoBaseline(r) != "":
			return nil, fmt.Errorf("the test in %s %s, so it is no baseline; record one with -simrun.out=%s", dir, verdict.WhyNoBaseline(r), root)
		}
		return &verdict.Baseline{Path: dir, Results: r, AcceptUnknown: testflags.AcceptUnknown, FlagPrefix: "simrun."}, nil
	}
	return nil, nil
}

// offerBaseline notes the commands with which a whole test would fail only on what gets worse.
func (s *session) offerBaseline(sizeFlags []string) {
	with := func(flag string) string {
		return s.at.command(s.t.Name(), append(slices.Clip(sizeFlags), flag+"="+verdict.BaselineFolder)...)
	}
	s.test.Made.Compare = with("-simrun.baseline")
	if filepath.Clean(testflags.Out) != verdict.BaselineFolder {
		s.test.Made.Record = with("-simrun.out")
	}
}
