//go:build ci

package languages

import (
	"regexp"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// Old and new nodes run side by side during a deployment. This applies the fix as it is printed.
func TestAFixThatReplacesTheProviderKeepsTheKey(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	withProvider := func(code string) outcome {
		const settings = `var connections = Connections.to(env); String environment = "prod", prefix = "shop"; `
		edit := [2]string{"var provider =", settings + "var provider = " + code + "; var unused ="}
		return useOf(t, misuse{Library: "ShedLock"}.library(), [][2]string{edit}, "pause-before-write")
	}
	old := withProvider("new RedisLockProvider(connections, environment, prefix)")
	if len(old.ofCaller()) == 0 {
		t.Fatalf("the old provider has no defect:\n%s", old.printed)
	}
	fixed := withProvider(regexp.MustCompile(`new \S+\.build\(\)`).FindString(old.ofCaller()[0].Repair))
	before, after := old.Scenarios[0].Strategies[0].Probed.Key, fixed.Scenarios[0].Strategies[0].Probed.Key
	if !strings.HasPrefix(before, "shop:prod:") || after != before || len(fixed.ofCaller()) > 0 {
		t.Errorf("the key is %q before the fix, and %q after it:\n%s", before, after, fixed.printed)
	}
}
