package wording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// Advice returns the remarks that follow the defects or the risks of a lock. details adds the statistics.
func (v Review) Advice(details bool) (notes []Note) {
	add := func(label string, texts ...string) {
		for _, said := range texts {
			if said != "" {
				notes = append(notes, Note{label, said})
			}
		}
	}
	if v.Guarantee != nil && !details {
		return nil // it says all that a short report needs
	}
	switch {
	case v.Alone: // its headline says what it has tried
	case details:
		add("tested", v.ScenarioCounts())
	case v.Passes() && !v.OneScenario():
		add("tested", v.extent())
	}
	// What a test has left out matters once it passes. Until then, a remark must change the next step.
	showsCoverage := details || v.Passes()
	if v.Sweep != nil && !v.Alone && (details || v.SweepUnknown || showsCoverage && isCutShort(*v.Sweep)) {
		add("swept", SweepText(*v.Sweep))
	}
	add("callers", v.callers())
	add("note", v.unseenKey(), v.longLease(), v.crossSlot(), v.lateRelease(), v.starvedRenewals())
	add("note", v.Remarks...)
	add("note", v.requestNotes()...)
	if !showsCoverage {
		add("note", v.needsContext())
		if v.noScenarioApplies() {
			add("gap", v.untested()...)
		}
		return notes
	}
	add("note", v.GoneText(), v.unownedKeys(), UncheckedThresholds(v.Thresholds))
	if !v.OneScenario() {
		add("gap", v.untested()...)
	}
	add("more", v.completeTest())
	if IsOwn(v.Lock) {
		add("seen", v.Seen())
	}
	return notes
}

func (v Review) noScenarioApplies() bool {
	return !slices.ContainsFunc(v.Items, func(i verdict.Item) bool { return i.Cell.Guarantee != results.NotApplicable })
}

// extent says in short what has been tried.
func (v Review) extent() string {
	scenarios := slices.DeleteFunc(slices.Clone(v.Items), func(i verdict.Item) bool {
		return v.IsProofOfSweep(i) || slices.Contains(v.Skipped, i.Scenario)
	})
	said := text.Count(len(scenarios), "scenario")
	if v.Sweep != nil {
		said += ", and " + judgedOf(v.Sweep.Singles(), "single fault", false) + " at the lock's Redis messages"
	}
	if len(v.Skipped) > 0 {
		said += "; " + text.Number(len(v.Skipped)) + " more cannot test this lock (-v says why)"
	}
	return said
}

// completeTest says how to run what the default test leaves out, or returns "".
func (v Review) completeTest() string {
	if v.Sweep == nil || !v.Sweep.ByKind || v.Interrupted {
		return ""
	}
	flags := "-sweep 1"
	switch {
	case v.InGoTest:
		flags = "-simrun.sweep=1"
	case history.LanguageOf(v.Lock) != "" && len(v.Items) > 0 && v.Items[0].Cell.Runs == 1:
		flags += " -seeds 3"
	}
	if gaveUpWorkload(*v.Sweep) {
		return "the sweep gave up some workloads, and -v says why; for the complete test, resolve that and add " + flags
	}
	return "each kind of message got each fault once; for the complete test, add " + flags
}

// isCutShort reports whether a sweep has left out more than repeated messages.
func isCutShort(s results.Sweep) bool {
	return gaveUpWorkload(s) || s.Pairs != nil || s.Singles()[results.SweptUnknown] > 0
}

func gaveUpWorkload(s results.Sweep) bool {
	return slices.ContainsFunc(s.Workloads, func(w results.SweptWorkload) bool { return w.GivenUp != "" })
}

