package libraries_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/libraries"
)

// allFixes returns the text of each fix, for a lock that keeps its deadline in the key's value.
func allFixes() (texts []string) {
	for _, entry := range cause.Catalogue {
		first := ""
		if entry.Fix.First != nil {
			first = entry.Fix.First(rule.Setup{Traits: history.Traits{TakesOver: true}, Work: time.Duration.String})
		}
		texts = append(texts, first+" "+entry.Fix.For(rule.Form{}).String())
		for _, r := range entry.Rules {
			if r.Fix != nil {
				texts = append(texts, r.Fix.For(rule.Form{}).String())
			}
		}
	}
	for _, l := range libraries.All() {
		for _, c := range l.Changes {
			texts = append(texts, rule.Advice{Summary: c.Summary, Steps: c.Steps, Condition: c.Condition}.String())
		}
	}
	return texts
}

func TestAFixSaysHowToDeployItBesideOldCode(t *testing.T) {
	for change, precaution := range map[string]string{
		`key prefix|another key|key of its own|into the (key,|name)|name the |name of each|sorted set`: rule.StopOldCode,

		`new random token|time the lease`: rule.StopOldCode,
		`(client|Factory) of its own`:     "same database",
		`new random token`:                "append the token",
		`ioredis client`:                  "keyPrefix",
		`config\.setLock|registry\.set`:   "all locks",
		`KeepAliveLockProvider`:           "each job",
		`Builder\(|JedisLockProvider`:     "environment and prefix",
		`automaticExtensionThreshold`:     "short lock",
	} {
		makesChange, matched := regexp.MustCompile(change), false
		for _, fix := range allFixes() {
			if !makesChange.MatchString(fix) {
				continue
			}
			if matched = true; !strings.Contains(strings.ToLower(fix), strings.ToLower(precaution)) {
				t.Errorf("%q lacks %q", fix, precaution)
			}
		}
		if !matched {
			t.Errorf("no fix matches %q", change)
		}
	}
}

func TestRedlock4IsToldToUpgradeBeforeItCallsUsing(t *testing.T) {
	for version, isOld := range map[string]bool{"4.2.0": true, "5.0.0-beta.2": false} {
		at := stack.Library{Package: "redlock", Version: version, Line: "redlock.js:1", Func: "acquire"}
		for _, c := range libraries.Of(at).Changes {
			got := adviceOn(c.Defects[0], "", at, false).String()
			if strings.Contains(got, "upgrade") != (isOld && strings.Contains(got, "using(")) {
				t.Errorf("%s: %q", version, got)
			}
		}
	}
}
