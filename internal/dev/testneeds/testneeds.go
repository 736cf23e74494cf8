// Package testneeds finds the programs that tests need, and chooses how much a test tries.
//
// A plain go test compiles only the tests that are quick and need only Go. A push adds the files with the build tag ci.
// A night adds the tests that begin with [OnlyAtNight], and changes sizes and seeds through [Size], [Sample] and [Seeds].
package testneeds

import (
	"fmt"
	"os/exec"
	"strings"
)

// hasTag is true under the build tag ci.
var hasTag bool

// MissingInCI ends the message of a test that fails for lack of a program.
const MissingInCI = ", which the tests of a push need"

// Test is the part of *testing.T used here.
type Test interface {
	Helper()
	Skip(...any)
	Fatal(...any)
}

// RedisServer returns the path of redis-server. A plain go test skips the case that needs it.
func RedisServer(t Test) string {
	t.Helper()
	InCI(t)
	return Program(t, "redis-server")
}

// Python returns the path of a Python 3 interpreter. A plain go test skips the case that needs it.
func Python(t Test) string {
	t.Helper()
	InCI(t)
	return Program(t, "python3")
}

// Browser returns the path of Chrome or Chromium. Chrome comes first, because Ubuntu's AppArmor
// rules keep the sandbox of an unpackaged Chromium from starting, as on GitHub's runners.
func Browser(t Test) string {
	t.Helper()
	return Program(t, "google-chrome", "chromium", "chromium-browser", "chrome", "headless-shell")
}

// Program returns the path of the first named program in $PATH, or else ends the test.
func Program(t Test, names ...string) string {
	t.Helper()
	for _, name := range names {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	Missing(t, "there is no "+strings.Join(names, " and no ")+" in $PATH")
	return ""
}

// Missing skips or fails a test that cannot run.
func Missing(t Test, why string) {
	t.Helper()
	if hasTag {
		t.Fatal(why + MissingInCI)
		return
	}
	t.Skip(why)
}

// IsCI reports whether the tests were built with the tag ci, as on a push and at night.
func IsCI() bool { return hasTag }

// InCI skips a case of a table that costs too much for a plain go test. A whole test belongs in a file with the tag ci.
func InCI(t Test) {
	t.Helper()
	if !IsCI() {
		t.Skip("runs on every push; add -tags ci to run it now")
	}
}

// OnlyAtNight skips a test or a case on a push. Use it for what is costly and seldom breaks.
func OnlyAtNight(t Test) {
	t.Helper()
	if !AtNight() {
		t.Skip("runs every night; set " + NightlyEnv + "=" + Small + " to run it now")
	}
}

// TakesMinutes is [OnlyAtNight] for a test that needs minutes or fresh packages. [Small] skips it too.
func TakesMinutes(t Test) {
	t.Helper()
	if Size(true, false) {
		t.Skip("runs every night; set " + NightlyEnv + "=" + Full + " to run it now")
	}
}

// tries is how often [Undisturbed] starts a run.
const tries = 3

// Undisturbed calls run until the machine does not disturb it. run returns the evidence of a
// disturbance, or "" if there was none; an unwanted verdict is no disturbance.
//
// If every try is disturbed, the test is skipped, or fails at night. On a push, TestSomeRunIsUndisturbed in
// package live catches a bug that reports a disturbance in every run.
func Undisturbed(t Test, run func() (disturbance string)) {
	t.Helper()
	var disturbance string
	for range tries {
		if disturbance = run(); disturbance == "" {
			return
		}
	}
	why := fmt.Sprintf("the machine was too busy in each of %d tries", tries)
	if AtNight() {
		t.Fatal(why + ", and " + NightlyEnv + " is set: " + disturbance)
		return
	}
	t.Skip(why + ": " + disturbance)
}
