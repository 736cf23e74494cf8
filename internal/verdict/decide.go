package verdict

import (
	"slices"

	"github.com/lockchaos/simrun/internal/guarantee/statement"
	"github.com/lockchaos/simrun/internal/guarantee/thresholds"
	"github.com/lockchaos/simrun/reports/results"
)

// Decide judges the facts of a test, and returns its results. The exit code and all reports only show those.
// A test in progress may ask it about the facts so far. baseline may be nil. It changes no lock's own result, so the
// results can be the next baseline.
func Decide(f Facts, baseline *Baseline) results.Results {
	r := results.Results{
		Version: results.SchemaVersion, Made: f.Made, Mode: "sim", Replay: f.Replay, Setup: f.Setup, Determinism: f.Determinism,
		Stopped: f.Stopped, Interrupted: f.Interrupted, NotRun: f.NotRun, VirtualSeconds: f.VirtualSeconds, WallSeconds: f.WallSeconds,
		Scenarios: f.judge(MayWithhold(f, baseline), f.Finished), Sweeps: f.Sweeps, Curves: f.Curves, Choice: f.Choice,
	}
	if f.Live {
		r.Mode = "live"
	}
	r.Defects = defectsWithCode(r)
	for _, l := range f.Limits {
		r.Guarantees = append(r.Guarantees, stateGuarantee(r, l))
	}
	for _, own := range f.Own {
		judgeThresholds(&r, own)
	}
	return conclude(r, baseline, f.Finished)
}

// AgainstBaseline returns stored results with the verdict that their test would have had with a baseline.
func AgainstBaseline(r results.Results, baseline Baseline) results.Results {
	return conclude(r, &baseline, true)
}

// conclude lists the checks of a test. The worst is its verdict.
func conclude(r results.Results, baseline *Baseline, isFinished bool) results.Results {
	r.Checks, r.LeftOut = ownChecks(r, isFinished), leftOutExpectations(r)
	if baseline != nil {
		baseline.apply(&r)
	}
	r.Verdict = worstOf(r.Checks)
	return r
}

func worstOf(checks []results.Check) results.Verdict {
	worst := results.Pass
	for _, c := range checks {
		worst = worst.Worse(c.Verdict())
	}
	return worst
}

func stateGuarantee(r results.Results, l Limits) results.LockGuarantee {
	t := statement.Test{Lock: l.Lock, Traits: *TraitsOf(r, l.Lock.Name), Sweep: SweepOf(r, l.Lock.Name)}
	for _, item := range ItemsOf(r, l.Lock.Name) {
		t.Scenarios = append(t.Scenarios, results.Scenario{Name: item.Scenario, Strategies: []results.Strategy{item.Cell}})
	}
	return t.State(l.Measured)
}

// judgeThresholds adds the thresholds of a lock, and notes if its whole test has given no guarantee.
func judgeThresholds(r *results.Results, own OwnLock) {
	against := func(g results.LockGuarantee) []results.Threshold {
		v := ReviewOf(*r, own.Lock.Name)
		return thresholds.Check{Lock: own.Lock, Guarantee: g, Traits: *v.Probed, Accepted: v.Accepted}.Judge()
	}
	var all []results.Threshold
	switch g := r.GuaranteeOf(own.Lock.Name); {
	case !own.Whole && !own.IsDue:
		all = thresholds.Unchecked(own.Lock, own.Requested)
	case own.Measured != nil:
		all = against(*own.Measured)
	case !own.Whole && own.HasFailed:
		all = thresholds.AfterFailure(own.Lock, ReviewOf(*r, own.Lock.Name).ToAccept())
	case !own.Whole:
		all = thresholds.Untried(own.Lock, r.Interrupted)
	case g == nil:
		all = thresholds.Unmeasured(own.Lock, ReviewOf(*r, own.Lock.Name).ToAccept(), r.Interrupted)
		for _, missed := range thresholds.BeyondLease(own.Lock, TraitsOf(*r, own.Lock.Name), own.Lock.Lease) {
			all[slices.IndexFunc(all, func(t results.Threshold) bool { return t.Name == missed.Name })] = missed
		}
		r.NoGuarantee = append(r.NoGuarantee, own.Lock.Name)
	default:
		all = against(*g)
		g.Headline = statement.HeadlineWithThresholds(*g, all)
	}
	r.Thresholds = append(r.Thresholds, all...)
}

// OfLock returns the verdict on one lock so far, regardless of a baseline.
func OfLock(r results.Results, lock string) results.Verdict {
	return worstOf(slices.DeleteFunc(ownChecks(r, true), func(c results.Check) bool { return c.Strategy != lock }))
}

// OfAgreement is unknown if virtual and live runs differ so much that neither is evidence.
func OfAgreement(a results.Agreement) results.Verdict {
	const enough = 0.95
	if a.Share() < enough {
		return results.Unknown
	}
	return results.Pass
}

// HasSeriousFailure reports whether the results so far fail for more than minor defects. A test in stages then ends.
func HasSeriousFailure(r results.Results) bool {
	failsWithoutCause := func(cell results.Strategy) bool { return cell.Verdict == results.Fail && len(FailingCauses(cell)) == 0 }
	for _, sc := range r.Scenarios {
		if slices.ContainsFunc(sc.Strategies, failsWithoutCause) {
			return true
		}
	}
	isSerious := func(d results.Defect) bool { return d.Fails && !d.Minor && d.ConsequenceOf == "" }
	return slices.ContainsFunc(r.Defects, isSerious)
}
