package layout

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
)

// Older versions of these actions ask for Node 20, and warn in workflows that users copy.
func TestWorkflowsUseActionsForNode24(t *testing.T) {
	oldest := map[string]int{"checkout": 5, "setup-go": 6, "upload-artifact": 6, "download-artifact": 7, "upload-pages-artifact": 5, "deploy-pages": 5}
	uses, found := regexp.MustCompile(`actions/([a-z-]+)@v(\d+)`), 0
	paths, _ := filepath.Glob("../../../*/*/*.yml") // the pattern is valid
	for _, path := range append(paths, "../../../.github/actions/setup/action.yml") {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range uses.FindAllStringSubmatch(string(text), -1) {
			found++
			if version, _ := strconv.Atoi(m[2]); version < oldest[m[1]] {
				t.Errorf("%s uses %s, want v%d or later", path, m[0], oldest[m[1]])
			}
		}
	}
	if found == 0 {
		t.Error("no workflow was found")
	}
}
