package verdict

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// ranked returns the defects of violations, each given as "defect@line+defect property fault...". A
// consequence is written "defect<root", a later mistake "defect<<earlier", a rule "defect/rule", and an endless lock-out "ever-stuck".
func ranked(violations ...string) (names []string) {
	for _, d := range defectsOf(violations...) {
		names = append(names, strings.TrimSuffix(d.Name+"<"+d.ConsequenceOf, "<"))
	}
	return names
}

func defectsOf(violations ...string) []results.Defect {
	var r results.Results
	for _, v := range violations {
		words := strings.Fields(v)
		var causes []check.Attribution
		for why := range strings.SplitSeq(words[0], "+") {
			name, line, _ := strings.Cut(why, "@")
			name, after, _ := strings.Cut(name, "<<")
			name, follows, _ := strings.Cut(name, "<")
			name, rule, _ := strings.Cut(name, "/")
			causes = append(causes, check.Attribution{Name: name, RuleName: rule, Source: line, Follows: follows, After: after})
		}
		property, endless := strings.CutPrefix(words[1], "ever-")
		x := Rule(check.Violation{Property: property, Endless: endless, Faults: words[2:], Causes: causes, Outline: []check.Step{{Text: damage}}}, Terms{})
		if property == "panic" { // a finding lists none
			x.Faults = nil
		}
		cell := results.Strategy{Name: "mine", Explained: []results.Explanation{x}}
		r.Scenarios = append(r.Scenarios, results.Scenario{Name: v, Faults: words[2:], Strategies: []results.Strategy{cell}})
	}
	return Defects(r)
}

const damage = "damage: two sold"

func TestTheEarlierMistakeComesFirstAndHasTheDamage(t *testing.T) {
	const shared = "unchecked-release<<renewal-stops lost-update pause"
	for name, tt := range map[string]struct {
		alone []string
		want  string // in the order of the report; ! marks a proof with the damage
	}{
		"a milder cause":          {[]string{"renewal-stops orphan message"}, "renewal-stops! unchecked-release"},
		"a proof of its own":      {[]string{"renewal-stops orphan message", "unchecked-release lost-update pause"}, "renewal-stops! unchecked-release!"},
		"each after the other":    {[]string{"renewal-stops<<unchecked-release overlap message"}, "unchecked-release! renewal-stops!"},
		"one that needs no fault": {[]string{"renewal-stops orphan message", "unchecked-release lost-update"}, "unchecked-release! renewal-stops!"},
	} {
		var got []string
		for _, d := range defectsOf(append(tt.alone, shared)...) {
			if d.Proof.Outline[0].Text == damage {
				d.Name += "!"
			}
			got = append(got, d.Name)
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%s: got %q, want %s", name, got, tt.want)
		}
	}
}

func TestOrderOfDefects(t *testing.T) {
	for name, tt := range map[string]struct {
		violations []string
		want       string
	}{
		"a crash comes before wrong data after a fault, and a minor defect last": {
			[]string{"late-grant-trusted stale-write message", "unchecked-release lost-update pause", "key-leak leak", "panic panic"},
			"panic unchecked-release key-leak late-grant-trusted",
		},
		"wrong data comes before an endless lock-out, and that before one that ends": {
			[]string{"long-backoff stuck crash", "refusal-ignored lost-update delete", "no-expiry ever-stuck crash"}, "refusal-ignored no-expiry long-backoff",
		},
		"two holders after a fault come before a wait without one": {
			[]string{"error-skips-release orphan", "unchecked-release overlap pause"}, "unchecked-release error-skips-release",
		},
		"so do they before a call that waits for too long": {
			[]string{"ignores-context blocked", "no-renewal lost-update pause"}, "no-renewal ignores-context",
		},
		"wrong data without a fault comes before both": {
			[]string{"non-atomic-acquire lost-update", "no-expiry ever-stuck crash"}, "non-atomic-acquire no-expiry",
		},
		"so does it before a panic after a fault": {
			[]string{"panic panic message", "non-atomic-acquire lost-update"}, "non-atomic-acquire panic",
		},
		"the worse harm without a fault comes first": {
			[]string{"unchecked-release foreign-release", "unchecked-release lost-update pause", "non-atomic-acquire lost-update"},
			"non-atomic-acquire unchecked-release",
		},
		"a missing timeout is one finding": {
			[]string{"ignores-context/no-reply stuck message", "long-backoff/late-retry stuck message", "sticky-error/late-timeout stuck message"},
			"sticky-error ignores-context<sticky-error long-backoff<sticky-error",
		},
		"it explains no long pause": {
			[]string{"long-backoff/asleep stuck crash", "long-backoff/late-retry stuck message", "sticky-error/late-timeout stuck message"}, "long-backoff sticky-error",
		},
		"a common fault comes before a rare one": {
			[]string{"check-then-delete lost-update message", "fails-open overlap refuse"}, "fails-open check-then-delete",
		},
		"a mistake comes before a missing feature": {
			[]string{"no-renewal lost-update", "unchecked-release overlap pause"}, "unchecked-release no-renewal",
		},
		"a mistake that needs a rare fault does not": {
			[]string{"no-renewal lost-update", "reused-token overlap message"}, "no-renewal reused-token",
		},
		"a fixed lease and its consequences come before a mistake that breaks no exclusion": {
			[]string{"no-renewal+no-deadline lost-update", "goroutine-leak leak pause"}, "no-renewal no-deadline<no-renewal goroutine-leak",
		},
		"a possible consequence at another line stands alone": {
			[]string{"unchecked-release@3 overlap", "waiter-deletes-key@3 overlap pause", "waiter-deletes-key@7 overlap pause"}, "unchecked-release waiter-deletes-key",
		},
		"a fix that is not printed cures nothing": {
			[]string{"renewal-stops+no-deadline overlap pause", "late-grant-trusted overlap message"}, "renewal-stops no-deadline<renewal-stops late-grant-trusted",
		},
		"three mistakes of one release need three changes": {
			[]string{"release-not-retried@9 orphan refuse", "release-under-ended-context@9 orphan", "release-leaves-key@9 orphan"},
			"release-leaves-key release-under-ended-context release-not-retried",
		},
		"a defect that needs a rare fault explains none that needs no fault": {
			[]string{"unchecked-release@9 overlap message", "waiter-deletes-key@9 overlap"}, "waiter-deletes-key unchecked-release",
		},
		"one change cures a constant token and a plain delete": {
			[]string{"reused-token@1 overlap", "unchecked-release@9 overlap pause"}, "unchecked-release reused-token<unchecked-release",
		},
		"a consequence in each run is no finding": {
			[]string{"fails-open overlap refuse", "renewal-stops<fails-open overlap message"}, "fails-open renewal-stops<fails-open",
		},
		"one run in which it stands alone makes it one": {
			[]string{"fails-open overlap refuse", "renewal-stops<fails-open overlap refuse", "renewal-stops overlap message"}, "fails-open renewal-stops",
		},
		"so does an earlier defect that no run proves": {[]string{"renewal-stops<fails-open overlap message"}, "renewal-stops"},
		"a chain of consequences has one root": {
			[]string{"no-deadline@5 overlap partition", "no-renewal+loss-not-reported@5 overlap"},
			"no-renewal no-deadline<no-renewal loss-not-reported<no-renewal",
		},
	} {
		if got := strings.Join(ranked(tt.violations...), " "); got != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
	}
}

