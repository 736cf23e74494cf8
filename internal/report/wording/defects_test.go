package wording

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

func TestADisturbedRunIsNotOfferedForAcceptance(t *testing.T) {
	once := func(class string) []results.Finding { return []results.Finding{{Class: class, Count: 1}} }
	for _, tt := range []struct {
		name    string
		cell    results.Strategy
		offered bool
	}{
		{"a stall", results.Strategy{Runs: 1, UnknownRuns: 1, Findings: once(check.Standstill), Missing: "no wait"}, false},
		{"a fault that missed", results.Strategy{Runs: 3, UnknownRuns: 1, Findings: once(check.Missed)}, false},
		{"too few sections", results.Strategy{Runs: 1, UnknownRuns: 1}, true},
		{"a stall, and another unknown run", results.Strategy{Runs: 2, UnknownRuns: 2, Findings: once(check.Standstill)}, true},
		{"a stall, and no story without it", results.Strategy{Runs: 2, UnknownRuns: 1, Findings: once(check.Standstill), Missing: "no wait"}, true},
	} {
		v := verdict.Review{Unknown: []verdict.Item{{Scenario: "expiry", Cell: tt.cell}}}
		if got := v.ToAccept(); (len(got) > 0) != tt.offered {
			t.Errorf("%s: offers %q", tt.name, got)
		}
	}
}

func TestAnOfferNamesWhatMustBeAcceptedWithIt(t *testing.T) {
	failing := func(names ...string) results.Explanation {
		return results.Explanation{Property: "overlap", Causes: Map(names, func(name string) results.Cause {
			return results.Cause{Name: name, Kind: "defect", Fails: true}
		})}
	}
	for _, tt := range []struct {
		beside  string
		offered bool
	}{{"loss-not-reported", true}, {"no-deadline", true}, {"unchecked-release", false}} {
		cell := results.Strategy{Name: "mine", Explained: []results.Explanation{failing("no-renewal", tt.beside)}}
		v := ReviewOf(results.Results{Scenarios: []results.Scenario{{Name: "expiry", Strategies: []results.Strategy{cell}}}}, "mine")
		if offer := "accept " + text.List(v.ToAcceptFor("no-renewal")); strings.Contains(offer, tt.beside) != tt.offered {
			t.Errorf("beside %s: %s", tt.beside, offer)
		}
	}
}
