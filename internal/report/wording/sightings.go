package wording

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history/cause"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// sightings has the harm that each risk and each accepted defect did in the runs of a test. A guarantee names them
// all, so that it is never kinder than a run.
type sightings struct {
	all              []*sighting // in the order in which they first showed
	overlapHarmsData bool        // nothing keeps the database from taking the writes of two holders
}

type sighting struct {
	cause.Entry
	harms     []check.Harm
	lockOutMS float64
}

// wrongClock is the part of clock-skew that no limit of a guarantee measures.
var wrongClock = cause.Entry{Name: "client-clock", Kind: cause.Limit, When: "a client's clock is wrong"}

func (v Review) sightings(g results.LockGuarantee, lock lockinfo.Lock) (s sightings) {
	hasTokens := slices.ContainsFunc(v.items, func(i Item) bool { return i.Cell.Sections > 0 && !i.Cell.NoFencing })
	s.overlapHarmsData = !hasTokens && lock.Permits <= 1
	hasFixedLease := !v.Probed.HasRenewals()
	add := func(name string, harm check.Harm, lockOutMS float64, faults []string) {
		entry, _ := cause.Lookup(name)
		if name == "clock-skew" && slices.Contains(faults, wrongClock.Name) {
			entry = wrongClock
		}
		if name == "lost-key" && lock.Quorum {
			entry.When = "servers lose the key (as in a restart)"
		}
		limit, _ := g.Limit(results.LimitKind(entry.MeasuredBy))
		entry.Measured = entry.Measured || limit.BreaksMS > 0 || entry.Omission && hasFixedLease && harm != check.LockedOut
		i := slices.IndexFunc(s.all, func(known *sighting) bool { return known.Name == entry.Name })
		if i < 0 {
			i, s.all = len(s.all), append(s.all, &sighting{Entry: entry})
		}
		s.all[i].harms, s.all[i].lockOutMS = append(s.all[i].harms, harm), max(s.all[i].lockOutMS, lockOutMS)
	}
	for _, item := range v.items {
		for _, x := range item.Cell.Explained {
			for _, why := range x.Causes {
				add(likelyName(why), x.Harm(), x.LockOutMS, x.Faults)
			}
			s.overlapHarmsData = s.overlapHarmsData || x.Harm() == check.WrongData && slices.ContainsFunc(x.Causes, isNoFencing)
		}
	}
	if v.Sweep != nil {
		for _, accepted := range v.Sweep.Accepted {
			name, _, _ := strings.Cut(accepted, ":")
			add(name, v.Sweep.Harms[accepted].Harm, v.Sweep.Harms[accepted].LockOutMS, nil)
		}
	}
	return s
}

func isNoFencing(why results.Cause) bool { return why.Name == "no-fencing" }

// likelyName returns the name of a cause, or the suspected defect if the cause is unexplained.
func likelyName(why results.Cause) string {
	if why.Kind == string(cause.Unexplained) {
		return cmp.Or(why.Suspected, why.Name)
	}
	return why.Name
}

// leadsTo reports whether a guarantee lists the cause under a harm. Wrong data follows from two holders, so it needs
// no second mention.
func (s *sighting) leadsTo(harm check.Harm) bool {
	isListed := harm == check.WrongData && slices.Contains(s.harms, check.TwoInside)
	return slices.Contains(s.harms, harm) && !isListed && !s.Measured
}

// conditions lists the clauses of the risks that lead to two holders or to wrong data.
func (s sightings) conditions(harm check.Harm) (clauses []string) {
	for _, one := range s.all {
		if one.When != "" && one.leadsTo(harm) {
			clauses = append(clauses, one.When)
		}
	}
	return clauses
}

// accepted names the accepted defects that lead to a harm.
func (s sightings) accepted(harm check.Harm) (names []string) {
	for _, one := range s.all {
		if one.Kind != cause.Limit && one.When == "" && one.leadsTo(harm) {
			names = append(names, one.Name)
		}
	}
	return names
}

// longerWaits returns the clauses of the risks, and the accepted defects, that locked clients out for clearly longer.
func (s sightings) longerWaits(thanMS float64) (clauses, defects []string) {
	for _, one := range s.all {
		switch {
		case one.lockOutMS <= thanMS*1.05:
		case one.When != "":
			clauses = append(clauses, one.When)
		case one.Kind != cause.Limit:
			defects = append(defects, one.Name)
		}
	}
	return clauses, defects
}

// has reports whether a cause has done a harm.
func (s sightings) has(name string, harm check.Harm) bool {
	return slices.ContainsFunc(s.all, func(one *sighting) bool { return one.Name == name && slices.Contains(one.harms, harm) })
}
