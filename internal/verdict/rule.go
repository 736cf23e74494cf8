package verdict

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/libraries"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// Terms says what a lock may do in one scenario. Under the zero Terms, each defect fails and no
// limit does.
type Terms struct {
	Lock      lockinfo.Lock // for its accept and like
	Scenario  string        // the name, for entries such as unexplained:SCENARIO
	Family    string        // see [results.Scenario.Family]
	Allow     []string      // the scenario's allow
	Forbidden []string      // the properties whose expectation is none
	// IsBuiltin means that the user has not chosen those. A lock-out that has no fix then passes.
	IsBuiltin bool
	// OnlyForbidden means that nothing else fails, and that neither accept nor allow makes an
	// exception. It applies if the scenario's expect names the lock.
	OnlyForbidden bool
}

// Rule marks the causes of a violation that fail the lock. Scenarios, sweeps, searches, live tests
// and the playground all decide here. docs/reports.md states the rule for users.
func Rule(v check.Violation, t Terms) results.Explanation {
	x := results.Explanation{Property: v.Property, Text: v.Text, Steps: v.Lines(), Outline: v.Outline, Faults: v.Faults, Endless: v.Endless, NoDamage: v.NoDamage}
	for _, why := range v.Causes {
		if libraries.HasChangeForRule(why) {
			why.Invariant = ""
		}
		x.Causes = append(x.Causes, results.Cause{
			Name: why.Name, Kind: string(cause.KindOf(why.Name)), Evidence: why.Evidence, Suspected: why.Suspected, Follows: why.Follows,
			Observed: why.Observed, Invariant: why.Invariant, After: why.After, Calls: why.Calls,
			Source: why.Source, CalledFrom: why.CalledFrom, NoRepair: why.NoRepair, Severe: why.Severe, NeedsName: why.NeedsName,
			Library: why.Library, RuleName: why.RuleName, FlawOf: libraries.Owner(why), Fails: !t.OnlyForbidden && t.blames(why),
		})
	}
	x.LockOutMS = lockOutMS(v.Property, v.Size)
	if t.forbids(x) {
		forbid(x)
	}
	return x
}

// lockOutMS converts the size of a violation, if that is the length of a lock-out. Otherwise it returns 0.
func lockOutMS(property string, size int64) float64 {
	if p, _ := check.Lookup(property); p.Unit != check.Nanoseconds || check.HarmOf(property) != check.LockedOut {
		return 0
	}
	return ms(size)
}

// blames reports whether a cause is a defect that the lock does not accept.
func (t Terms) blames(why check.Attribution) bool {
	lock := t.lockFor(why)
	if libraries.Owner(why) != "" && !lock.Blames(lockinfo.Library, t.Scenario, t.Family) {
		return false
	}
	if cause.IsOwnOrder(why) {
		return !lock.Accepts(why.Name, t.Scenario, t.Family) && !cause.Allowed(why.Name, t.Allow)
	}
	return lock.Blames(why.Name, t.Scenario, t.Family) && lock.Blames(cmp.Or(why.Suspected, why.Name), t.Scenario, t.Family)
}

// lockFor returns the lock with the entries that can accept a violation. The name of a defect also accepts what
// follows from it.
func (t Terms) lockFor(why check.Attribution) lockinfo.Lock {
	lock := t.Lock
	switch followsAccepted := why.Follows != "" && lock.ByNameOnly().Accepts(why.Follows, t.Scenario, t.Family); {
	case followsAccepted && !(why.Severe && lockinfo.IsMinor(why.Name)):
		lock.Accept = append(slices.Clone(lock.Accept), why.Name)
	case !followsAccepted && why.Severe:
		return lock.ByNameOnly()
	}
	return lock
}

// forbids reports whether an expectation fails a violation that would otherwise pass.
func (t Terms) forbids(x results.Explanation) bool {
	switch {
	case !slices.Contains(t.Forbidden, x.Property):
		return false
	case t.OnlyForbidden:
		return true
	case Fails(x), harmlessAtLimit(x.Property):
		return false
	case t.IsBuiltin && x.Harm() == check.LockedOut && !slices.ContainsFunc(x.Causes, isDefect):
		return false
	}
	return !slices.ContainsFunc(x.Causes, t.exempts)
}

// exempts reports whether a cause lifts an inherited expectation. Like does not.
func (t Terms) exempts(why results.Cause) bool {
	lock := t.lockFor(AttributionOf(why))
	acceptsSuspect := why.Suspected != "" && lock.Accepts(why.Suspected, t.Scenario, t.Family)
	acceptsFlaw := why.FlawOf != "" && lock.Accepts(lockinfo.Library, t.Scenario, t.Family)
	return acceptsFlaw || acceptsSuspect || lock.Accepts(why.Name, t.Scenario, t.Family) || cause.Allowed(why.Name, t.Allow)
}

// forbid makes a violation fail by its defects. If it has none, its last limit fails.
func forbid(x results.Explanation) {
	for i, why := range x.Causes {
		x.Causes[i].Fails = isDefect(why)
	}
	if !Fails(x) {
		x.Causes[len(x.Causes)-1].Fails = true
	}
}

// harmlessAtLimit is true for a rollback, which is how a sound lock responds to a known risk.
func harmlessAtLimit(property string) bool { return property == check.Aborted }

// Fails reports whether [Rule] has failed the lock for a violation.
func Fails(x results.Explanation) bool {
	return slices.ContainsFunc(x.Causes, func(why results.Cause) bool { return why.Fails })
}

func isDefect(why results.Cause) bool { return why.Kind != string(cause.Limit) }

// Ruling names what [Rule] has decided about one cause.
type Ruling string

// The rulings. The playground's page knows them by these words.
const (
	Defect   Ruling = "defect"   // it fails the lock
	Accepted Ruling = "accepted" // a defect that is accepted or expected
	Limit    Ruling = "limit"    // inherent in leases, even where a scenario forbids it
	Harmless Ruling = "harmless" // a limit at which the lock rolled back
)

// RulingOf returns the ruling on one of the causes of x.
func RulingOf(x results.Explanation, why results.Cause) Ruling {
	switch {
	case isDefect(why) && why.Fails:
		return Defect
	case isDefect(why):
		return Accepted
	case harmlessAtLimit(x.Property):
		return Harmless
	}
	return Limit
}
