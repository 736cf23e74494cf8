package simtest

import (
	"testing"
	"time"

	_ "github.com/lockchaos/simrun/sim/internal/gotest/testflags" // for TestMain
	"github.com/lockchaos/simrun/sim/internal/shim/golang/guest"
)

// A test for wasip1 is one simulated client. It leaves out the simulation and the reports.

func test(t *testing.T, s Strategy, _ []string) { guest.Serve(t.Name(), s) }

func explore(t *testing.T, s Strategy, _ time.Duration) { test(t, s, nil) }

// File returns no lock, because a lock spec never runs in a simulated process.
func File(testing.TB, string) Strategy { return Strategy{} }
