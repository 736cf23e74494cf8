// Package testneeds finds the programs that tests need, and chooses how much a test tries.
//
// Each test runs on each push. A night changes sizes and seeds through [Size], [Sample] and [Seeds], but
// not which test code runs. [Exceptions] lists the few tests that cannot follow this rule.
package testneeds

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
)

// CI is the environment variable that adds the wider tests of a push, and makes a missing program an error.
const CI = "SIMRUN_CI"

// Test is the part of *testing.T used here.
type Test interface {
	Helper()
	Skip(...any)
	Fatal(...any)
}

// RedisServer returns the path of redis-server. A plain go test skips the tests that need it.
func RedisServer(t Test) string {
	t.Helper()
	InCI(t)
	return Program(t, "redis-server")
}

// Python returns the path of a Python 3 interpreter. A plain go test skips the tests that need it.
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
	if os.Getenv(CI) != "" {
		t.Fatal(why + ", and " + CI + " is set")
		return
	}
	t.Skip(why)
}

// IsCI reports whether the wider tests of a push run, too. They do in CI and at night.
func IsCI() bool { return os.Getenv(CI) != "" || atNight() }

// InCI skips a test that costs too much for a plain go test. It still runs on every push.
func InCI(t Test) {
	t.Helper()
	if !IsCI() {
		t.Skip("runs on every push; set " + CI + "=1 to run it now")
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
	if atNight() {
		t.Fatal(why + ", and " + NightlyEnv + " is set: " + disturbance)
		return
	}
	t.Skip(why + ": " + disturbance)
}
