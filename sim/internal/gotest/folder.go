package gotest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/report"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/sim/internal/gotest/testflags"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// numbered tells the second and later calls of one test apart.
func (c call) numbered(name string) string {
	if c.nth > 1 {
		return fmt.Sprintf("%s-%d", name, c.nth)
	}
	return name
}

// fullName identifies the call among all tests of a repository.
func (c call) fullName() string { return c.numbered(packageName() + "/" + c.test) }

// packageName is the import path of the package under test. A test of single files has only its folder.
func packageName() string {
	if path, _ := tested(); path != "." {
		return path
	}
	return filepath.Base(startDir)
}

// resultFolder returns where to put the results, and whether they outlive the test. It holds a folder
// of -simrun.out until the test ends, and removes the earlier verdict from it.
func resultFolder(t *testing.T, at call, plan runner.Plan) (dir string, kept bool) {
	t.Helper()
	name := at.numbered(resultsName)
	if testflags.Out == "" {
		return filepath.Join(t.ArtifactDir(), name), testFlag("artifacts") == "true"
	}
	dir, err := testFolder(testflags.Out, packageName(), t.Name())
	if err != nil {
		t.Fatalf("-simrun.out: %v", err)
	}
	folder, err := store.Claim(filepath.Join(dir, name), report.Planned(plan.Histories())...)
	if err == nil {
		t.Cleanup(folder.Close)
		err = folder.Clear(store.Conclusions...)
	}
	if err != nil {
		t.Fatalf("-simrun.out: %v", err)
	}
	return folder.Dir, true
}

// resultsName is the folder of the results, below that of their test.
const resultsName = "simrun"

// ownerFile names the package whose test a folder belongs to.
const ownerFile = "package.txt"

// testFolder returns out/TEST. If a test of that name in another package has taken it, it returns
// out/PACKAGE/TEST. Packages run in parallel, so the first one to create the owner file wins.
func testFolder(out, pkg, test string) (string, error) {
	out, err := filepath.Abs(out)
	if err != nil {
		return "", err
	}
	dir, ofPackage := testFolders(out, pkg, test)
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", err
	}
	file := filepath.Join(dir, ownerFile)
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err == nil {
		_, err = f.WriteString(pkg + "\n")
		return dir, errors.Join(err, f.Close())
	}
	if !errors.Is(err, fs.ErrExist) {
		return "", err
	}
	owner, err := os.ReadFile(file)
	if strings.TrimSpace(string(owner)) != pkg {
		dir = ofPackage
	}
	return dir, err
}

func testFolders(out, pkg, test string) (ofTest, ofPackage string) {
	flat := strings.NewReplacer("/", "__").Replace
	return filepath.Join(out, flat(test)), filepath.Join(out, flat(pkg), flat(test))
}
