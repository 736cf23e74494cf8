// Package thresholds compares a guarantee with the times that a lock's owner needs, and advises a lease that meets them.
package thresholds

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/guarantee/advice"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// rowOfThreshold has the row of the guarantee that decides each threshold. That of the data needs further rows.
var rowOfThreshold = map[string]results.FaultClass{
	"pause": results.Pause, "outage": results.Outage, "clock-jump": results.ClockJump,
	"wait": results.Crash, "hang": results.LongWork, "data": results.Pause,
}

// thresholdsOf lists the thresholds of a lock, all with the same result.
func thresholdsOf(l lockinfo.Lock, status results.ThresholdStatus, reason string) (all []results.Threshold) {
	for _, name := range l.Thresholds.Declared() {
		all = append(all, results.Threshold{Strategy: l.Name, Name: name, NeededMS: ms(l.Thresholds.Of(name)), Status: status, Reason: reason})
	}
	return all
}

// Unchecked returns the thresholds of a lock for a replay, a filter of subtests or live mode. requested has those of a flag.
func Unchecked(l lockinfo.Lock, requested lockinfo.Thresholds) []results.Threshold {
	all := thresholdsOf(l, results.ThresholdNotChecked, "a replay, a filter of subtests and live mode leave the thresholds out")
	for i, t := range all {
		all[i].Requested = requested.Of(t.Name) > 0
		if len(requested.Declared()) > 0 {
			all[i].Reason += "; run the test in virtual time without -seed, or leave out -thresholds"
		}
	}
	return all
}

// Untried returns the thresholds of a lock whose partial test could not try their faults.
func Untried(l lockinfo.Lock, interrupted bool) []results.Threshold {
	if interrupted {
		return Unmeasured(l, nil, interrupted)
	}
	return withFix(thresholdsOf(l, results.ThresholdUnknown, "the lock could not be probed, or its test has stopped"), resolveResults)
}

// AfterFailure returns the thresholds of a lock that has failed its partial test. toAccept is as for [Unmeasured].
func AfterFailure(l lockinfo.Lock, toAccept []string) []results.Threshold {
	all := Unmeasured(l, toAccept, false)
	for i := range all {
		all[i].Reason = "only a lock that passes its scenarios gets its thresholds checked"
	}
	return all
}

const resolveResults = "resolve the results that fail or are unknown; -v lists them"

// Unmeasured returns the thresholds of a lock whose whole test has given no guarantee. toAccept has the entries
// that its accept list lacks for a pass.
func Unmeasured(l lockinfo.Lock, toAccept []string, interrupted bool) []results.Threshold {
	reason, fix := "only a lock that passes its whole test gets a guarantee", resolveResults
	switch {
	case len(toAccept) > 0:
		fix = "fix or accept " + text.List(toAccept)
	case interrupted:
		reason, fix = "the test ended before it had measured that", "let the test run to its end"
	}
	return withFix(thresholdsOf(l, results.ThresholdUnknown, reason), fix)
}

func withFix(all []results.Threshold, fix string) []results.Threshold {
	for i := range all {
		all[i].Fix = fix
	}
	return all
}

// Check has all that decides the thresholds of one lock.
type Check struct {
	advice.Measured
	Accepted []results.Defect // their proofs replay some misses
}

// Judge returns the result of each threshold.
func (c Check) Judge() []results.Threshold {
	all := c.judgeEach()
	c.adviseLease(all)
	for i, t := range all {
		all[i].MeetsGuaranteed = t.Status == results.ThresholdMissed && t.GuaranteedMS > 0 && c.meets(t.Name, t.GuaranteedMS)
	}
	return all
}

// meets reports whether the lock would meet another value of one threshold.
func (c Check) meets(name string, neededMS float64) bool {
	t := results.Threshold{Name: name, NeededMS: neededMS}
	c.judge(&t)
	return t.Status == results.ThresholdMet
}

// judgeEach leaves the fix of a missed threshold empty if another lease would help.
func (c Check) judgeEach() []results.Threshold {
	all := thresholdsOf(c.Lock, results.ThresholdUnknown, "")
	for i := range all {
		c.judge(&all[i])
	}
	return all
}

