package rightuse_test

import (
	"os/exec"
	"testing"
)

// Users paste these files into modules that ask for an older Go than simrun does.
func TestTheFixesCompileAsGo121(t *testing.T) {
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-gcflags=-lang=go1.21", ".").CombinedOutput(); err != nil {
		t.Errorf("%v:\n%s", err, out)
	}
}
