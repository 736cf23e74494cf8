package store

import (
	"cmp"
	"strings"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

// This file gives older results the fields of the present version.

// oldInherent has the sentences as they were stored.
var oldInherent = map[string]results.InherentCode{
	"inherent to leases: only the fence prevents the harm":   results.FencingHelps,
	"inherent to leases: the fence keeps it from doing harm": results.FencingHelped,
	"no lock on this Redis holds":                            results.NothingHelps,
}

// laterNames has the defects that have taken violations from each name, up to version 11.
var laterNames = map[string]string{
	"acquire-leaves-key":     "data-in-key ignores-context nested-acquire release-leaves-key stale-queue-entry",
	"acquire-not-idempotent": "acquire-leaves-key",
	"check-then-delete":      "unchecked-release",
	"check-then-extend":      "unchecked-renewal",
	"data-in-key":            "start-resets-key",
	"early-release":          "zero-lease",
	"enters-without-grant":   "early-release non-atomic-acquire",
	"fails-open":             "enters-without-grant",
	"false-alarm":            "absolute-expiry stale-read",
	"gives-up-early":         "shrinking-lease",
	"long-backoff":           "ignores-context stale-queue-entry",
	"loss-not-reported":      "no-deadline",
	"missed-wakeup":          "blocked-connection",
	"no-expiry":              "data-in-key key-leak livelock zero-lease",
	"no-renewal":             "zero-lease",
	"non-atomic-acquire":     "stale-read waiter-renews-key",
	"rare-renewal":           "renewal-stops",
	"release-leaves-key":     "acquire-leaves-key acquire-not-idempotent data-in-key release-not-retried release-under-ended-context stale-read",
	"release-not-retried":    "cross-slot missed-failover",
	"renewal-drops-expiry":   "data-in-key key-leak",
	"renewal-retakes-key":    "data-in-key",
	"renewal-stops":          "missed-failover rare-renewal",
	"retry-storm":            "ignores-context",
	"reused-token":           "non-atomic-acquire",
	"shared-token":           "non-atomic-acquire",
	"sticky-error":           "livelock missed-failover",
	"unchecked-release":      "check-then-delete start-resets-key",
	"unchecked-renewal":      "check-then-extend data-in-key reused-token start-resets-key",
	"waiter-deletes-key":     "start-resets-key",
	"waiter-renews-key":      "check-then-extend",
	"zero-lease":             "early-release",
}

// laterCaps is laterNames for the versions 11 and 12, and adds to it for earlier ones.
var laterCaps = map[string]string{"renewal-stops": "low-cap silent-cap", "false-alarm": "low-cap"}

func upgrade(r *results.Results) {
	for i := range r.Defects {
		translate(&r.Defects[i].Cause, r.Version)
	}
	hasCodes := r.Version >= 5
	if !hasCodes && r.Determinism != nil && r.Made != nil {
		r.Determinism.Requested = strings.Contains(r.Made.Command, " -check-determinism ")
	}
	for _, sc := range r.Scenarios {
		for i := range sc.Strategies {
			s := &sc.Strategies[i]
			if s.Guarantee == "" {
				addGuarantee(s)
			}
			if !hasCodes {
				addCodes(s)
			}
			if r.Version < 8 {
				nameRules(s)
			}
			for _, x := range s.Explained {
				for i := range x.Causes {
					translate(&x.Causes[i], r.Version)
				}
			}
		}
	}
}

// translate gives a cause its present names. Before version 12, the name in Suspected accepted a proven defect too.
func translate(why *results.Cause, version int) {
	if later := laterNames[why.Name]; version < 11 && later != "" {
		why.NowNamed = strings.Fields(later)
	}
	if version < 13 {
		why.NowNamed = append(why.NowNamed, strings.Fields(laterCaps[why.Name])...)
	}
	if version < 12 && why.Kind == "defect" && why.Suspected != "" {
		why.NowNamed = append(why.NowNamed, why.Name)
	}
}

// nameRules completes the causes that stand in a library. The word "library" then had the limits of "minor".
func nameRules(s *results.Strategy) {
	for _, x := range s.Explained {
		for i, why := range x.Causes {
			if why.Library.Package != "" {
				x.Causes[i].RuleName, x.Causes[i].NeedsName = check.OldRuleName(why.Name, why.Evidence), why.Severe
			}
		}
	}
}

// addGuarantee completes a cell that has only a verdict.
func addGuarantee(s *results.Strategy) {
	s.JudgeGuarantee(s.Verdict != results.Unknown)
	s.Expectation = map[results.Verdict]results.Expectation{
		results.Pass: results.AsExpected, results.Fail: results.Changed, results.Unknown: results.NotAsked,
	}[s.Verdict]
}

func addCodes(s *results.Strategy) {
	s.MissedCode = check.OldReason(cmp.Or(s.NotApplicable, s.Missing))
	s.InherentCode = oldInherent[s.Inherent]
	for i, m := range s.Mismatches {
		s.Mismatches[i].Reason = strings.TrimPrefix(m.Text, s.Name+": ")
	}
	for i, f := range s.Findings {
		s.Findings[i].Code, s.Findings[i].Call = check.OldFinding(f.Class, f.Detail, f.Call)
	}
}
