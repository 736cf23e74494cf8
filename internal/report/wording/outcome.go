package wording

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
)

// Outcome explains the verdict, and so the exit code. A lock can break and pass, so the
// sentence for a pass says why.
func Outcome(r results.Results) string {
	switch {
	case r.Verdict == results.Unknown && r.Interrupted:
		return "interrupted: these results are correct but incomplete"
	case r.Verdict == results.Unknown:
		return "unknown: too little evidence"
	case r.Curves != nil:
		return "the curves are complete; they only compare locks, so no lock fails"
	case r.Verdict == results.Fail:
		return whyRunFails(r)
	}
	return whyRunPasses(r)
}

// isComparison reports whether several locks ran, and all are built in.
func isComparison(r results.Results) bool { return len(Subjects(r)) == 0 }

func checksOf(r results.Results) string {
	if len(r.Scenarios) > 1 {
		return "the checks"
	}
	return "the scenario's checks"
}

func whyRunFails(r results.Results) string {
	var reasons, defective []string
	changed := 0
	ofWhat := " of a sound lock" // unless a scenario expects something else of a lock
	for _, s := range Cells(r) {
		// Scripts look for "not as expected" after a test of the user's lock.
		compared := FailsByDefects(s) && !IsOwn(s.Name)
		if s.Expectation == results.Changed && !compared {
			changed++
			if Named(s) {
				ofWhat = ""
			}
		}
		if FailsByDefects(s) && !slices.Contains(defective, s.Name) {
			defective = append(defective, s.Name)
		}
	}
	builtin := slices.DeleteFunc(slices.Clone(defective), IsOwn)
	defective = slices.DeleteFunc(defective, func(lock string) bool { return !IsOwn(lock) })
	if len(builtin) > 0 {
		reasons = append(reasons, whyBuiltinsFail(r, builtin))
	}
	if len(defective) == 1 {
		reasons = append(reasons, defective[0]+" has "+ReviewOf(r, defective[0]).DefectCount()+" to fix or accept")
	} else if len(defective) > 1 {
		reasons = append(reasons, "defects of "+text.List(defective)+" to fix or accept")
	}
	if unexpected := text.Count(changed, "result") + " not as expected"; changed > 0 && len(reasons) > 0 {
		reasons = append(reasons, unexpected+ofWhat)
	} else if changed > 0 {
		reasons = append(reasons, checksOf(r)+" fail: "+unexpected)
	}
	if len(reasons) == 0 {
		return "a lock is broken, and the scenario does not expect that"
	}
	return strings.Join(reasons, "; ")
}

// whyBuiltinsFail gives no advice, because these locks are not the user's to fix.
func whyBuiltinsFail(r results.Results, locks []string) string {
	said := Subject(locks, "fails", "fail") + " because of a defect"
	if slices.ContainsFunc(r.Scenarios, func(sc results.Scenario) bool { return sc.ChangedBy != "" }) {
		return said + " that these settings expose"
	}
	return said + " that the scenario does not expect"
}

func whyRunPasses(r results.Results) string {
	var named, expected, excused, accepted, unknown bool
	for _, s := range Cells(r) {
		broken := s.Guarantee == results.Broken
		if Named(s) || lacksCauses(Item{Cell: s}) {
			named, expected = true, expected || broken
			continue
		}
		excused, unknown = excused || broken, unknown || s.UnknownReason != ""
		accepted = accepted || len(DefectsOf("", s)) > 0
	}
	for _, s := range r.Sweeps {
		accepted, excused = accepted || len(s.Accepted) > 0, excused || SweptRuns(s)[results.SweptLimit] > 0
	}
	said := "no lock broke"
	switch {
	case accepted:
		said = "no new defect: each violation comes from an accepted defect or an inherent limit of leases"
	case excused:
		said = "no defect found: each violation comes from an inherent limit of leases"
	case expected && isComparison(r):
		return "a comparison of built-in locks: as expected, " + brokenLocks(r)
	case expected:
		return checksOf(r) + " pass: as expected, " + brokenLocks(r)
	case named:
		said = checksOf(r) + " pass: as expected, no lock broke"
	}
	if expected {
		said = checksOf(r) + " pass: each violation is expected, accepted, or an inherent limit of leases"
	}
	if unknown {
		said += "; some results are accepted as unknown"
	}
	return said
}

func brokenLocks(r results.Results) string {
	where := " not safe here"
	if len(r.Scenarios) > 1 {
		where = " broken in some scenarios"
	}
	count, locks := guarantees(r)
	if locks == 1 {
		return StrategyNames(r)[0] + " is" + where
	}
	return locksAre(count[results.Broken], locks) + where
}
