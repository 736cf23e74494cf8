package layout

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

const nightlyScript = "../../../.ci/nightly"

func nightlyParts(t *testing.T, names ...string) (parts []string) {
	t.Helper()
	args := append([]string{nightlyScript, "--list"}, names...)
	out, err := exec.CommandContext(t.Context(), testneeds.Program(t, "bash"), args...).Output()
	if err == nil {
		err = json.Unmarshal(out, &parts)
	}
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return parts
}

// The workflow makes a job of each name in the list.
func TestEachNightlyPartIsInOneGroup(t *testing.T) {
	all := nightlyParts(t)
	grouped := nightlyParts(t, strings.Fields("vulnerabilities topologies race workers only-go mutants newest languages peers tests fuzz")...)
	if !slices.Equal(all, grouped) {
		t.Errorf("the parts are %v, but the groups have %v", all, grouped)
	}
}

// A test that is renamed would make its part fail only at night.
func TestNightlyPartsNameFoldersAndTestsThatExist(t *testing.T) {
	script, err := os.ReadFile(nightlyScript)
	if err != nil {
		t.Fatal(err)
	}
	rows := regexp.MustCompile(`(?m)^(?:tests|peers)-\S+ +(\S+)(.*)$`).FindAllStringSubmatch(string(script), -1)
	if len(rows) == 0 {
		t.Fatal("the script has no table of parts")
	}
	for _, row := range rows {
		folder := filepath.Join("../../..", row[1])
		if _, err := os.Stat(folder); err != nil {
			t.Error(err)
		}
		files, _ := filepath.Glob(filepath.Join(folder, "*_test.go")) // the pattern is valid
		for name := range strings.FieldsSeq(row[2]) {
			declares := func(file string) bool {
				text, err := os.ReadFile(file)
				return err == nil && strings.Contains(string(text), "\nfunc "+name+"(")
			}
			if !slices.ContainsFunc(files, declares) {
				t.Errorf("%s has no %s", row[1], name)
			}
		}
	}
}