func (c Check) judge(t *results.Threshold) {
	switch row, exists := c.Guarantee.Row(rowOfThreshold[t.Name]); {
	case !exists:
		t.Reason, t.Fix = "this kind of lock has no such limit", "remove the threshold"
	case t.Name == "wait":
		c.judgeWait(t, row)
	case t.Name == "hang":
		c.judgeHang(t, row)
	case t.Name == "data":
		c.judgeData(t, row)
	default:
		c.judgeFault(t, row)
	}
}

// judgeFault decides whether the lock keeps one holder through a fault. It leaves Fix empty if another lease would help.
func (c Check) judgeFault(t *results.Threshold, row results.GuaranteeRow) {
	limit, harm := c.Guarantee.LimitOf(row), "two holders"
	if c.Lock.Permits > 1 {
		harm = "too many holders"
	}
	t.GuaranteedMS = limit.SafeMS
	switch isCovered := t.NeededMS <= limit.SafeMS; {
	case limit.OnOlderKey:
		t.GuaranteedMS, t.Reason, t.Fix = 0, limit.Unknown, "remove the threshold"
	case limit.Unknown != "":
		t.Reason, t.Fix = limit.Unknown, resolveRun
		if usual := 2 * c.Lease(); t.NeededMS > usual {
			t.Fix = "a run with so long a fault may be too large; try a threshold of " + guarantee.FormatMS(usual)
		}
	case row.WithWork && c.Lock.MaxWork > 0:
		work, _ := c.Guarantee.Limit(guarantee.Work)
		t.Status, t.Reason = results.ThresholdMissed, "the declared work alone exceeds the limit of "+guarantee.FormatMS(work.SafeMS)
		t.GuaranteedMS, t.Replay = 0, work.Replay
	case isCovered && len(row.Also) > 0:
		t.Reason = text.List(row.Also) + " led to " + harm + " in another run, and the shortest such " + t.Name + " is not known"
		t.GuaranteedMS, t.Replay, t.Fix = 0, c.replayOfDefect(row.Also), cmp.Or(fixDefects(row.Also), avoidRisks(row.Also))
	case isCovered && row.WithWork:
		t.Reason = "the limit of " + guarantee.FormatMS(limit.SafeMS) + " is for the work and the " + t.Name + " together"
		t.Fix = c.askForWork()
	case isCovered:
		t.Status = results.ThresholdMet
	case row.TwoHolders == results.NotSeen:
		t.Reason = "no " + t.Name + " longer than " + guarantee.FormatMS(limit.SafeMS) + " could be tried"
		t.Fix = "lower the threshold to " + guarantee.FormatMS(limit.SafeMS) + ", or test a longer " + t.Name + " in a scenario of your own"
	case row.TwoHolders == results.AtAnyTime:
		t.Status, t.Reason = results.ThresholdMissed, "any "+t.Name+" can lead to "+harm+", however short"
		t.Replay = cmp.Or(limit.Replay, c.replayOfDefect(row.Through))
		t.Fix = cmp.Or(fixDefects(row.Through), "no lease helps; the replay shows how the next client gets in")
	default:
		if t.Status, t.Replay = results.ThresholdMissed, limit.Replay; !c.endsWithLease(row) {
			t.Fix = fixDefects(row.Through)
		}
		t.Reason = "the guarantee covers only " + guarantee.FormatMS(limit.SafeMS) + ", and a run with " + guarantee.FormatMS(limit.BreaksMS) + " had " + harm
	}
}

// judgeWait decides whether the next client gets in soon enough after a crash.
func (c Check) judgeWait(t *results.Threshold, row results.GuaranteeRow) {
	limit, _ := c.Guarantee.Limit(guarantee.Crash)
	switch {
	case row.OthersWait == "":
		t.Reason, t.Fix = cmp.Or(limit.Unknown, "the wait after a crash could not be measured"), resolveRun
	case row.OthersWait == results.Unbounded:
		t.Status, t.Reason = results.ThresholdMissed, "after a crash, no other client got the lock"
		t.Replay = cmp.Or(c.replayOfDefect(row.Longer), limit.Replay)
		t.Fix = cmp.Or(fixDefects(row.Longer), c.askForTTL(t.NeededMS))
	case row.WaitMS > t.NeededMS:
		t.Status, t.Reason = results.ThresholdMissed, "after a crash, others wait up to "+guarantee.FormatMS(row.WaitMS)
		t.GuaranteedMS, t.Replay = row.WaitMS, limit.Replay
	case len(row.Longer) > 0:
		t.Reason = "with " + text.List(row.Longer) + ", others waited longer than " + guarantee.FormatMS(row.WaitMS) + ", and no bound is known"
		t.Replay, t.Fix = c.replayOfDefect(row.Longer), cmp.Or(fixDefects(row.Longer), avoidRisks(row.Longer))
	default:
		t.Status, t.GuaranteedMS = results.ThresholdMet, row.WaitMS
	}
}

