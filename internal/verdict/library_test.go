package verdict

import (
	"testing"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
)

func TestLibraryAcceptsOnlyAListedFlaw(t *testing.T) {
	for name, change := range map[string]func(*check.Attribution){
		"the flaw":              func(*check.Attribution) {},
		"another function":      func(why *check.Attribution) { why.Library.Func = "locked" },
		"another reason":        func(why *check.Attribution) { why.Evidence = "A's release left its key" },
		"another defect":        func(why *check.Attribution) { why.Name = "release-leaves-key" },
		"another major version": func(why *check.Attribution) { why.Library.Version = "80.2.1" },
		"no version":            func(why *check.Attribution) { why.Library.Version = "" },
		"another package":       func(why *check.Attribution) { why.Library.Package = "myredis" },
		"too much harm":         func(why *check.Attribution) { why.Severe = true },
	} {
		why := check.Attribution{
			Name: "release-not-retried", Evidence: "A's release failed, and was not repeated in time",
			Library: stack.Library{Package: "redis", Version: "8.0.0", Line: "lock.py:9", Func: "release"},
		}
		change(&why)
		v := check.Violation{Property: "orphan", Causes: []check.Attribution{why}}
		accepts := Terms{Lock: lockinfo.Lock{Accept: []string{lockinfo.Library}}, Forbidden: []string{"orphan"}}
		if fails := Fails(Rule(v, accepts)); fails == (name == "the flaw") {
			t.Errorf("%s: it fails: %v", name, fails)
		}
		if !Fails(Rule(v, Terms{})) {
			t.Errorf("%s passes although nothing is accepted", name)
		}
	}
}
