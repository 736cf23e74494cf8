package verdict

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/libraries"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// signature is [check.Violation.Signature] of the explained violations.
func signature(x results.Explanation) string {
	v := check.Violation{Property: x.Property}
	for _, why := range x.Causes {
		v.Causes = append(v.Causes, AttributionOf(why))
	}
	return v.Signature()
}

// AttributionOf returns the part of a cause that decides its verdict and its advice.
func AttributionOf(why results.Cause) check.Attribution {
	return check.Attribution{Name: why.Name, Evidence: why.Evidence, Observed: why.Observed, Suspected: why.Suspected, Follows: why.Follows, After: why.After, Severe: why.Severe, NeedsName: why.NeedsName, Library: why.Library, RuleName: why.RuleName}
}

// CauseNames lists the names of the causes of x.
func CauseNames(x results.Explanation) (names []string) {
	for _, why := range x.Causes {
		names = append(names, why.Name)
	}
	return names
}

// Defects lists the defects of each lock, each once, the most serious first. Those that fail the lock
// come before those that are accepted or expected, and those of one finding stand together.
func Defects(r results.Results) (all []results.Defect) {
	var locks []string
	seen := map[defectID]*sightings{}
	proven := provenDefects(r)
	for _, sc := range r.Scenarios {
		for _, cell := range sc.Strategies {
			if r.Setup != nil {
				cell.Worker = r.Setup.Worker
			}
			if !slices.Contains(locks, cell.Name) {
				locks = append(locks, cell.Name)
			}
			for _, x := range cell.Explained {
				for _, why := range x.Causes {
					provenElsewhere := why.Kind == string(cause.Unexplained) && !why.Severe && proven[defectID{lock: cell.Name, name: why.Suspected, fails: why.Fails}]
					if (isDefect(why) || why.Fails) && !provenElsewhere {
						id := idIn(cell.Name, why)
						if seen[id] == nil {
							seen[id] = &sightings{mildest: rareFault, bounded: endsByOwnTimeout(why.Name, cell.Probed)}
						}
						all = addDefect(all, sc, cell, x, why, &seen[id].proofWork)
						seen[id].add(x, why, workOf(sc, cell), len(sc.Faults) > 0)
					}
				}
			}
		}
	}
	for i, d := range all {
		all[i].NeedsNoFault, all[i].LosesData = seen[idOf(d)].everyday != "", seen[idOf(d)].losesData
	}
	slices.SortFunc(all, func(a, b results.Defect) int {
		return cmp.Or(slices.Index(locks, a.Strategy)-slices.Index(locks, b.Strategy), compareDefects(a, b, seen))
	})
	return group(all, seen)
}

// DefectsIn is [Defects] for some scenarios.
func DefectsIn(judged ...results.Scenario) []results.Defect {
	return Defects(results.Results{Scenarios: judged})
}

// provenDefects returns the defects that some run proves. A run that only suggests one of them is no second finding:
// it still fails, and is listed if it remains after the fix.
func provenDefects(r results.Results) map[defectID]bool {
	proven := map[defectID]bool{}
	for _, sc := range r.Scenarios {
		for _, cell := range sc.Strategies {
			for _, x := range cell.Explained {
				for _, why := range x.Causes {
					if why.FlawOf == "" { // the word "library" would not accept the other run
						proven[idIn(cell.Name, why)] = true
					}
				}
			}
		}
	}
	return proven
}

// defectsWithCode is [Defects] with an excerpt of each source file that this machine has.
func defectsWithCode(r results.Results) []results.Defect {
	all := Defects(r)
	for i, d := range all {
		var cited []string
		if lockinfo.IsSpecPath(d.Strategy) { // it is short, and its steps stand nowhere else
			for _, step := range d.Proof.Outline {
				cited = append(cited, step.Source)
			}
		}
		if first, lines := stack.Excerpt(d.OwnLine(), cited...); len(lines) > 0 {
			all[i].Code = &results.Code{Around: d.CalledFrom, FirstLine: first, Lines: lines}
		}
	}
	return all
}

