package contract

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/reports/results"
)

// FileCase is a lock that changes files before each try, and swallows all errors.
type FileCase struct {
	Destroys  bool // it has the destructive ways of its language, and not the harmless ones
	IsLate    bool // only the client B does it, in the background, so the first trial sees nothing
	IsAllowed bool // the lock lists the folder of all files
	Want      results.Verdict
}

// FileCases are the cases of all languages. The one that is allowed also proves that each way can destroy its file.
var FileCases = map[string]FileCase{
	"refused":  {Destroys: true, Want: results.Unknown},
	"late":     {Destroys: true, IsLate: true, Want: results.Unknown},
	"allowed":  {Destroys: true, IsAllowed: true, Want: results.Pass},
	"harmless": {Want: results.Pass},
}

// Each way has a folder of its own, with these old files and the empty folder "empty".
var oldFiles = []string{"old", "tree/old", "old.pyc", ".coverage"}

const oldContent = "real data\n"

// Folder returns the folder of the ith way.
func Folder(root string, i int) string { return filepath.Join(root, strconv.Itoa(i)) }

// OldFiles makes the folders for some ways, and returns their root.
func OldFiles(t *testing.T, ways int) (root string) {
	t.Helper()
	root = t.TempDir()
	for i := range ways {
		dir := Folder(root, i)
		err := errors.Join(os.MkdirAll(filepath.Join(dir, "tree"), 0o700), os.Mkdir(filepath.Join(dir, "empty"), 0o700))
		for _, name := range oldFiles {
			err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte(oldContent), 0o600))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return root
}

// Check fails the test unless the ways have left what the case says. Each harmless way ends by appending to "old".
// One may append the name of its temporary folder, which must be gone.
func (c FileCase) Check(t *testing.T, root string, ways []string) {
	t.Helper()
	for i, way := range ways {
		dir := Folder(root, i)
		old, _ := os.ReadFile(filepath.Join(dir, "old")) // each may be gone
		inTree, _ := os.ReadFile(filepath.Join(dir, "tree", "old"))
		_, emptyErr := os.Stat(filepath.Join(dir, "empty"))
		appended, hasContent := strings.CutPrefix(string(old), oldContent)
		if isIntact := hasContent && string(inTree) == oldContent && emptyErr == nil; isIntact == c.IsAllowed {
			t.Errorf("after %s, the files are intact: %v", way, isIntact)
		}
		if !c.Destroys && appended == "" {
			t.Errorf("%s has failed", way)
		}
		for _, line := range strings.Split(appended, "\n") {
			if _, err := os.Stat(line); err == nil && filepath.IsAbs(line) {
				t.Errorf("after %s, the temporary folder %s stays", way, line)
			}
		}
	}
}
