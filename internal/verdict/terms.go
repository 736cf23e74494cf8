package verdict

import (
	"cmp"
	"maps"
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// judgeTerms explains the violations, and marks those that fail the lock. If an expectation lacks
// evidence, it returns the reason.
func (c *Cell) judgeTerms(r *results.Strategy) (unsure string) {
	r.Expected = map[string]string{}
	expected := maps.Clone(c.expected())
	if r.Named = c.named(); !r.Named {
		expected, r.HeldTo = c.inherited()
	}
	maps.DeleteFunc(expected, func(name string, want scenarios.Expectation) bool {
		return slices.Contains(r.NotJudged, name) || c.Repeats != "" && want != scenarios.None
	})
	switch {
	case c.isOld():
		c.explain(r, nothingFails)
		return c.judgeOld(r, expected)
	case r.Named:
		unsure = cmp.Or(c.whyNotChecked(r), c.judgeExpectations(r, expected))
		forbidden := forbiddenBy(expected)
		if c.Repeats == "" {
			forbidden = append(forbidden, c.misbehaviour(r)...)
		}
		c.explain(r, Terms{Forbidden: forbidden, OnlyForbidden: true})
		return unsure
	}
	terms := c.lockTerms()
	terms.Allow, terms.Forbidden, terms.IsBuiltin = c.Scenario.Allow, forbiddenBy(expected), c.Scenario.Origin == scenarios.FromLibrary
	c.explain(r, terms)
	if r.HeldTo != "" {
		c.judgeInherited(r, terms.Forbidden)
	}
	return ""
}

// expected returns the lock's entry in the scenario's expect, or nil.
func (c *Cell) expected() map[string]scenarios.Expectation {
	expected, _ := lockinfo.Expected(c.Scenario, c.Strategy.Name)
	return expected
}

// whyNotChecked says why the runs cannot check an expectation that the user wrote, or returns "".
func (c *Cell) whyNotChecked(r *results.Strategy) string {
	expected := c.expected()
	if c.Scenario.File == "" || len(expected) == 0 {
		return ""
	}
	expectsSkip := expected[check.Unsupported] == scenarios.Every || expected[check.Unsupported] == scenarios.Some
	if c.NotApplicable.Runs > 0 && r.NotApplicable != "" && !expectsSkip {
		return "expect names the lock, but the scenario does not apply to it: " + r.NotApplicable + "; change the scenario, or remove the lock from expect"
	}
	unjudged := slices.DeleteFunc(slices.Sorted(maps.Keys(expected)), func(name string) bool { return !slices.Contains(r.NotJudged, name) })
	if len(unjudged) == 0 {
		return ""
	}
	spelled := make([]string, len(unjudged))
	for i, name := range unjudged {
		spelled[i] = c.Scenario.Spelling(name)
	}
	why := "without a key that shows the lock's holder; expect another property, such as overlap"
	if !r.KeyUnused && c.Live && !slices.Contains(c.lock().NotJudged(c.Scenario, false), unjudged[0]) {
		why = "in live mode; run the scenario in virtual time, or remove that from expect"
	}
	return "expect names " + text.List(spelled) + ", which cannot be judged " + why
}

// whyFaultsProveNothing says why the expectation none was not put to the test, or returns "".
func (c *Cell) whyFaultsProveNothing(r *results.Strategy) string {
	forbidsSomething := slices.Contains(slices.Collect(maps.Values(r.Expected)), string(scenarios.None))
	if !forbidsSomething || r.NotApplicable != "" || !c.faultsMissedLock() {
		return ""
	}
	return "no fault met a holder or a call of the lock; aim the fault at a hold, as with `on: entered, after: any`"
}

// whyNoWorkFinished says why the runs of a user's scenario are safe only because they did nothing, or returns "".
func (c *Cell) whyNoWorkFinished(r *results.Strategy) string {
	expectsFailure := slices.ContainsFunc(slices.Collect(maps.Values(r.Expected)), func(want string) bool { return want != string(scenarios.None) })
	isUsers := c.Scenario.Origin == scenarios.FromFile && c.Scenario.File != "" && !c.IsProof
	countsFinished := c.Work > 0 // older shards do not
	if !isUsers || expectsFailure || c.scenarioEndsAllWork() || !countsFinished || c.Sections == 0 || c.Finished > 0 {
		return ""
	}
	if c.Aborted > 0 {
		return "no section finished, because the lock stopped the work; if that is intended, expect `aborted: every`"
	}
	return "no section finished; give the clients a section before or after the fault"
}

// scenarioEndsAllWork reports whether no lock could have let a section finish: each client shuts down in its only one,
// or the only client has crashed or failed.
func (c *Cell) scenarioEndsAllWork() bool {
	sc := c.Scenario
	shutsDown := (sc.Client.Closes || sc.Client.ShutsDown) && sc.Sections == 1
	return shutsDown || len(sc.ThreadNames()) == 1 && c.Aborted+c.Rejected == 0
}

// whyNoRiskExcuses says that a violation which passes as a known risk needs no fault, or returns "". That run has
// skipped polls, so it only raises a doubt.
func (c *Cell) whyNoRiskExcuses(r *results.Strategy) string {
	if c.FaultFreeRun == nil || r.Named || c.Repeats != "" {
		return ""
	}
	for _, key := range slices.Sorted(maps.Keys(c.FaultFreeRun.Explained)) {
		v := c.FaultFreeRun.Explained[key].First
		isExcused := func(x results.Explanation) bool {
			return x.Property == v.Property && !slices.ContainsFunc(x.Causes, isDefect)
		}
		if slices.ContainsFunc(r.Explained, isExcused) && Fails(Rule(v, c.lockTerms())) {
			return "no known risk explains " + c.Scenario.Spelling(v.Property) + ", because the same seed shows it without the fault: " + c.WithoutFaults.Replay
		}
	}
	return ""
}

// faultsMissedLock reports whether the faults of a file have met the lock in no run.
func (c *Cell) faultsMissedLock() bool {
	isMet := func(r *Run) bool { return r.FaultsMissed == 0 }
	hasFaults := c.Scenario.File != "" && slices.ContainsFunc(c.Scenario.Faults, func(f chaos.Plan) bool { return !onlyOrdersClients(f) })
	return hasFaults && c.Runs > 0 && c.FaultsMissed == c.Runs && !slices.ContainsFunc(c.Worst, isMet)
}

// onlyOrdersClients reports whether a fault keeps a client from starting until some event, and so is not meant for the lock.
func onlyOrdersClients(f chaos.Plan) bool {
	return f.Has(chaos.Hangs) && f.At != nil && f.At.Max == 0 && f.Until != ""
}

var nothingFails = Terms{OnlyForbidden: true}

// lockTerms returns the terms without the scenario's allow and expect.
func (c *Cell) lockTerms() Terms {
	return Terms{Lock: c.lock(), Scenario: c.Scenario.Name, Family: cmp.Or(c.Repeats, Named(c.Scenario).Family())}
}

func forbiddenBy(expected map[string]scenarios.Expectation) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(expected)), func(name string) bool { return expected[name] != scenarios.None })
}

