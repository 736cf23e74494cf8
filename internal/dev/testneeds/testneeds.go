// Package testneeds finds the programs that tests need, and decides when a test runs: in each go test,
// in CI too, or only at night. A test without its program is skipped, or fails if [CI] is set. A live
// test on a busy machine is skipped, or fails at night.
package testneeds

import (
	"fmt"
	"hash/crc32"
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

// RedisServer returns the path of redis-server. Tests that need it run at night.
func RedisServer(t Test) string {
	t.Helper()
	Nightly(t)
	return Program(t, "redis-server")
}

// Python returns the path of a Python 3 interpreter. Tests that need it run at night.
func Python(t Test) string {
	t.Helper()
	Nightly(t)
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

// NightlyEnv is the environment variable that turns the slow tests on.
const NightlyEnv = "SIMRUN_NIGHTLY"

// IsNightly reports whether the slow tests run, too.
func IsNightly() bool { return os.Getenv(NightlyEnv) != "" }

// Nightly skips a test that costs too much for every push.
func Nightly(t Test) {
	t.Helper()
	if !IsNightly() {
		t.Skip("runs every night; set " + NightlyEnv + "=1 to run it now")
	}
}

// IsCI reports whether the wider tests of a push run, too. They do in CI and at night.
func IsCI() bool { return os.Getenv(CI) != "" || IsNightly() }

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
// If every try is disturbed, the test is skipped. At night it fails, or else a bug that reports a
// disturbance in every run would turn off all live tests unnoticed.
func Undisturbed(t Test, run func() (disturbance string)) {
	t.Helper()
	var disturbance string
	for range tries {
		if disturbance = run(); disturbance == "" {
			return
		}
	}
	why := fmt.Sprintf("the machine was too busy in each of %d tries", tries)
	if IsNightly() {
		t.Fatal(why + ", and " + NightlyEnv + " is set: " + disturbance)
		return
	}
	t.Skip(why + ": " + disturbance)
}

// Size chooses how much a test tries: a sample on a push, and more at night.
func Size[T any](push, nightly T) T {
	if IsNightly() {
		return nightly
	}
	return push
}

// Sample returns every nth case on a push, and all cases at night. The test's name
// decides where the sample begins, so subtests cover different cases.
func Sample[T any](t interface{ Name() string }, n int, all []T) []T {
	if IsNightly() {
		return all
	}
	return everyNth(t.Name(), n, all)
}

// AllInCI is like [Sample], but returns all cases in CI, too.
func AllInCI[T any](t interface{ Name() string }, n int, all []T) []T {
	if IsCI() {
		return all
	}
	return everyNth(t.Name(), n, all)
}

func everyNth[T any](name string, n int, all []T) (some []T) {
	first := crc32.ChecksumIEEE([]byte(name)) % uint32(min(n, len(all)))
	for i := int(first); i < len(all); i += n {
		some = append(some, all[i])
	}
	return some
}