func TestTheProofHasTheMildestCondition(t *testing.T) {
	mild, harsh := results.Explanation{Property: "foreign-release"}, results.Explanation{Property: "lost-update", Faults: []string{"pause", "delete"}}
	if compareProofs(mild, harsh) >= 0 {
		t.Error("a proof with two faults is preferred to one without any")
	}
}

func TestCuresAreDefectsWithoutACycle(t *testing.T) {
	var follow func(path []string)
	follow = func(path []string) {
		name := path[len(path)-1]
		if cause.KindOf(name) != cause.Defect || slices.Contains(path[:len(path)-1], name) {
			t.Fatalf("%q ends in a cycle, or in no defect", path)
		}
		entry, _ := cause.Lookup(name)
		for _, next := range slices.Concat(entry.Cures, entry.CuresAtLine) {
			follow(append(slices.Clone(path), next))
		}
	}
	for _, name := range cause.Names(cause.Defect) {
		follow([]string{name})
	}
}

func TestMinorAcceptsOnlyItsList(t *testing.T) {
	terms := Terms{Lock: lockinfo.Lock{Accept: []string{lockinfo.Minor}}}
	var accepted []string
	for _, name := range cause.Names(cause.Defect) {
		if !Fails(Rule(check.Violation{Property: "orphan", Causes: []check.Attribution{{Name: name}}}, terms)) {
			accepted = append(accepted, name)
		}
	}
	// Users' tests rely on this list.
	const want = "acquire-leaves-key acquire-not-idempotent late-grant-trusted lease-counted-from-reply no-margin own-token-trusted release-hides-loss release-not-retried unclaimed-grant"
	if got := strings.Join(accepted, " "); got != want {
		t.Errorf("minor accepts %s", got)
	}
}

func TestOnlyANameAcceptsAConsequence(t *testing.T) {
	prolonged := check.Attribution{Name: "release-not-retried", Follows: "no-expiry", Severe: true}
	for _, tt := range []struct {
		why    check.Attribution
		accept string
		fails  bool
	}{
		{check.Attribution{Name: "renewal-stops", Follows: "fails-open"}, "fails-open", false},
		{check.Attribution{Name: "unexplained", Follows: "fails-open"}, "fails-open", false},
		{check.Attribution{Name: "renewal-stops"}, "fails-open", true},
		{check.Attribution{Name: "renewal-stops", Follows: "late-grant-trusted"}, "minor library", true},
		{prolonged, "minor", true},
		{prolonged, "no-expiry", true},
		{prolonged, "no-expiry minor", false},
	} {
		terms := Terms{Lock: lockinfo.Lock{Accept: strings.Fields(tt.accept)}, Forbidden: []string{"orphan"}}
		if got := Fails(Rule(check.Violation{Property: "orphan", Causes: []check.Attribution{tt.why}}, terms)); got != tt.fails {
			t.Errorf("%+v with %q accepted: fails is %v", tt.why, tt.accept, got)
		}
	}
}

func TestAProofWithFullPollingComesFirst(t *testing.T) {
	skipped, polled := results.Explanation{Property: results.LostUpdate, Rested: true}, results.Explanation{Property: results.Overlap}
	if compareProofs(polled, skipped) >= 0 {
		t.Error("a run with skipped polls is preferred")
	}
}
