package cause_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/recorded"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
)

func reportOf(t *testing.T, c recorded.Case) check.Report {
	t.Helper()
	h, events, err := recorded.Read(c.File())
	if err != nil {
		t.Fatal(err)
	}
	return cause.Of(h, events)
}

// Without any entry, each wrong form stands for a mistake that simrun does not know.
func TestAnUnknownMistakeGetsAnObservation(t *testing.T) {
	catalogue := cause.Catalogue
	cause.Catalogue = nil
	t.Cleanup(func() { cause.Catalogue = catalogue })
	varies := regexp.MustCompile(`\d|\b[A-E]\b|%`)
	observe := func(c recorded.Case) (said string) {
		r := reportOf(t, c)
		for _, v := range slices.Concat(r.Violations, r.Aborts) {
			for _, why := range v.Causes {
				isComplete := why.Observed != "" && why.Invariant != "" && !varies.MatchString(why.Observed)
				if cause.KindOf(why.Name) == cause.Unexplained && !isComplete {
					t.Errorf("%s: got %+v", c.Name, why)
				}
				said += why.Observed + "\n"
			}
		}
		return said
	}
	broken := slices.DeleteFunc(slices.Clone(cases()), func(c recorded.Case) bool { return c.Dies || c.Defects == "" })
	for _, c := range testneeds.AllInCI(t, 4, broken) {
		observe(c)
	}
	for name, want := range map[string]string{
		"unchecked-release":  "a release's DEL removed another client's key",
		"unchecked-renewal":  "a background PEXPIRE changed the TTL of another client's key",
		"release-leaves-key": "a key stayed after its release",
		"long-backoff":       "a waiter was silent for long while nobody held the lock",
		"fails-open":         "a client entered without a key of its own",
	} {
		c, _ := caseWhere(func(c recorded.Case) bool { return c.Name == "forms/"+name })
		if got := observe(c); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestOnlyADefectThatChangesItsRunExplainsMissingEvidence(t *testing.T) {
	for name, want := range map[string]string{"long-backoff": "long-backoff", "goroutine-leak": "", "long-backoff_fixed": ""} {
		c, _ := caseWhere(func(c recorded.Case) bool { return c.Name == "forms/"+name })
		h, events, err := recorded.Read(c.File())
		if err != nil {
			t.Fatal(err)
		}
		h.MinSections = 1000
		if r := cause.Of(h, events); r.Unknown == "" || r.UnknownAfter != want {
			t.Errorf("%s: unknown for %q after %q, want after %q", name, r.Unknown, r.UnknownAfter, want)
		}
	}
}
