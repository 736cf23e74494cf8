//go:build ci

package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/recorded"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// reviewOf runs one seed of scenarios, each a built-in name or the keys of a file.
func reviewOf(t *testing.T, lock string, accept []string, in ...string) wording.Review {
	t.Helper()
	var all []*scenarios.Scenario
	for _, name := range in {
		sc, err := definitionOf(recorded.Case{Scenario: name}).Read()
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, sc)
	}
	s := kit.Lock(lock)
	s.Accept = accept
	return wording.ReviewOf(playSeeds(t, newPool(t), s, 1, all...), lock)
}

func TestAShortCapIsAKnownRisk(t *testing.T) {
	faults := []string{"gc-pause", "crash", "partition", "check-then-extend", "hung-holder", "drift", "odd-lease"}
	for _, lock := range []string{"callers/reports-cap", "callers/declared-timeout", "callers/fixed-timeout"} {
		v := reviewOf(t, lock, nil, append(faults, "expiry")...)
		if !v.Passes() || !slices.ContainsFunc(v.Risks, func(r verdict.Risk) bool { return r.Name == "cap" }) {
			t.Errorf("%s: defects %v, unknown %v, risks %v", lock, v.Open, wording.ScenariosOf(v.Unknown), v.Risks)
		}
		if !slices.Equal(v.Skipped, []string{"expiry"}) {
			t.Errorf("%s: %v do not apply, want only expiry", lock, v.Skipped)
		}
	}
}

// callers/declared-timeout has the printed declaration.
func TestAnUndeclaredCapPrintsItsDeclaration(t *testing.T) {
	v := reviewOf(t, "callers/timeout", nil, "expiry")
	if len(v.Open) != 1 {
		t.Fatalf("the defects are %v", v.Open)
	}
	if fixes := fmt.Sprint(v.Fixes(v.Open[0])); !strings.Contains(fixes, "MaxHold: 15 * time.Second") {
		t.Errorf("the fixes are %s", fixes)
	}
	if unknown := v.Groups()[0].Rows[0].Text; !strings.Contains(unknown, v.Open[0].Name) {
		t.Errorf("the unknown scenario does not point to the defect: %s", unknown)
	}
}

func TestMinorIsTrueOfTheRun(t *testing.T) {
	const resent = "clients: 2\nlease: 3s\nwork: 100ms\nthink: 2s\nfaults: [message: {do: duplicate, on: locking, nth: 2}]\nsections: "
	late := caseNamed(t, "callers/a_late_grant_is_thrown_away").Scenario
	for _, c := range []struct {
		name, lock, scenario, defect string
		isMinor                      bool
	}{
		{"no fault", "discards-late-grant", late, "acquire-leaves-key", false},
		{"an unrelated fault", "discards-late-grant", late + "faults: [hang: {client: all, at: 0s, for: 1s}]", "acquire-leaves-key", false},
		{"a lost reply", "discards-late-grant", "cancelled-acquire", "acquire-leaves-key", true},
		{"many leases", "counts-by-thread", resent + "8", "acquire-not-idempotent", false},
		{"two leases", "counts-by-thread", resent + "2", "acquire-not-idempotent", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			if open := reviewOf(t, c.lock, nil, c.scenario).Open; len(open) != 1 || open[0].Name != c.defect || open[0].Minor != c.isMinor {
				t.Errorf("the defects are %+v", open)
			}
			if passes := reviewOf(t, c.lock, []string{"minor"}, c.scenario).Passes(); passes != c.isMinor {
				t.Errorf("with minor accepted, it passes: %v", passes)
			}
			if !reviewOf(t, c.lock, []string{c.defect}, c.scenario).Passes() {
				t.Error("its name does not accept it")
			}
		})
	}
}

func TestAWaitOfOneRoundTripIsNoLockOut(t *testing.T) {
	const keys = "clients: 1\nsections: 3\nwork: 1s\nthink: 4s\nfaults: [message: {do: duplicate, on: locking, nth: 2}]"
	open := reviewOf(t, "counts-by-thread", nil, keys).Open
	if len(open) != 1 || !open[0].Proof.NobodyWaited || strings.Contains(fmt.Sprint(open[0].Proof.Steps), "locked out") {
		t.Errorf("the defects are %+v", open)
	}
}

func TestANameAcceptsNoSimilarDefect(t *testing.T) {
	v := reviewOf(t, "exists-then-expire", []string{"check-then-extend"}, "check-then-extend")
	if len(v.Accepted) > 0 || len(v.Open) != 1 || v.Open[0].Name != "unchecked-renewal" {
		t.Errorf("the open defects are %v, and the accepted ones %v", v.Open, v.Accepted)
	}
}

func TestStepsShowWhatWentWrong(t *testing.T) {
	const one = "clients: 2\nsections: 1\nthink: 0s\n"
	for _, c := range []struct {
		lock, scenario string
		want           []string
	}{
		{"forms/plain/acquire-leaves-key", one + "work: 1s\nwait: 5s\nfaults: [message: {do: error, part: reply, on: locked}]", []string{"takes the key", "does not get the lock (\"ERR"}},
		{"forms/plain/release-not-retried", "refused-release", []string{"sends EVAL", "MISCONF"}},
		{"forms/plain/renewal-stops", one + "work: 40s\nfaults: [message: {do: error, error: BUSY, on: renewing}]", []string{"sends EVAL", "BUSY"}},
	} {
		open := reviewOf(t, c.lock, nil, c.scenario).Open
		for _, want := range c.want {
			if len(open) == 0 || !strings.Contains(fmt.Sprint(open[0].Proof.Steps), want) {
				t.Errorf("%s: the steps lack %q: %+v", c.lock, want, open)
			}
		}
	}
}

func TestTheProbeSeesAPauseBeforeTheRelease(t *testing.T) {
	for lock, want := range map[string]bool{"sleeps-before-release": true, "sleeps-before-refusal": false} {
		if got := reviewOf(t, lock, nil, "distant-redis").Probed.LateRelease; got != want {
			t.Errorf("%s: got %v", lock, got)
		}
	}
}
