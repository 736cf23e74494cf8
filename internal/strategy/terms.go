package strategy

import (
	"maps"
	"slices"

	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/scenarios"
)

// Terms are what a strategy is judged by in one scenario.
type Terms struct {
	// Expected is what the scenario expects, by property or observation. If it does
	// not name the strategy, these are the properties that HeldTo must not breach.
	Expected map[string]scenarios.Expectation
	// HeldTo names the reference lock, if the scenario names that lock but not the strategy.
	HeldTo string

	listed     bool     // accepted has every property that may be breached
	accepted   []string // the reference breaches these, or others that are as bad
	fenceHolds bool     // fencing tokens keep the reference's data right, even with two inside
}

// Asked reports whether anything is expected.
func (t Terms) Asked() bool { return len(t.Expected) > 0 || t.HeldTo != "" }

// Tolerate reports whether the property may be breached although it is not in
// Expected: the reference lock does no better, or its breaches are not known.
func (t Terms) Tolerate(property string) bool {
	return !t.listed || slices.Contains(t.accepted, property)
}

// Terms returns what the strategy is judged by in a scenario. If the scenario does not name the
// strategy, it is held to a reference lock: it may fail where the reference fails, but no worse.
func (s Strategy) Terms(in *scenarios.Scenario, fences bool) Terms {
	rung := s.reference(in, fences)
	expected, named := in.Expect[rung]
	if !named {
		return Terms{}
	}
	t := Terms{Expected: expected}
	if in.File == "" {
		var known map[string]uint64
		known, t.listed = KnownBreaches(in.Name, rung)
		t.accepted = slices.Sorted(maps.Keys(known))
	}
	if rung != s.Name {
		t = t.heldTo(rung, in.Name)
	}
	return t.Without(s.In(in).NotJudged()...)
}

// reference names the strategy whose expectations apply in a scenario: the strategy itself if the
// scenario names it, else its [Strategy.Reference].
func (s Strategy) reference(in *scenarios.Scenario, fences bool) string {
	if _, named := in.Expect[s.Name]; named {
		return s.Name
	}
	_, spans := in.Expect["redlock"]
	s.Quorum = s.Quorum && in.Servers > 1 && spans
	return s.Reference(fences)
}

// Reference names the lock that the strategy must be as good as: Like, else the best reference lock
// of its kind.
func (s Strategy) Reference(fences bool) string {
	switch {
	case s.Like != "":
		return s.Like
	case s.Quorum:
		return "redlock"
	case fences:
		return "fenced"
	}
	return "guarded"
}

// TermsAgainst returns the terms of a scenario in which a reference lock breached these properties.
func TermsAgainst(rung string, breached []string) Terms {
	return Terms{listed: true, accepted: breached}.heldTo(rung, "")
}

// heldTo adapts the terms of a reference lock to another lock. That lock need not share the
// reference's flaws, and may hit a limit of leases differently. For example, dropping a hung holder
// lets two clients in, while keeping it starves the others. The lock may write wrong data only where
// the reference does.
func (t Terms) heldTo(rung, scenario string) Terms {
	t.HeldTo, t.Expected = rung, maps.Clone(t.Expected)
	maps.DeleteFunc(t.Expected, func(property string, e scenarios.Expectation) bool {
		return e != scenarios.None || property == check.Unsupported
	})
	t.fenceHolds = rung == "fenced" && !t.accepts(func(p check.Property) bool { return p.DefeatsFence })
	if !t.accepts(leaseLimit) {
		return t
	}
	corrupts := t.accepts(wrongData)
	mute := rung == "naive" || rung == "token" // these never tell their holder of a loss
	ofFenced, _ := KnownBreaches(scenario, "fenced")
	return t.accept(func(p check.Property) bool {
		return p.LeaseLimit && (corrupts || !wrongData(p)) || p.Name == check.IgnoredLoss && mute || p.NeedsFence && ofFenced[p.Name] > 0
	})
}

// Given adapts the terms to the renewals that the runs show. A lock may abort work that outlasts the
// lease if it never renews, or if a fault prevented its last renewal.
func (t Terms) Given(seen check.Counters) Terms {
	if t.HeldTo == "" {
		return t
	}
	if seen.Renewing == 0 || seen.Forced > 0 && seen.Forced == seen.Aborted {
		t = t.Without("aborted")
	}
	return t.Excusing(ExcusesOf(seen))
}

// Excuses say that a fault took the key early. No lock can then stop its holder before it next asks Redis.
type Excuses struct {
	Unwarned bool `json:"unwarned,omitempty"`  // all stale writes were unwarned; see check.Counters
	CutShort bool `json:"cut_short,omitempty"` // the lock never renewed, and only faults ended its leases early
}

// ExcusesOf finds the excuses in the counters of one or more runs.
func ExcusesOf(seen check.Counters) Excuses {
	return Excuses{
		Unwarned: seen.Unwarned > 0 && seen.Unwarned == seen.Stale,
		CutShort: seen.Renewing == 0 && seen.CutShort > 0 && seen.CutShort == seen.Outstayed,
	}
}

// Excusing accepts the breaches that the excuses cover.
func (t Terms) Excusing(e Excuses) Terms {
	if t.listed && e.CutShort {
		t = t.accept(func(p check.Property) bool { return p.LeaseLimit && !wrongData(p) })
	}
	if t.accepts(leaseLimit) && !t.fenceHolds && e.Unwarned {
		t = t.accept(wrongData)
	}
	return t
}

// WithLongLease adapts the terms to a lock whose lease outlasts the scenario's faults. The locks
// naive and token do not clean up after a fault, but their key expires during it. With a longer
// lease the key would stay behind.
func (t Terms) WithLongLease() Terms {
	if (t.HeldTo == "naive" || t.HeldTo == "token") && t.accepts(leaseLimit) {
		return t.accept(func(p check.Property) bool { return p.Name == "orphan" })
	}
	return t
}

func leaseLimit(p check.Property) bool { return p.LeaseLimit }

func wrongData(p check.Property) bool { return p.Severity == check.Corruption }

// accepts reports whether a property of that kind is accepted.
func (t Terms) accepts(kind func(check.Property) bool) bool {
	return slices.ContainsFunc(check.Properties, func(p check.Property) bool { return kind(p) && slices.Contains(t.accepted, p.Name) })
}

// accept lets the lock breach all properties of that kind.
func (t Terms) accept(kind func(check.Property) bool) Terms {
	var names []string
	for _, p := range check.Properties {
		if kind(p) {
			names = append(names, p.Name)
		}
	}
	t.accepted = slices.Concat(t.accepted, names)
	return t.Without(names...)
}

// Without removes the expectations for the named properties and observations.
func (t Terms) Without(names ...string) Terms {
	t.Expected = maps.Clone(t.Expected)
	for _, name := range names {
		delete(t.Expected, name)
	}
	return t
}
