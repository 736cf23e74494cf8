package layout

import (
	"encoding/json"
	"os/exec"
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