// untested says what the scenarios could not do or check.
func (v Review) untested() (remarks []string) {
	tested := slices.DeleteFunc(slices.Clone(v.Items), func(i verdict.Item) bool {
		mayLackOption := history.LanguageOf(v.Lock) != "" && slices.ContainsFunc(i.Cell.Cannot, history.IsCannotReenter)
		return i.Cell.Guarantee == results.NotApplicable && !mayLackOption
	})
	if slices.ContainsFunc(tested, func(i verdict.Item) bool { return releasesEarly(i.Cell) }) {
		for i := range tested {
			tested[i].Cell.KeyUnused = false
		}
	}
	for _, about := range []func(results.Strategy) string{LimitText, UnjudgedText} {
		for _, items := range GroupBy(tested, func(i verdict.Item) string { return about(i.Cell) }) {
			if remark := about(items[0].Cell); remark != "" {
				remarks = append(remarks, remark+" ("+inScenarios(ScenariosOf(items))+")")
			}
		}
	}
	return remarks
}

func inScenarios(names []string) string {
	if len(names) == 1 {
		return "scenario " + names[0]
	}
	return text.FewScenarios(names)
}

// longLease warns that the lock's long lease kept scenarios from testing it, or returns "".
func (v Review) longLease() string {
	missed := slices.DeleteFunc(slices.Clone(v.Items), func(i verdict.Item) bool { return i.Cell.Missed() != required.LongLease })
	if len(missed) == 0 || v.hasLongLease() {
		return ""
	}
	return "the lock's lease is too long for " + text.Count(len(missed), "scenario") + ", so mistakes may be hidden; pass " + v.form().lease + " to the lock"
}

// needsContext says that the renewals end with the acquire, which may be the adapter's mistake, or returns "".
func (v Review) needsContext() string {
	if v.Probed == nil || !v.Probed.NeedsContext || !IsOwn(v.Lock) {
		return ""
	}
	return "it renews only while " + v.form().acquireLives
}

// lateRelease warns of a pause between the work and the release, or returns "".
func (v Review) lateRelease() string {
	if v.Probed == nil || !v.Probed.LateRelease {
		return ""
	}
	return "the key stays for seconds after the work, because the code waits before it releases; if that wait is unintended, release first"
}

// starvedRenewals warns that synchronous work ends the renewals, or returns "".
func (v Review) starvedRenewals() string {
	if v.Probed == nil || !v.Probed.Starves {
		return ""
	}
	return "the renewals run on the event loop, so they end while synchronous work blocks it; run such work, or the renewals, on another thread"
}

// unownedKeys names the leftover keys that nothing ties to the lock, or returns "".
func (v Review) unownedKeys() string {
	if v.Probed == nil || v.Probed.Scope == nil || len(v.Probed.Scope.Left) == 0 {
		return ""
	}
	left := v.Probed.Scope.Left
	keys := fmt.Sprintf("the key %.80q stays", left[0])
	if len(left) > 1 {
		keys = fmt.Sprintf("the key %.80q and %d more stay", left[0], len(left)-1)
	}
	return keys + " without an expiry; nothing shows that the lock needs such a key, so it counts as your service's data, and not as a leak"
}

func (v Review) hasLongLease() bool {
	return slices.ContainsFunc(v.Open, func(d results.Defect) bool { return d.Name == "long-lease" })
}

// crossSlot warns that the lock does not work on Redis Cluster, or returns "".
func (v Review) crossSlot() string {
	if v.Probed == nil || len(v.Probed.CrossSlot) < 2 {
		return ""
	}
	return fmt.Sprintf("one command, script or transaction uses the keys %.80q and %.80q, which Redis Cluster refuses, because their slots differ; "+
		"if you use a Cluster, name each further key <key>:{<key>}:NAME", v.Probed.CrossSlot[0], v.Probed.CrossSlot[1])
}

