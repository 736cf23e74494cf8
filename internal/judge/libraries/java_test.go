package libraries_test

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/libraries"
)

func TestOnlyTheLockOfSpringIntegrationsCoreIsKnown(t *testing.T) {
	for line, want := range map[string]string{"LockRegistry.java:1": "Spring Integration", "LockRegistryLeaderInitiator.java:1": ""} {
		at := stack.Library{Package: "spring-integration-core", Version: "6.5.3", Line: line, Func: "executeLocked"}
		if got := libraries.Owner(check.Attribution{Name: "release-not-retried", RuleName: "failed-release", Library: at}); got != want {
			t.Errorf("%s has the flaw of %q, want %q", line, got, want)
		}
	}
}

func TestOnlyARedissonThatResendsIsToldToUpgrade(t *testing.T) {
	for version, upgrades := range map[string]bool{"3.27.2": true, "3.36.0": true, "3.37.0": false, "4.8.0": false} {
		at := stack.Library{Package: "redisson", Version: version, Line: "RedissonLock.java:1", Func: "tryLock"}
		if got := adviceOn("acquire-not-idempotent", "copy-counted", at, true).String(); strings.Contains(got, "upgrade") != upgrades {
			t.Errorf("%s: %q", version, got)
		}
	}
}

func TestOnlyAnOldRedissonIsToldToAskThePrimary(t *testing.T) {
	for version, asksReplica := range map[string]bool{"2.2.12": true, "3.27.2": false, "4.8.0": false} {
		at := stack.Library{Package: "redisson", Version: version, Line: "RedissonLock.java:1", Func: "tryLock"}
		if got := adviceOn("loss-not-reported", "no-notice", at, true).String(); strings.Contains(got, "ReadMode.MASTER") != asksReplica {
			t.Errorf("%s: %q", version, got)
		}
	}
}
