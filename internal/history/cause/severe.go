package cause

import (
	"fmt"
	"sort"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/attempt"
	"github.com/lockchaos/simrun/internal/history/cause/rule"
	"github.com/lockchaos/simrun/internal/history/check"
)

// minorLeases is the longest lock-out after a fault that is still minor.
const minorLeases = 3

// markSevere marks the causes of a violation that does too much harm for the words that might accept them.
func markSevere(r *attempt.Run, v *check.Violation) {
	isMinor := func(name string) bool { return byName[name] != nil && byName[name].Minor }
	for i := range v.Causes {
		if why := &v.Causes[i]; isMinor(why.Name) || isMinor(why.Suspected) || why.Library.Package != "" {
			reason := severity(r, v)
			why.NeedsName = reason != "" && why.Library.Package != ""
			if why.Severe = reason != ""; why.Severe && isMinor(why.Name) {
				why.Evidence += "; that is not minor, because " + reason
			}
		}
	}
}

// severity says why a violation is severe, or returns "".
func severity(r *attempt.Run, v *check.Violation) string {
	harm := check.HarmOf(v.Property)
	locksOut := harm == check.LockedOut && !v.NobodyWaited
	if !locksOut && harm != check.WrongData || r.HasForgotten() && !r.AllFaults.Any() && len(r.Header.Faults) > 0 {
		return ""
	}
	faults := faultsBehind(r, v)
	if !faults.Any() {
		return "it needs no fault"
	}
	if length := v.At - max(faults.End(), lockedOutSince(r, v)); locksOut && length > minorLeases*r.LeaseTime() {
		return fmt.Sprintf("clients were still locked out %s later", rule.Span(length))
	}
	return ""
}

// faultsBehind returns the faults that may have led to a violation. A fault can leave state behind, so all earlier
// ones count, unless the history shows the whole mistake.
func faultsBehind(r *attempt.Run, v *check.Violation) attempt.Faults {
	fired := r.AllFaults[:sort.Search(len(r.AllFaults), func(i int) bool { return r.AllFaults[i].Fired.At > v.At })]
	if key := keyInTheWay(r, v); key != nil && key.Attempt.DiscardedGrant(key) {
		return fired.Where(func(f *attempt.Fault) bool { return f.Until >= key.Attempt.Asked.At })
	}
	return fired
}

// lockedOutSince returns when a lock-out began. A key that a release has left keeps the others out
// even while its owner enters again.
func lockedOutSince(r *attempt.Run, v *check.Violation) int64 {
	since := v.At
	if p, _ := check.Lookup(v.Property); p.Unit == check.Nanoseconds {
		since -= v.Size
	}
	if key := keyInTheWay(r, v); key != nil {
		returned := key.Attempt.Log().After(key).First(attempt.By(key.Client, history.Released, history.Refused))
		return min(since, attempt.At(returned))
	}
	return since
}

// keyInTheWay returns the creation of an orphan's key, or nil.
func keyInTheWay(r *attempt.Run, v *check.Violation) *attempt.Event {
	if v.Property != "orphan" {
		return nil
	}
	for _, seq := range v.Events {
		if e := r.Find(seq); e != nil && e.Kind == history.Locked {
			return e
		}
	}
	return nil
}
