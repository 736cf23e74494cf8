package manual

import (
	"cmp"
	"os/exec"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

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
				t.Errorf("%s links to %s, which the archive lacks; add it to Git or to .goreleaser.yaml", source, m[1])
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
	var config struct {
		Before   struct{ Hooks []string }
		Archives []struct{ Files []struct{ Src, Dst string } }
	}
	must(t, yaml.Unmarshal([]byte(read(t, ".goreleaser.yaml")), &config))
	out, err := exec.Command(testneeds.Program(t, "git"), "-C", root, "ls-files", "-z").Output()
	if err != nil || len(out) == 0 {
		t.Skipf("needs git and a clone: %v", err)
	}
	// The files that exist during a release, each with its file in the repository.
	present := map[string]string{}
	for file := range strings.SplitSeq(strings.TrimSuffix(string(out), "\x00"), "\x00") {
		present[file] = file
		for _, hook := range config.Before.Hooks {
			if prefix, copies := strings.CutPrefix(hook, "git checkout-index --all --prefix="); copies {
				present[prefix+file] = file
			}
		}
	}
	sources := map[string]string{}
	for _, entry := range config.Archives[0].Files {
		for file, source := range present {
			if rest, within := strings.CutPrefix(file+"/", entry.Src+"/"); within {
				sources[path.Join(cmp.Or(entry.Dst, entry.Src), rest)] = source
			}
		}
	}
	return sources
}
