//go:build ci

package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// findingCases has the findings of locks, in their order. A plus joins the names of one finding.
var findingCases = []struct{ lock, scenarios, accept, want string }{
	{"half/constant-token", "flash-sale shared-eviction", "", "shared-token+reused-token"},
	{"half/constant-token", "flash-sale shared-eviction", "shared-token", "reused-token"},
	{"third/one-token-set-nx", "shared-eviction", "", "reused-token"},
	{"half/plain-delete", "eviction redis-restart-kept", "", "unchecked-release+waiter-deletes-key"},
	{"half/trusts-late-grant", "late-grant slow-grant", "", "late-grant-trusted+lease-counted-from-reply"},

	// Consequences.
	{"plain-watch/waiter-extends", "expiry", "", "waiter-renews-key"},
	{"plain-watch/waiter-extends", "expiry", "waiter-renews-key", ""},
	{"short-cap/waiter-extends", "check-then-extend", "", "waiter-renews-key"},
	{"half/enters-after-any-error", "sweep-tiny-a-set1-busy sweep-tiny-a-set1-proxy-error sweep-long-a-set1-proxy-error", "", "fails-open"},
	{"half/enters-after-any-error", "sweep-tiny-a-set1-proxy-error sweep-long-a-set1-proxy-error", "fails-open", ""},
	{"failures/returns-any-error", "failed-work shutdown", "", "error-skips-release"},
	{"plain/never-tells+plain-delete", "expiry", "no-renewal loss-not-reported", "unchecked-release"},
	{"half/release-only-looks", "late-start refused-release cancelled-release", "", "release-leaves-key"},
	{"callers/never-releases", "failed-work refused-release cancelled-release", "", "release-leaves-key"},

	// Independent mistakes.
	{"patient/script-loaded-once+releases-once", "scripts-lost refused-release", "", "script-not-reloaded release-not-retried"},
	{"third/releases-from-renewer", "renewal-fails-once refused-release", "", "release-leaves-key release-not-retried"},
	{"half/releases-under-work+extends-any-key", "check-then-extend cancelled-release", "", "unchecked-renewal release-under-ended-context"},
	{"half/releases-under-work+extends-any-key", "check-then-extend cancelled-release", "unchecked-renewal", "release-under-ended-context"},
	{"half/releases-under-work+extends-any-key", "check-then-extend cancelled-release", "release-under-ended-context", "unchecked-renewal"},

	// No release of this one sends anything, so the line is that of its acquire.
	{"callers/never-releases", "failed-work", "", "release-leaves-key"},
}

func TestOneMistakeGivesOneFinding(t *testing.T) {
	children := newPool(t)
	for _, c := range findingCases {
		t.Run(c.lock+" "+c.accept, func(t *testing.T) {
			on := trial{seeds: 1, children: children, scenarios: scenariosNamed(t, c.scenarios)}
			v, err := on.review(t.Context(), c.lock, strings.Fields(c.accept)...)
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, d := range slices.Concat(v.Serious(), v.Minor()) {
				names := d.Name
				for _, other := range v.CuredWith(d) {
					names += "+" + other.Name
				}
				if got = append(got, names); d.OwnLine() == "" {
					t.Errorf("%s has no line", d.Name)
				}
			}
			if strings.Join(got, " ") != c.want || v.Passes() != (c.want == "") {
				t.Errorf("got %q, and passes is %v; want %q", got, v.Passes(), c.want)
			}
		})
	}
}

// discardedGrant pauses A beyond the lease of its grant. B then has the key, and both A and C are refused.
const discardedGrant = `name: case
summary: A case.
clients: 3
sections: 1
think: 0s
work: 5s
faults:
  - pause: {client: A, for: 71s, on: locked}
  - hang: {client: B, for: 70s, at: 0s}
  - hang: {client: C, for: 72s, at: 0s}
`

// An acquire that enters without a grant has made the same mistake if it has discarded a grant before.
func TestADiscardedGrantAddsNoDefect(t *testing.T) {
	sc, err := scenarios.Parse("case.yaml", []byte(discardedGrant))
	if err != nil {
		t.Fatal(err)
	}
	children := newPool(t)
	for _, style := range kit.Styles {
		got := failingDefects(playSeeds(t, children, kit.Lock(style.Name+"/enters-after-five-tries"), 1, sc))
		if !slices.Equal(got, []string{"enters-without-grant"}) {
			t.Errorf("%s has %q", style.Name, got)
		}
	}
}

func TestACrashProvesAKeyWithoutExpiry(t *testing.T) {
	on := trial{seeds: 1, children: newPool(t), scenarios: scenariosNamed(t, "two-keys crash")}
	v, err := on.review(t.Context(), "plain/no-expiry")
	if err != nil || len(v.Open) == 0 || !slices.Equal(v.Open[0].Proof.Faults, []string{"crash"}) {
		t.Errorf("got %+v, %v", v.Open, err)
	}
}

func scenariosNamed(t *testing.T, names string) (all []*scenarios.Scenario) {
	t.Helper()
	for name := range strings.FieldsSeq(names) {
		all = append(all, builtin(t, name).Scenario)
	}
	return all
}
