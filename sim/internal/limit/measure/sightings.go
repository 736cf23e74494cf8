package measure

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/reports/results"
)

// sighting is a harm that a known risk or an accepted defect did in a run of the test. A guarantee names them all,
// so that it is never kinder than a run.
type sighting struct {
	cause.Entry                    // may be a defect that the run only suggests
	proven      bool               // some run has shown that entry itself
	trigger     results.FaultClass // "" if no row has its fault
	harm        check.Harm
	lockOutMS   float64
	longWork    bool // the scenario has longer work than the lock declares
}

// label returns the name that a guarantee prints.
func (s sighting) label() string {
	if s.Kind == cause.Defect && !s.proven {
		return string(cause.Unexplained)
	}
	return s.Name
}

// triggerOf returns the row of some faults, or "". A scenario may order its clients with faults of the last classes,
// so the first class counts.
func triggerOf(faults ...string) results.FaultClass {
	has := func(class chaos.Class) bool {
		return slices.ContainsFunc(faults, func(name string) bool {
			spec, exists := chaos.Lookup(name)
			return exists && spec.Class == class
		})
	}
	classes := []chaos.Class{chaos.ClassOther, chaos.ClassLostKey, chaos.ClassClockJump, chaos.ClassCrash, chaos.ClassOutage, chaos.ClassPause}
	if i := slices.IndexFunc(classes, has); i > 0 {
		return results.FaultClass(classes[i])
	}
	return ""
}

// wrongClock is the part of clock-skew that no limit of a guarantee measures.
var wrongClock = cause.Entry{Name: "client-clock", Kind: cause.Limit, When: "a client's clock is wrong"}

// sightingsOf returns those of a lock. swept may be nil.
func sightingsOf(r results.Results, swept *results.Sweep, lock string) (all []sighting) {
	for _, sc := range r.Scenarios {
		for _, cell := range sc.Strategies {
			if cell.Name == lock {
				all = append(all, sightingsIn(cell)...)
			}
		}
	}
	if swept != nil {
		all = append(all, sweptSightings(*swept)...)
	}
	for i, s := range all {
		all[i].proven = slices.ContainsFunc(all, func(other sighting) bool { return other.proven && other.Name == s.Name })
	}
	return all
}

func sweptSightings(swept results.Sweep) (all []sighting) {
	for _, accepted := range swept.Accepted {
		name, _, _ := strings.Cut(accepted, ":")
		entry, _ := cause.Lookup(name)
		trigger, proven := sweptTrigger(swept, name)
		all = append(all, sighting{entry, proven, trigger, swept.Harms[accepted].Harm, swept.Harms[accepted].LockOutMS, false})
	}
	return all
}

func sightingsIn(cell results.Strategy) (all []sighting) {
	for _, x := range cell.Explained {
		for _, why := range x.Causes {
			name := why.Name
			if why.Kind == string(cause.Unexplained) {
				name = cmp.Or(why.Suspected, name)
			}
			entry, _ := cause.Lookup(name)
			if name == "clock-skew" && slices.Contains(x.Faults, wrongClock.Name) {
				entry = wrongClock
			}
			all = append(all, sighting{entry, name == why.Name, triggerOf(x.Faults...), x.Harm(), x.LockOutMS, cell.WorkMS > cell.MaxWorkMS})
		}
	}
	return all
}

// sweptTrigger returns the row of the first fault after which a sweep has seen a cause, and whether it has.
func sweptTrigger(s results.Sweep, name string) (results.FaultClass, bool) {
	for _, workload := range s.Workloads {
		for _, message := range workload.Messages {
			for _, run := range message.Runs {
				i := slices.IndexFunc(sweep.Faults, func(f sweep.Fault) bool { return f.Name == run.Fault })
				if i >= 0 && slices.Contains(run.Causes, name) {
					return triggerOf(sweep.Faults[i].Kind), true
				}
			}
		}
	}
	return "", false
}
