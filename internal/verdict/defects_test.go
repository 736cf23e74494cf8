package verdict

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

func TestASuspicionIsListedUnlessAnotherRunProvesIt(t *testing.T) {
	in := func(lock string, why results.Cause) results.Scenario {
		why.Fails = true
		x := results.Explanation{Property: "stuck", Causes: []results.Cause{why}}
		return results.Scenario{Strategies: []results.Strategy{{Name: lock, Explained: []results.Explanation{x}}}}
	}
	doubt := in("mine", results.Cause{Name: "unexplained", Kind: "unexplained", Suspected: "long-backoff"})
	for _, c := range []struct {
		lock, proven string
		want         int
	}{{"mine", "long-backoff", 1}, {"mine", "no-renewal", 2}, {"other", "long-backoff", 2}} {
		got := Defects(results.Results{Scenarios: []results.Scenario{doubt, in(c.lock, results.Cause{Name: c.proven, Kind: "defect"})}})
		if len(got) != c.want {
			t.Errorf("with %s of %s: got %+v, want %d findings", c.proven, c.lock, got, c.want)
		}
	}
}

func TestALibrarysChangeForARuleReplacesTheFixOfTheRun(t *testing.T) {
	const ofRun = "delete the key in the release"
	shedLock := stack.Library{Package: "shedlock-provider-redis-spring", Version: "6.10.0", Line: "RedisLockProvider.java:175"}
	for _, c := range []struct {
		in         stack.Library
		rule, want string
	}{
		{shedLock, "key-left", "set lockAtLeastFor to zero"},
		{shedLock, "nothing-sent", ofRun},
		{stack.Library{Package: "acme-lock", Line: "Lock.java:1"}, "key-left", ofRun},
		{stack.Library{}, "key-left", ofRun},
	} {
		why := check.Attribution{Name: "release-leaves-key", RuleName: c.rule, Library: c.in, Invariant: ofRun}
		x := Rule(check.Violation{Causes: []check.Attribution{why}}, Terms{})
		if got := adviceOn(x.Causes[0], results.Strategy{}).Summary; !strings.HasPrefix(got, c.want) {
			t.Errorf("%s in %q: got %q, want %q", c.rule, c.in.Package, got, c.want)
		}
	}
}
