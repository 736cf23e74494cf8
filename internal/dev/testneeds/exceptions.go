package testneeds

// Exceptions lists the tests that no push runs, each with its reason. They need minutes of real time or
// fresh packages. They assert only exit codes and JSON, so a reworded sentence cannot make them stale.
var Exceptions = map[string]string{
	"sim/internal/cli TestLiveWithAClientThatRetries":                          "repeats a live run ever more slowly, for minutes",
	"sim/livetest TestLiveFindingsHaveTheirLines":                              "a leak counts after two minutes of real time, in each of two runs",
	"sim/internal/suites/fresh TestEachGoLayoutGivesTheSameFindings":           "compiles all dependencies again for each layout",
	"sim/internal/suites/fresh TestFindingsOfARepository":                      "fetches Go modules and redis-py anew",
	"sim/internal/suites/fresh TestNewestReleasesOfTheClients":                 "installs the newest Redis clients",
	"sim/internal/suites/fresh TestRecipesForATimeout":                         "installs each major version of the clients, and sweeps each for a minute",
	"sim/internal/suites/fresh TestStarters":                                   "installs each starter's packages",
	"sim/internal/suites/fresh TestTheGoStarter":                               "fetches the starter's Go modules anew",
	"sim/internal/suites/fresh TestWorkflows":                                  "builds simrun from a clone, and installs actionlint and each project's packages",
	"sim/internal/suites/languages TestJavaRightUsesOnFurtherVersions":         "installs Redisson 3, ShedLock 6 and Spring Integration 6",
	"sim/internal/suites/languages TestNestJSRunsUnedited":                     "installs NestJS",
	"sim/internal/suites/languages TestPreviousJavaClientsPassAndRepeat":       "installs Redisson 3, Jedis 7, Lettuce 6 and Spring Data Redis 3",
	"sim/internal/suites/languages TestPythonProjectsRunUnedited":              "installs Django, Celery and FastAPI",
	"sim/internal/suites/languages TestRedisson2RunsThroughItsSentinels":       "installs Redisson 2.2.12",
	"sim/internal/suites/languages TestRightUsesPassTheDefaultTest":            "the default test of a library takes minutes",
	"sim/internal/suites/languages TestSoundLocks":                             "the default test of a Python, Node or Java lock takes minutes",
	"sim/internal/suites/languages TestTheNamedCompilerWorksBesideTypeScript7": "installs two versions of TypeScript",
	"sim/internal/suites/languages TestThePresetSurvivesNoMoreThanRedisson":    "the guarantee of Redisson takes over 45 minutes",
	"sim/internal/suites/languages TestTypeScript5TakesBothKindsOfImport":      "installs TypeScript 5",
	"sim/internal/suites/languages TestTypeScriptRunsOnTsx":                    "installs TypeScript 7 and tsx",
	"sim/internal/suites/packages TestVitestAndJest":                           "installs Vitest and Jest",
	"sim/internal/suites/presets TestPresetsAgreeWithTheRealLocks":             "installs redis-py and Redisson, and runs them live for minutes",
	"sim/internal/suites/presets TestWorkersOfLibrariesFollowTheProtocol":      "installs packages with npm, pip and Maven",
}

// OnlyAtNight skips a test of [Exceptions] on a push.
func OnlyAtNight(t Test) {
	t.Helper()
	if !atNight() {
		t.Skip("runs every night; set " + NightlyEnv + "=" + Full + " to run it now")
	}
}
