//go:build ci

// Package kitlocks is the subject of package processes for the locks of the kit, which take long to compile.
package kitlocks

import (
	"os"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/sim/internal/suites/kit"
	"github.com/lockchaos/simrun/sim/simtest"
)

func TestSubject(t *testing.T) {
	name := os.Getenv("SUBJECT_LOCK")
	if name == "" {
		t.Skip("package processes starts this test")
	}
	simtest.Test(t, kit.Public(name), strings.Fields(os.Getenv("SUBJECT_SCENARIOS"))...)
}
