package subject

import (
	"os"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/sim/simtest"
)

func TestLock(t *testing.T) {
	name, scenarios := os.Getenv("SUBJECT_LOCK"), strings.Fields(os.Getenv("SUBJECT_SCENARIOS"))
	if _, err := os.Stat(name); err == nil {
		simtest.Test(t, simtest.File(t, name), scenarios...)
	} else {
		simtest.Test(t, Lock(name), scenarios...)
	}
}