// judgeHang decides whether the next client gets in soon enough after a holder's work hangs.
func (c Check) judgeHang(t *results.Threshold, row results.GuaranteeRow) {
	limit, isMeasured := c.Guarantee.Limit(guarantee.Hang)
	switch {
	case !isMeasured, limit.Unknown != "", row.OthersWait == "":
		t.Reason, t.Fix = cmp.Or(limit.Unknown, "the wait after a hang could not be measured"), resolveRun
	case row.OthersWait != results.FromStart:
		t.Status, t.Reason = results.ThresholdMissed, "a holder whose work hung for "+guarantee.FormatMS(limit.SafeMS)+" kept the lock all that time"
		t.Replay, t.Fix = limit.Replay, "stop the renewals after a cap, as fenced-capped does; a timeout on the work is not enough, because hung work ignores it"
		if !c.Traits.HasRenewals() {
			t.Fix = c.askForTTL(t.NeededMS)
		}
	case row.WaitMS > t.NeededMS:
		t.Status, t.Reason = results.ThresholdMissed, "after a hang, others wait up to "+guarantee.FormatMS(row.WaitMS)
		t.GuaranteedMS, t.Replay = row.WaitMS, limit.Replay
	default:
		t.Status, t.GuaranteedMS = results.ThresholdMet, row.WaitMS
	}
}

// endsWithLease reports whether a fault does harm only once it has used up the lease, as a jump of the clock does.
func (c Check) endsWithLease(row results.GuaranteeRow) bool {
	jump, _ := c.Guarantee.Limit(guarantee.ClockJump)
	least := guarantee.InherentShare * jump.SafeMS
	if row.Fault == results.Outage && c.Traits.HasRenewals() {
		least /= advice.RetryMargin
	}
	return jump.BreaksMS > 0 && row.LimitMS >= least
}

// replayOfDefect returns the run that proves the worst of these accepted defects, or "".
func (c Check) replayOfDefect(names []string) string {
	for _, d := range c.Accepted {
		if slices.Contains(names, d.Name) {
			return d.Proof.Replay
		}
	}
	return ""
}

// fixDefects advises to fix those of the causes that are no known risks, or returns "".
func fixDefects(causes []string) string {
	names := slices.DeleteFunc(slices.Clone(causes), func(name string) bool {
		entry, _ := cause.Lookup(name)
		return entry.Kind == cause.Limit
	})
	if len(names) == 0 {
		return ""
	}
	return "fix " + text.List(names) + "; to see how, run the test without accepting that"
}

// resolveRun is the next step if a run of the search has left a limit open.
const resolveRun = "test with -v to see what could not be measured, and remove that reason or the threshold"

// avoidRisks is the next step if only known risks leave a threshold open.
func avoidRisks(names []string) string {
	return "see what helps against " + text.List(names) + " with simrun explain, or remove the threshold"
}

// askForTTL advises a TTL that meets the threshold wait, or says that the work needs a longer one.
func (c Check) askForTTL(waitMS float64) string {
	said := "give the key a TTL below " + guarantee.FormatMS(waitMS)
	if !c.Traits.HasRenewals() && c.LeaseForWork() >= waitMS {
		said += ", and renew it, because your work needs longer"
	}
	return said
}

func (c Check) askForWork() string {
	return "declare your longest work; for 2 s, " + lockinfo.HowToDeclareWork(c.Lock.Name, 2*time.Second)
}

func ms(d time.Duration) float64 { return float64(d) / 1e6 }
