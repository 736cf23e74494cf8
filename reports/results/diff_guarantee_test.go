package results

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/guarantee"
)

// guaranteed returns a whole test whose guarantee has these limits.
func guaranteed(limits ...Limit) Results {
	rows := []GuaranteeRow{{Fault: Crash, TwoHolders: NotSeen, OthersWait: FromStart, WaitMS: 30_100}}
	return Results{
		Scenarios:  []Scenario{{Name: "crash", Strategies: []Strategy{{Name: "mine", Verdict: Pass, Guarantee: Holds}}}},
		Guarantees: []LockGuarantee{{Strategy: "mine", MaxWorkMS: 2000, WorkMS: 2000, Limits: limits, Rows: rows}},
	}
}

func pauseLimit(safeMS, breaksMS float64) Limit {
	return Limit{Kind: guarantee.Pause, SafeMS: safeMS, BreaksMS: breaksMS}
}

func TestALimitThatFallsFailsTheBaseline(t *testing.T) {
	usual := pauseLimit(27_000, 28_000)
	jittered := func(l Limit) Limit { l.Varies = true; return l }
	for name, c := range map[string]struct {
		was, is Limit
		want    Verdict
	}{
		"unchanged":                      {usual, usual, Pass},
		"a cut lease":                    {usual, pauseLimit(980, 1000), Fail},
		"a second more work":             {usual, pauseLimit(26_000, 27_000), Fail},
		"within the precision":           {pauseLimit(27_000, 27_100), pauseLimit(26_000, 27_000), Pass},
		"a rise":                         {usual, pauseLimit(56_000, 58_000), Pass},
		"not seen becomes a limit":       {pauseLimit(60_000, 0), usual, Fail},
		"a limit beyond what was tried":  {pauseLimit(20_000, 0), usual, Pass},
		"a limit becomes not seen":       {usual, pauseLimit(60_000, 0), Pass},
		"not seen, with a shorter lease": {pauseLimit(60_000, 0), pauseLimit(6000, 0), Pass},
		"another margin for jitter":      {jittered(pauseLimit(14_000, 16_000)), jittered(pauseLimit(12_500, 15_000)), Pass},
		"a fall with jitter":             {jittered(pauseLimit(14_000, 16_000)), jittered(pauseLimit(11_000, 13_000)), Fail},
		"no longer measured":             {usual, Limit{Kind: guarantee.Pause, Unknown: "nobody got the lock"}, Unknown},
		"no longer there":                {usual, Limit{Kind: guarantee.Work}, Unknown},
		"measured for the first time":    {Limit{Kind: guarantee.Pause, Unknown: "nobody got the lock"}, usual, Pass},
	} {
		if got := Compare(guaranteed(c.was), guaranteed(c.is)).Verdict(); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestABaselineJudgesTheWholeGuarantee(t *testing.T) {
	threshold := func(status ThresholdStatus) []Threshold {
		return []Threshold{{Strategy: "mine", Name: "wait", Status: status}}
	}
	for name, c := range map[string]struct {
		change func(older, newer *Results)
		want   Verdict
	}{
		"a partial test":                   {func(_, r *Results) { r.Guarantees, r.Thresholds = nil, threshold(ThresholdNotChecked) }, Pass},
		"a whole test without a guarantee": {func(_, r *Results) { r.Guarantees, r.NoGuarantee = nil, []string{"mine"} }, Unknown},
		"a row without a limit":            {func(_, r *Results) { r.Guarantees[0].Rows[0].TwoHolders = AtAnyTime }, Fail},
		"a miss in both": {func(a, b *Results) {
			a.Thresholds, b.Thresholds = threshold(ThresholdMissed), threshold(ThresholdMissed)
		}, Fail},
		"a new unknown threshold": {func(_, r *Results) { r.Thresholds = threshold(ThresholdUnknown) }, Unknown},
		"an accepted unknown threshold": {func(a, b *Results) {
			a.Thresholds, b.Thresholds = threshold(ThresholdUnknown), threshold(ThresholdUnknown)
		}, Pass},
		"the work is now declared": {func(r, _ *Results) {
			g := &r.Guarantees[0]
			g.MaxWorkMS, g.WorkMS, g.Limits[0] = 0, 20, pauseLimit(29_000, 30_000)
		}, Pass},
	} {
		older, newer := guaranteed(pauseLimit(27_000, 28_000)), guaranteed(pauseLimit(27_000, 28_000))
		c.change(&older, &newer)
		d := Compare(older, newer)
		if d.AcceptUnknown = true; d.Verdict() != c.want {
			t.Errorf("%s: got %s, want %s", name, d.Verdict(), c.want)
		}
	}
}

func TestAWaitThatGrowsBeyondItsPrecisionFails(t *testing.T) {
	for _, c := range []struct {
		factor float64
		varies bool
		want   Verdict
	}{{0.5, false, Pass}, {1.05, false, Pass}, {1.1, false, Fail}, {1.2, true, Pass}, {1.3, true, Fail}} {
		newer := guaranteed(Limit{Kind: guarantee.Crash, Varies: c.varies})
		newer.Guarantees[0].Rows[0].WaitMS *= c.factor
		if got := Compare(guaranteed(), newer).Verdict(); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestOnlyTheLimitsOfOneSearchAreCompared(t *testing.T) {
	for _, c := range []struct {
		was, is int
		want    Verdict
	}{{8, 13, Pass}, {12, 13, Pass}, {13, 12, Pass}, {12, 12, Fail}, {13, 13, Fail}, {13, 14, Fail}} {
		older, newer := guaranteed(pauseLimit(27_000, 28_000), Limit{Kind: guarantee.Partition}), guaranteed(pauseLimit(980, 1000))
		older.Version, newer.Version = c.was, c.is
		newer.Guarantees[0].Rows[0].TwoHolders = AtAnyTime
		d := Compare(older, newer)
		if isNamed := slices.Contains(d.Guarantees[0].NotComparable, guarantee.Pause); d.Verdict() != c.want || isNamed != (c.want == Pass) {
			t.Errorf("from version %d to %d: got %s with %+v, want %s", c.was, c.is, d.Verdict(), d.Guarantees, c.want)
		}
	}
}
