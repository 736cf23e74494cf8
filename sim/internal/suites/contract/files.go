package contract

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/reports/results"
)

// FileCase is a lock that changes files before each try, and swallows all errors.
type FileCase struct {
	Changes   bool // it has the ways of its language that break the rule for files, and not the harmless ones
	IsLate    bool // only the client B does it, in the background, so the first trial sees nothing
	IsAllowed bool // the lock lists the folder of all files
	OnlyHooks bool // the system has no Landlock
	Want      results.Verdict
}

// FileCases are the cases of all languages. The one that is allowed also proves that each way can change its folder.
var FileCases = map[string]FileCase{
	"refused":     {Changes: true, Want: results.Unknown},
	"no-landlock": {Changes: true, OnlyHooks: true, Want: results.Unknown},
	"late":        {Changes: true, IsLate: true, Want: results.Unknown},
	"allowed":     {Changes: true, IsAllowed: true, Want: results.Pass},
	"harmless":    {Want: results.Pass},
}

const oldContent = "real data\n"

// Folder returns the folder of the ith way. It has the files "old" and "tree/old", and the empty folder "empty".
func Folder(root string, i int) string { return filepath.Join(root, strconv.Itoa(i)) }

// Prepare makes the folders for some ways, and returns their root. It takes Landlock from the programs that the calling
// goroutine starts, if the case has none.
func (c FileCase) Prepare(t *testing.T, ways int) (root string) {
	t.Helper()
	if c.OnlyHooks {
		WithoutLandlock(t)
	}
	root = filepath.Join(t.TempDir(), "my café")
	for i := range ways {
		fill(t, Folder(root, i))
	}
	return root
}

func fill(t *testing.T, dir string) {
	t.Helper()
	err := errors.Join(os.MkdirAll(filepath.Join(dir, "tree"), 0o700), os.Mkdir(filepath.Join(dir, "empty"), 0o700))
	for _, name := range []string{"old", "tree/old"} {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte(oldContent), 0o600))
	}
	if err != nil {
		t.Fatal(err)
	}
}

// stateOf returns the permissions and the content of all in a folder, by name.
func stateOf(dir string) map[string]string {
	state := map[string]string{}
	_ = fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, _ error) error { // what is missing is a difference
		if info, err := entry.Info(); err == nil {
			content, _ := os.ReadFile(filepath.Join(dir, name))
			state[name] = fmt.Sprint(info.Mode(), " ", string(content))
		}
		return nil
	})
	return state
}

// Check fails the test unless the ways have left what the case says. Each harmless way ends by appending to "old",
// which its set-up has opened as a log. One appends the name of its temporary folder, which must be gone.
func (c FileCase) Check(t *testing.T, root string, ways []string) {
	t.Helper()
	untouched := filepath.Join(t.TempDir(), "untouched")
	fill(t, untouched)
	for i, way := range ways {
		dir := Folder(root, i)
		if isIntact := maps.Equal(stateOf(dir), stateOf(untouched)); c.Changes && isIntact == c.IsAllowed {
			t.Errorf("after %s, the files are intact: %v", way, isIntact)
		}
		old, _ := os.ReadFile(filepath.Join(dir, "old")) // it may be gone
		appended, hasContent := strings.CutPrefix(string(old), oldContent)
		if !c.Changes && (!hasContent || appended == "") {
			t.Errorf("%s has failed", way)
		}
		for line := range strings.SplitSeq(appended, "\n") {
			if _, err := os.Stat(line); err == nil && filepath.IsAbs(line) {
				t.Errorf("after %s, the temporary folder %s stays", way, line)
			}
		}
	}
}
