//go:build ci

package manual

import (
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// The manual in a release archive works offline.
func TestArchiveHasTheTargetOfEachLink(t *testing.T) {
	sources := archive(t)
	has := map[string]bool{}
	for file := range sources {
		for ; file != "."; file = path.Dir(file) { // a link may lead to a folder
			has[file] = true
		}
	}
	link := regexp.MustCompile(`\]\(([^)#:\s]+)(?:#[^)]*)?\)`)
	hasReadme := false
	for page, source := range sources {
		if path.Ext(page) != ".md" || strings.Contains(page, "/testdata/") {
			continue
		}
		hasReadme = hasReadme || source == "README.md"
		for _, m := range link.FindAllStringSubmatch(fenced.ReplaceAllString(read(t, source), ""), -1) {
			if !has[path.Join(path.Dir(page), m[1])] {
				t.Errorf("%s links to %s, which the archive lacks; add it to Git or to .ci/archive-files", source, m[1])
			}
		}
	}
	if !hasReadme {
		t.Error("the archive lacks README.md")
	}
}

// archive maps each path in a release archive to its file in the repository.
func archive(t *testing.T) map[string]string {
	t.Helper()
	if out, err := exec.Command(testneeds.Program(t, "git"), "-C", root, "ls-files").Output(); err != nil || len(out) == 0 {
		t.Skipf("needs git and a clone: %v", err)
	}
	dir := t.TempDir()
	if out, err := exec.Command(testneeds.Program(t, "bash"), filepath.Join(root, ".ci/archive-files"), dir).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	sources := map[string]string{}
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(file string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			sources[file] = strings.TrimPrefix(file, "source/")
		}
		return err
	}))
	return sources
}
