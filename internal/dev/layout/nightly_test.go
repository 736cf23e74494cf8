package layout

import (
	"encoding/json"
	"os/exec"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// nightly runs .ci/nightly, and reports whether it succeeded.
func nightly(t *testing.T, args ...string) (printed string, ok bool) {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), testneeds.Program(t, "bash"), append([]string{"../../../.ci/nightly"}, args...)...).CombinedOutput()
	return string(out), err == nil
}

// The workflow makes a job of each name in the list.
func TestEachNightlyPartIsOfOneKind(t *testing.T) {
	all, _ := nightly(t, "--list")
	byKind, _ := nightly(t, strings.Fields("--list vulnerabilities fuzz mutants race playground versions tests")...)
	if all != byKind || !json.Valid([]byte(all)) {
		t.Errorf("the parts are %s, but the kinds have %s", all, byKind)
	}
}
