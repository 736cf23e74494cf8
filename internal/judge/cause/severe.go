package cause

import (
	"fmt"
	"sort"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// minorLeases is the longest lock-out after a fault that is still minor.
const minorLeases = 3

// markSevere marks the causes of a violation that does too much harm for the words that might accept them.
func markSevere(r *attempt.Run, v *check.Violation) {
	isMinor := func(name string) bool { return byName[name] != nil && byName[name].Minor }
	for i := range v.Causes {
		why := &v.Causes[i]
		inLibrary := why.Library.Package != "" && KindOf(why.Name) != Limit
		if !isMinor(why.Name) && !isMinor(why.Suspected) && !inLibrary {
			continue
		}
		reason, isCommon := severity(r, v)
		why.Severe, why.NeedsName = reason != "", isCommon && inLibrary
		if why.Severe && isMinor(why.Name) {
			why.Evidence += "; that is not minor, because " + reason
			markProlonged(why, r, v)
		}
	}
}

// severity says why a violation is severe, or returns "". isCommon means that a service meets it without bad
// luck: it needs neither a rare fault, nor a deadline that ends while a request is on its way.
func severity(r *attempt.Run, v *check.Violation) (reason string, isCommon bool) {
	harm := check.HarmOf(v.Property)
	locksOut := harm == check.LockedOut && !v.NobodyWaited
	if !locksOut && harm != check.WrongData || r.HasForgotten() && !r.AllFaults.Any() && len(r.Header.Faults) > 0 {
		return "", false
	}
	faults := faultsBehind(r, v)
	length := v.At - max(faults.End(), lockedOutSince(r, v))
	isOnlyLeft := v.Property == "orphan" && r.Traits().TakesOver // the next waiter takes such a key, so its age is no lock-out
	isLong := locksOut && !isOnlyLeft && length > minorLeases*r.LeaseTime()
	switch {
	case !faults.Any():
		return "it needs no fault", isLong || !locksOut || !leftAtDeadline(r, v)
	case isLong:
		return fmt.Sprintf("clients were still locked out %s later", rule.Span(length)), !faults.Where(isRare).Any()
	}
	return "", false
}

func isRare(f *attempt.Fault) bool {
	spec, known := chaos.Lookup(history.FaultName(f.Fired.Fault))
	return known && spec.Rare
}

// leftAtDeadline reports whether the key in the way is that of an acquire whose caller's time was up.
func leftAtDeadline(r *attempt.Run, v *check.Violation) bool {
	key := keyInTheWay(r, v)
	if key == nil {
		if standing := question.KeyAt(r, (lockedOutSince(r, v)+v.At)/2); standing != nil {
			key = standing.Locked
		}
	}
	return key != nil && key.Attempt.Refused != nil && key.Attempt.Refused.HasEndedContext()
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
