//go:build !wasip1

package simtest

import (
	"testing"

	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

// File reads a lock that is written as Redis commands and Lua scripts in a YAML file. A mistake in
// the file fails the test.
//
//	simtest.Test(t, simtest.File(t, "testdata/lock.yaml"))
func File(t testing.TB, path string) Strategy {
	t.Helper()
	src, err := lockspec.Read(path)
	if err != nil {
		t.Fatalf("simrun: %v", err)
	}
	s, err := lockspec.ParseAdapter(path, src)
	if err != nil {
		t.Fatalf("simrun: %v", err)
	}
	if pool.IsChild() { // its parent has checked the file
		return s
	}
	warnings, err := lockspec.Check(path, src)
	if err != nil {
		t.Fatalf("simrun: %v", err)
	}
	for _, w := range warnings {
		t.Logf("simrun: warning: %v", w)
	}
	return s
}
