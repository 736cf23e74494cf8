package verdict

import (
	"testing"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/libraries"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

func passesWithLibrary(why check.Attribution) bool {
	accepts := Terms{Lock: lockinfo.Lock{Accept: []string{lockinfo.Library}}, Forbidden: []string{"orphan"}}
	return !Fails(Rule(check.Violation{Property: "orphan", Causes: []check.Attribution{why}}, accepts))
}

var releaseOfRedisPy = stack.Library{Package: "redis", Version: "8.0.0", Line: "lock.py:9", Func: "release"}

func TestLibraryAcceptsOnlyAListedFlaw(t *testing.T) {
	for name, change := range map[string]func(*check.Attribution){
		"the flaw":              func(*check.Attribution) {},
		"another function":      func(why *check.Attribution) { why.Library.Func = "locked" },
		"another rule":          func(why *check.Attribution) { why.RuleName = "another" },
		"another defect":        func(why *check.Attribution) { why.Name = "release-leaves-key" },
		"another major version": func(why *check.Attribution) { why.Library.Version = "80.2.1" },
		"no version":            func(why *check.Attribution) { why.Library.Version = "" },
		"another package":       func(why *check.Attribution) { why.Library.Package = "myredis" },
		"too much harm":         func(why *check.Attribution) { why.Severe, why.NeedsName = true, true },
	} {
		why := check.Attribution{Name: "release-not-retried", RuleName: "failed-release", Library: releaseOfRedisPy}
		change(&why)
		if passes := passesWithLibrary(why); passes != (name == "the flaw") {
			t.Errorf("%s: it passes: %v", name, passes)
		}
		if !Fails(Rule(check.Violation{Property: "orphan", Causes: []check.Attribution{why}}, Terms{})) {
			t.Errorf("%s passes although nothing is accepted", name)
		}
	}
}

// aFileOf has a file of each library.
var aFileOf = map[string]stack.Library{
	"redis-py":           {Package: "redis", Line: "lock.py:1"},
	"redislock":          {Package: "github.com/bsm/redislock", Line: "redislock.go:1"},
	"Redisson":           {Package: "redisson", Line: "RedissonLock.java:1"},
	"redlock":            {Package: "redlock", Line: "dist/index.js:1"},
	"redsync":            {Package: "github.com/go-redsync/redsync/v4", Line: "mutex.go:1"},
	"ShedLock":           {Package: "shedlock-core", Line: "KeepAliveLockProvider.java:1"},
	"Spring Integration": {Package: "spring-integration-redis", Line: "RedisLockRegistry.java:1"},
}

func TestEvidenceDecidesNoFlaw(t *testing.T) {
	for _, l := range libraries.All() {
		for _, flaw := range l.Flaws {
			for _, version := range l.Tested {
				at := aFileOf[l.Name]
				at.Version, at.Func = version, append(flaw.In, "any")[0]
				for _, rule := range flaw.Rules {
					if !passesWithLibrary(check.Attribution{Name: flaw.Defect, RuleName: rule, Evidence: "other words", Library: at}) {
						t.Errorf("%s %s: %s/%s is not accepted", l.Name, version, flaw.Defect, rule)
					}
				}
			}
		}
	}
}

func TestAnOlderShardKeepsItsFlaws(t *testing.T) {
	for _, severe := range []bool{false, true} {
		why := check.Attribution{Name: "release-not-retried", Evidence: "A's release failed, and was not repeated in time", Severe: severe, Library: releaseOfRedisPy}
		sum := NewSum()
		sum.Explained["orphan"] = results.Breach{First: check.Violation{Causes: []check.Attribution{why}}}
		if sum.Upgrade(6); passesWithLibrary(sum.Explained["orphan"].First.Causes[0]) == severe {
			t.Errorf("a flaw that is severe: %v has another verdict", severe)
		}
	}
}
