package libraries_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/libraries"
)

func TestFilesNameKnownRules(t *testing.T) {
	for _, l := range libraries.All() {
		check := func(defects, rules []string) {
			var known []string
			for _, name := range defects {
				entry, found := cause.Lookup(name)
				if !found {
					t.Errorf("%s: %s is no defect", l.Name, name)
				}
				for _, r := range entry.Rules {
					known = append(known, r.Name)
				}
			}
			for _, name := range rules {
				if !slices.Contains(known, name) {
					t.Errorf("%s: %v has no rule %s", l.Name, defects, name)
				}
			}
		}
		for _, c := range l.Changes {
			if check(c.Defects, c.Rules); len(c.Summary) > 90 {
				t.Errorf("%s: %q does not fit one line", l.Name, c.Summary)
			}
		}
		for _, f := range l.Flaws {
			if check([]string{f.Defect}, f.Rules); len(f.Rules) == 0 {
				t.Errorf("%s: the flaw %s names no rule", l.Name, f.Defect)
			}
		}
	}
}

func adviceOn(defect, ruleName string, at stack.Library, renews bool) rule.Advice {
	return libraries.Advise(check.Attribution{Name: defect, RuleName: ruleName, Library: at}, rule.Form{}, renews)
}

func TestTheCallerOfAnUnknownLibraryLearnsWhatMustHappen(t *testing.T) {
	lock, wrapper := stack.Library{Package: "acme", Line: "mutex.go:7"}, stack.Library{Package: "acme", Line: "client.go:7"}
	for _, name := range cause.Names(cause.Defect) {
		entry, _ := cause.Lookup(name)
		usual, got := entry.Fix.For(rule.Form{}), adviceOn(name, "", lock, false)
		if got.Summary != usual.Summary || got.Condition != usual.Condition || slices.Equal(got.Steps, usual.Steps) != (entry.Fix.By == rule.Caller) {
			t.Errorf("%s: the caller of a lock gets %q", name, got)
		}
		if got := adviceOn(name, "", wrapper, false); got.String() != usual.String() {
			t.Errorf("%s: the caller of a Redis client gets %q", name, got)
		}
	}
}

func TestALibraryHasOneLanguage(t *testing.T) {
	for line, want := range map[string]history.Language{"dist/index.js:1": history.Node, "__init__.py:1": ""} {
		if got := libraries.Of(stack.Library{Package: "redlock", Line: line}); got.Language != want {
			t.Errorf("redlock/%s is taken for a library in %q", line, got.Language)
		}
	}
}

func TestAShorterLeaseIsAdvisedOnlyWithRenewals(t *testing.T) {
	at := stack.Library{Package: "github.com/go-redsync/redsync/v4", Version: "4.18.1", Line: "mutex.go:1", Func: "Unlock"}
	for _, renews := range []bool{false, true} {
		got := adviceOn("release-not-retried", "failed-release", at, renews).String()
		if strings.Contains(got, libraries.Of(at).Lease) != renews {
			t.Errorf("renews: %v, and the advice is %q", renews, got)
		}
	}
}

func TestOnlyAnOlderVersionIsToldToUpgrade(t *testing.T) {
	for version, upgrades := range map[string]bool{"5.16.0": true, "6.0.2": true, "6.10.0": false, "7.10.1": false, "99.0.0": false} {
		at := stack.Library{Package: "shedlock-provider-redis-spring", Version: version, Line: "RedisLockProvider.java:1", Func: "executeWithLock"}
		if got := adviceOn("unchecked-release", "foreign-key", at, false).String(); strings.Contains(got, "upgrade") != upgrades {
			t.Errorf("%s: %q", version, got)
		}
	}
}

func TestARangeChangesOnlyTheWording(t *testing.T) {
	said := map[string]bool{}
	for _, version := range []string{"6.4.0", "8.2.1"} {
		why := check.Attribution{Name: "release-not-retried", RuleName: "failed-release", Library: stack.Library{Package: "redis", Version: version, Line: "lock.py:1", Func: "release"}}
		if said[libraries.FlawOf(why).Flaw] = true; libraries.Owner(why) == "" {
			t.Errorf("the flaw of %s is not accepted", version)
		}
	}
	if len(said) != 2 || said[""] {
		t.Errorf("the versions have the texts %v", said)
	}
}

func TestALongFixHasAnExample(t *testing.T) {
	redisPy := stack.Library{Package: "redis", Version: "8.2.1", Line: "lock.py:1", Func: "acquire"}
	for want, tt := range map[string]struct {
		at   stack.Library
		form rule.Form
	}{
		"no-renewal":       {},
		"node-example":     {form: rule.Form{Language: history.Node}},
		"asyncio-example":  {form: rule.Form{Language: history.Python, Runs: rule.Asyncio}},
		"redis-py-example": {redisPy, rule.Form{Language: history.Python}},
		"":                 {form: rule.Form{Spec: true}},
	} {
		if got := libraries.Advise(check.Attribution{Name: "no-renewal", Library: tt.at}, tt.form, false).Example; got != want {
			t.Errorf("%+v: the example is %q, want %q", tt, got, want)
		}
	}
}
