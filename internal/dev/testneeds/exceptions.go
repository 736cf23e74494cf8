package testneeds

// Exceptions lists the tests that no push runs, each with its reason. They need minutes of real time or
// fresh packages. They assert only exit codes and JSON, so a reworded sentence cannot make them stale.
var Exceptions = map[string]string{}

// OnlyAtNight skips a test of [Exceptions] on a push.
func OnlyAtNight(t Test) {
	t.Helper()
	if !atNight() {
		t.Skip("runs every night; set " + NightlyEnv + "=" + Full + " to run it now")
	}
}

// Nightly is temporary.
func Nightly(t Test) { OnlyAtNight(t) }

// IsNightly is temporary.
func IsNightly() bool { return atNight() }
