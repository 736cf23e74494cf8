//go:build ci

package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

func TestAProofShowsWhatCausedIt(t *testing.T) {
	children := newPool(t)
	for name, want := range map[string]string{
		"everyday/an_encoded_token":                               `\"<token>\"`,
		"everyday/a_decoded_token":                                "<token>",
		"everyday/a_closed_client_leaves_a_key_without_expiry":    "closes",
		"everyday/an_ACL_stops_a_script_before_its_fencing_token": "removes its key",
	} {
		c := caseNamed(t, name)
		var proofs strings.Builder
		for _, v := range simulate(t, children, c, 1, "").Violations() {
			fmt.Fprintln(&proofs, v.Outline, v.Causes)
		}
		if !strings.Contains(proofs.String(), want) {
			t.Errorf("%s: no proof has %s:\n%s", name, want, &proofs)
		}
	}
}

func TestAnAcceptedPanicIsNotAlsoUnknown(t *testing.T) {
	children := newPool(t)
	c := caseNamed(t, "defects/panic")
	c.Scenario = "late-release"
	run := simulate(t, children, c, 1, "")
	sc, err := definitionOf(c).Read()
	if err != nil {
		t.Fatal(err)
	}
	lock, _ := strategy.LookupInfo(c.Lock)
	if lock.Accept = []string{"panic"}; run.Unknown == "" {
		t.Fatal("the panic has not cut the run short")
	}
	r, err := verdicttest.Decide(runner.Proof(t.Context(), runner.Input{Scenario: sc, Source: c.Source()}, lock, []*verdict.Run{run}, runner.Options{Pool: children}))
	if err != nil || r.Verdict != results.Pass {
		t.Errorf("the verdict is %s (%v), want a pass", r.Verdict, err)
	}
}