// setupAdvice returns what one of the functions of a defect's fix says about the lock, or "". say may be nil.
func (v Review) setupAdvice(d results.Defect, say func(rule.Setup) string) string {
	if say == nil || !IsOwn(v.Lock) {
		return ""
	}
	form := v.form()
	s := rule.Setup{
		NeedsNoFault: len(d.Proof.Faults) == 0, Wait: v.neededWait(),
		Live: v.Live, MaxWork: v.MaxWork, Accept: "accept " + text.List(v.ToAcceptFor(d.Name)), RoundUp: form.roundUp, LockOut: time.Duration(d.LockOutMS) * time.Millisecond,
		SilentRelease: form.add(form.silentRelease), Claim: form.add(form.claim), Work: v.declareWork,
	}
	if v.Probed != nil {
		s.Traits = *v.Probed
	}
	declare := func(inGo, inPython string) func(time.Duration) string {
		return func(d time.Duration) string { return history.LanguageOf(v.Lock).Declare(inGo, inPython, d) }
	}
	switch {
	case form.takesCap:
		s.Cap, s.Lease = declare("MaxHold", "max_hold"), declare("Lease", "lease")
	case form == lockSpec:
		s.Lease = func(d time.Duration) string { return form.add("lease: " + d.String()) }
	}
	return say(s)
}

// declareWork says how to declare the longest work.
func (v Review) declareWork(d time.Duration) string {
	if v.Worker {
		return workerProgram.add(fmt.Sprintf(`"max_work_ms": %d`, d.Milliseconds()))
	}
	return lockinfo.HowToDeclareWork(v.Lock, d)
}

// Seen says in one line what the probe has shown of the lock, so that its author can notice a surprise.
func (v Review) Seen() string {
	t, form := v.Probed, v.form()
	if t == nil || t.Barred != "" { // without a holder, it has shown nothing
		return ""
	}
	if t.SharedClient {
		return "all clients share one Redis client"
	}
	var parts []string
	add := func(so bool, part string) {
		if so {
			parts = append(parts, part)
		}
	}
	key, lease := "its key", "the lease that it is given"
	if t.Key != "" {
		key = fmt.Sprintf("its key %.80q", t.RawKey())
	}
	if t.Fixed {
		lease = text.Duration(time.Duration(t.Lease)) + ", whatever lease it is given"
	} else if t.Lease > 0 {
		lease = text.Duration(time.Duration(t.Lease)) + " when it is given a lease of " + text.Duration(history.ProbeLease)
	}
	scaled := slices.ContainsFunc(v.Items, func(i verdict.Item) bool { return i.Cell.Scaled })
	add(t.Database > 0, fmt.Sprintf("it uses database %d", t.Database))
	add(t.Keyed && !t.Endless, key+" lives for "+lease)
	tested := cmp.Or(t.TestedLease(time.Duration(t.Declared)), time.Duration(t.Lease))
	add(scaled && tested > 0, "the built-in scenarios are scaled to a lease of "+text.Duration(tested))
	add(t.RoundsDown, "it cuts the lease to whole seconds (lease-rounded-down)")
	add(t.Endless, key+" has no expiry")
	add(!t.Keyed && !t.KeyPerTick, "no single key shows its holder")
	add(t.KeyPerTick, "it takes another key in each period, so only periodic scenarios apply")
	add(t.Renews, "it renews")
	add(t.RenewedLease > 0, "a renewal sets only "+text.Duration(time.Duration(t.RenewedLease))+" of the "+
		text.Duration(cmp.Or(time.Duration(t.Lease), history.ProbeLease))+" that the acquire sets")
	add(t.Cap.Hold > 0, "it stops each holder after "+text.Duration(time.Duration(t.Cap.Hold)))
	add(t.NeedsContext, v.needsContext())
	if !t.Renews && !t.NeedsContext && !t.ZeroLease {
		tried := slices.ContainsFunc(v.Items, func(i verdict.Item) bool { return i.Cell.Probed != nil && i.Cell.Probed.TriesRenewal })
		add(tried, "no renewal kept its key alive through a long hold")
		add(!tried, "it never renewed")
	}
	add(t.OwnClock, "it sends its own time to Redis, so it depends on synchronised clocks unless that is only a name"+form.testClock)
	add(t.Signals, "it notifies a holder that has lost the lock")
	add(t.Waits && t.GivesUp == 0, "its acquire waits")
	add(t.GivesUp > 0, "its acquire gives up by itself after "+t.OwnTimeout()+", so simrun asked again")
	add(t.Tries, "its acquire never waited, so simrun did the retrying")
	return strings.Join(parts, "; ")
}