// addDefect adds a scenario to a defect, and keeps the better proof. proofWork describes the work of the kept one.
func addDefect(all []results.Defect, sc results.Scenario, cell results.Strategy, x results.Explanation, why results.Cause, proofWork *workKind) []results.Defect {
	scenario, work := sc.Name, workOf(sc, cell)
	i := slices.IndexFunc(all, func(d results.Defect) bool { return idOf(d) == idIn(cell.Name, why) })
	if i < 0 {
		i, all = len(all), append(all, results.Defect{Strategy: cell.Name, Worker: cell.Worker})
	}
	d := &all[i]
	if d.Name == "" || cmp.Or(leniencyOf(why)-leniencyOf(d.Cause), objections(x, why, work)-objections(d.Proof, d.Cause, *proofWork), int(work-*proofWork), compareProofs(x, d.Proof)) < 0 {
		*proofWork = work
		d.Cause, d.Proof, d.Minor = why, x, lockinfo.IsMinor(why.Name) && !why.Severe
		if d.LongerWorkMS = 0; cell.MaxWorkMS > 0 && cell.WorkMS > cell.MaxWorkMS && work != declaredWork {
			d.LongerWorkMS = cell.WorkMS
		}
		d.Advice = adviceOn(why, cell)
		if advice := NumbersAgainst(x, cell); advice != "" && !isDefect(why) {
			d.Advice = results.Advice{Summary: advice}
		}
		d.Repair = d.Advice.String()
	}
	if harm := x.Harm(); d.Harm == "" || harm.Compare(check.Harm(d.Harm)) < 0 {
		d.Harm = string(harm)
	}
	if x.Harm() == check.LockedOut {
		d.LockOutMS = max(d.LockOutMS, x.LockOutMS)
	}
	if !slices.Contains(d.Scenarios, scenario) {
		d.Scenarios = append(d.Scenarios, scenario)
	}
	return all
}

// leniencyOf is [results.Cause.Leniency] for the choice of a proof. Severity counts only where a word such as "minor"
// would accept a milder run.
func leniencyOf(why results.Cause) int {
	why.Severe = why.Severe && (lockinfo.IsMinor(why.Name) || why.FlawOf != "")
	return why.Leniency()
}

// adviceOn returns the fix for a cause. It is zero if the run suggests none.
func adviceOn(why results.Cause, cell results.Strategy) results.Advice {
	if why.NoRepair {
		return results.Advice{}
	}
	if why.Invariant != "" && why.FlawOf == "" {
		return results.Advice{Summary: why.Invariant}
	}
	return libraries.Advise(AttributionOf(why), FormOf(cell), cell.Probed != nil && cell.Probed.Renews)
}

// FormOf returns the terms in which a cell's lock is written.
func FormOf(cell results.Strategy) rule.Form {
	form := rule.FormOf(cell.Name, cell.Worker)
	form.Spec, form.OwnServer = cell.Spec, cell.OwnServer
	return form.With(cell.Probed)
}

// recommend says which reference lock avoids the harm of a cell, or why none does, and which numbers help.
func (c *Cell) recommend(r *results.Strategy) {
	r.Tuning = c.tune(r)
	var causes []string
	var defective, failing, twoInside bool
	for _, x := range r.Explained {
		if r.Violates(x.Property) {
			causes = append(causes, CauseNames(x)...)
			hasDefect := slices.ContainsFunc(x.Causes, isDefect)
			defective, failing = defective || hasDefect, failing || (hasDefect && Fails(x))
			twoInside = twoInside || x.Property == results.Overlap
		}
	}
	var inOthers []string
	if twoInside {
		inOthers = c.causesInOtherLocks()
		causes = append(causes, inOthers...)
	}
	has := func(name string) bool { return slices.Contains(causes, name) }
	forced := twoInside && slices.ContainsFunc(causes, cause.ForcesTwoHolders) && !has("late-grant-trusted")
	losesTokens := slices.ContainsFunc(c.Scenario.Faults, func(f chaos.Plan) bool { return f.Has(chaos.LosesData) })
	switch {
	case len(causes) == 0 || slices.ContainsFunc(causes, cause.IsObservation):
	case failing && forced && slices.ContainsFunc(inOthers, cause.ForcesTwoHolders): // the numbers help, and no other lock does
	case failing || (defective && !forced):
		r.AvoidableBy = c.lock().Without(causes)
	case has("no-fencing") && !twoInside:
		r.AvoidableBy = "fenced"
	case !twoInside || losesTokens || c.Scenario.Client.UnfencedReads:
		r.Inherent, r.InherentCode = results.NoLockHolds, results.NothingHelps
	case c.Fenced > 0:
		r.Inherent, r.InherentCode = results.InherentButFenced, results.FencingHelped
	default:
		r.Inherent, r.InherentCode = results.InherentInLeases, results.FencingHelps
	}
}
