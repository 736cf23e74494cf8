//go:build ci

package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// pair is a lock with two mistakes.
type pair struct {
	style         kit.Style
	first, second kit.Mistake
}

func (p pair) name() string { return p.style.Name + "/" + p.first.Name + "+" + p.second.Name }

// rivals lists the mistakes that replace the same part of a lock, so that one would undo the other.
var rivals = [][]string{
	{"check-then-set", "set-then-expire", "no-expiry", "waiter-extends", "lease-too-long", "lease-too-short", "fails-open", "own-token-unknown"},
	{"enters-on-timeout", "deletes-on-timeout", "ignores-context", "renews-under-acquire"},
	{"extends-any-key", "check-then-extend", "renews-by-set", "resurrects", "renewal-unread", "error-renews", "renewal-too-short", "renewal-drops-expiry"},
	{"error-renews", "error-ends-renewals", "error-aborts"},
	{"no-own-clock", "no-margin"},
	{"never-tells", "held-if-present", "held-from-memory"},
	{"plain-delete", "check-then-delete", "deletes-by-clock", "script-loaded-once"},
	{"releases-under-work", "releases-once", "release-unread"},
	{"renews-after-release", "inner-release-frees"},
	{"late-fence", "fence-expires"},
	{"steals", "endless-backoff"},
}

func (p pair) isIndependent() bool {
	sharesDefect := slices.ContainsFunc(strings.Fields(p.first.Defects), func(name string) bool { return explains(p.second, name) })
	sharesPart := slices.ContainsFunc(rivals, func(names []string) bool {
		return slices.Contains(names, p.first.Name) && slices.Contains(names, p.second.Name)
	})
	return !sharesDefect && !sharesPart
}

// drawnPairs draws 100 locks.
func drawnPairs() (all []pair) {
	rng := engine.Generator(1, "pairs")
	cells := brokenCells()
	for len(all) < 100 {
		a, b := cells[rng.IntN(len(cells))], cells[rng.IntN(len(cells))]
		if p := (pair{a.style, a.mistake, b.mistake}); a.style.Name == b.style.Name && p.isIndependent() {
			all = append(all, p)
		}
	}
	return all
}

// wrongDeclarations are for the styles with a lease of their own, 8 s and 1 min.
var wrongDeclarations = map[string]kit.Mistake{
	"short": {Name: "lease=20s", Defects: "short-lease", Likely: "gc-pause"},
	"long":  {Name: "lease=20s", Defects: "long-lease", Likely: "crash-between-commands"},
}

// misdeclaredPairs combines each wrong declaration with each mistake.
func misdeclaredPairs() (all []pair) {
	for _, c := range brokenCells() {
		declaration, hasOwnLease := wrongDeclarations[c.style.Name]
		replacesLease := slices.Contains([]string{"no-expiry", "lease-too-long", "lease-too-short"}, c.mistake.Name)
		if p := (pair{c.style, declaration, c.mistake}); hasOwnLease && !replacesLease && p.isIndependent() {
			all = append(all, p)
		}
	}
	return all
}

// masked says why the second mistake cannot show beside the first, whatever the lock accepts.
var masked = map[[2]string]string{
	{"renews-under-acquire", "trusts-late-renewal"}: "no renewal is sent",
	{"renews-under-acquire", "renewal-unread"}:      "no renewal is sent",
	{"renews-under-acquire", "renews-by-set"}:       "no renewal is sent",
	{"never-tells", "no-margin"}:                    "the holder is never notified, so the time of the notice does not matter",
	{"lease-too-short", "check-then-delete"}:        "the key is gone before the check",
	{"lease-too-short", "held-if-present"}:          "each key is gone before the check",
	{"lease-too-short", "releases-under-work"}:      "the key is gone before the release",
	{"lease-too-short", "never-tells"}:              "the key is gone before any lock could notice",
	{"constant-token", "held-if-present"}:           "any key has the holder's token",
	{"constant-token", "no-expiry"}:                 "nobody waits",
	{"constant-token", "steals"}:                    "nobody waits",
	{"constant-token", "trusts-late-renewal"}:       "the rival enters before the lease ends",
	{"renewal-drops-expiry", "release-unread"}:      "the key never expires, and a renewal each second sees any other loss first",
}

func TestAcceptingHidesNothingElse(t *testing.T) {
	children := newPool(t)
	for _, p := range testneeds.Sample(t, 87, slices.Concat(misdeclaredPairs(), drawnPairs())) {
		t.Run(strings.ReplaceAll(p.name(), "+", ","), func(t *testing.T) { // -run takes a regular expression
			p.checkAccepting(t, children, p.first, p.second)
			p.checkAccepting(t, children, p.second, p.first)
		})
	}
}

func TestAWrongDeclarationIsTheOnlyDefectOfASoundLock(t *testing.T) {
	children := newPool(t)
	for style, declaration := range wrongDeclarations {
		in := slices.Concat(likelyScenarios(declaration), testneeds.Sample(t, 11, played()))
		if got := review(t, children, kit.Lock(style+"/"+declaration.Name), 1, in...); !slices.Equal(got, []string{declaration.Defects}) {
			t.Errorf("%s fails for %v", style, got)
		}
	}
}

// checkAccepting checks that the lock still fails for the other mistake if it accepts the defects of one.
func (p pair) checkAccepting(t *testing.T, children *pool.Pool, accepted, other kit.Mistake) {
	t.Helper()
	s := kit.Lock(p.name())
	s.Accept = strings.Fields(accepted.Defects)
	if accepted.Name == "no-own-clock" && p.style.Renews() { // its renewals still report a loss
		s.Accept = []string{"no-deadline", "late-grant-trusted"}
	}
	why := masked[[2]string{accepted.Name, other.Name}]
	isOther := cell{style: p.style, mistake: other}.explainedBy
	var r results.Results
	failsForOther := func(seeds int, in []*scenarios.Scenario) bool {
		r = playSeeds(t, children, s, seeds, in...)
		return slices.ContainsFunc(failingDefects(r), isOther)
	}
	likely := likelyScenarios(other)
	fails := failsForOther(1, likely) || failsForOther(gotest.FewSeeds, likely) || why == "" && failsForOther(gotest.FewSeeds, played())
	shows := slices.ContainsFunc(r.Defects, func(d results.Defect) bool { return isOther(d.Name) })
	repeat := testneeds.NightlyEnv + "=" + testneeds.Full + " go test -tags ci ./sim/internal/suites/matrix -run '" + t.Name() + "$'"
	switch {
	case !fails && why == "":
		t.Errorf("accepting %s hides %s, and the lock fails for %v; to repeat: %s", accepted.Name, other.Name, failingDefects(r), repeat)
	case shows && why != "":
		t.Errorf("%s should not show, because %s; to repeat: %s", other.Name, why, repeat)
	}
}