// explain applies the rule to each violation of the cell.
func (c *Cell) explain(r *results.Strategy, terms Terms) {
	for _, b := range c.violations(r.Findings) {
		x := Rule(b.First, terms)
		isBesideInvariant := c.Repeats != "" && !slices.Contains(terms.Forbidden, x.Property)
		if isBesideInvariant || !terms.OnlyForbidden && c.machineMayCause(x.Property) {
			x = Rule(b.First, nothingFails)
		}
		x.NobodyWaited = b.Harm(x.Property) != check.HarmOf(x.Property)
		x.Count, x.Runs, x.Seed, x.Replay = b.Count, b.Runs, b.FirstSeed, c.Replay("seed", b.FirstSeed)
		x.LockOutMS = lockOutMS(x.Property, b.Worst)
		x.Rested = c.Rested != nil && c.Rested(x.Seed)
		r.Explained = append(r.Explained, x)
	}
}

// machineMayCause reports whether only live runs that are unknown anyway violate a property.
func (c *Cell) machineMayCause(property string) bool {
	return c.Live && c.Breaches[property].Count > 0 && c.Evidence[property].with == 0
}

// named reports whether the scenario states what it expects of this very lock. A worker runs under
// the name of a reference lock, so a scenario that compares all reference locks does not mean it.
func (c *Cell) named() bool {
	absent := func(name string) bool { _, named := lockinfo.Expected(c.Scenario, name); return !named }
	compares := !slices.ContainsFunc(lockinfo.Ladder(), absent)
	return !absent(c.Strategy.Name) && !(c.Worker && compares)
}

// inherited returns what must not happen to the lock's reference, and that reference's name.
func (c *Cell) inherited() (forbidden map[string]scenarios.Expectation, reference string) {
	reference = c.lock().Reference(c.Scenario, c.Fenced > 0)
	expected, named := c.Scenario.Expect[reference]
	if !named {
		return nil, ""
	}
	forbidden = maps.Clone(expected)
	maps.DeleteFunc(forbidden, func(name string, e scenarios.Expectation) bool {
		return e != scenarios.None || name == check.Unsupported
	})
	return forbidden, reference
}

// judgeExpectations lists the mismatches. If an expectation lacks evidence, it returns the reason.
func (c *Cell) judgeExpectations(r *results.Strategy, expected map[string]scenarios.Expectation) (unsure string) {
	anyHolds := false
	for _, name := range slices.Sorted(maps.Keys(expected)) {
		want := expected[name]
		e := c.evidenceFor(name, want)
		r.Expected[name] = string(want)
		switch ruleOn(want, e, c.Complete() && !c.FewSeeds) {
		case holds:
			anyHolds = true
		case undecided:
			unsure = cmp.Or(unsure, undecidedText(e, c.Scenario.Spelling(name), c.FewSeeds))
		case broken:
			r.Mismatches = append(r.Mismatches, c.mismatch(name, want, e))
		}
	}
	if c.FewSeeds && anyHolds {
		return ""
	}
	return unsure
}

// judgeInherited lists the mismatches of a lock that inherits its expectations.
func (c *Cell) judgeInherited(r *results.Strategy, forbidden []string) {
	failed := map[string]evidence{}
	for _, x := range r.Explained {
		if Fails(x) {
			e := failed[x.Property]
			e.runs, e.with, e.total = c.Runs, max(e.with, x.Runs), e.total+x.Count
			lower(&e.firstWith, x.Seed)
			failed[x.Property] = e
		}
	}
	for _, name := range slices.SortedFunc(slices.Values(check.Names()), check.Compare) {
		e, broke := failed[name]
		all := c.evidenceFor(name, scenarios.None)
		if e.total == all.total {
			e = all
		}
		isForbidden := slices.Contains(forbidden, name)
		// A refused write has no cause of its own. It follows from a violation, if there is one.
		uncaused := all.with > 0 && len(r.Explained) == 0
		if isForbidden && uncaused && !harmlessAtLimit(name) {
			e, broke = all, true
		}
		if broke {
			r.Mismatches = append(r.Mismatches, c.mismatch(name, scenarios.None, e))
		}
		if isForbidden && (broke || all.with == 0) {
			r.Expected[name] = string(scenarios.None)
		}
	}
}
