package explore

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// findings sums up runs of a sweep. It keeps one run for each defect, so it does not grow with
// their number. A shard stores it.
type findings struct {
	Outcomes map[results.SweepOutcome]int    `json:"outcomes"`
	Proofs   map[string]proof                `json:"proofs,omitempty"` // by the entry of Accept that would accept the defect
	Accepted []string                        `json:"accepted,omitempty"`
	Harms    map[string]results.AcceptedHarm `json:"harms,omitempty"` // of Accepted
}

func newFindings() findings {
	return findings{Outcomes: map[results.SweepOutcome]int{}, Proofs: map[string]proof{}}
}

// proof is a run that shows a defect.
type proof struct {
	Scenario string       `json:"scenario"`
	Run      *verdict.Run `json:"run"`
	Dead     bool         `json:"dead,omitempty"`
	Harm     check.Harm   `json:"harm"`
	Causes   int          `json:"causes"`
	Leniency int          `json:"leniency,omitempty"` // see [results.Cause]
}

func proofOf(t *trial, v check.Violation) proof {
	return proof{Scenario: t.Name(), Run: &t.got.Run, Dead: t.got.Dead, Harm: check.HarmOf(v.Property), Causes: len(v.Causes)}
}

// prove keeps the first of the proofs with the worst harm and the fewest causes. The least lenient comes first,
// and then one with true polls.
func (f *findings) prove(entry string, p proof) {
	old, known := f.Proofs[entry]
	rests := func(p proof) int { return min(len(p.Run.Unconfirmed), 1) }
	if !known || cmp.Or(p.Leniency-old.Leniency, rests(p)-rests(old), p.Harm.Compare(old.Harm), p.Causes-old.Causes) < 0 {
		f.Proofs[entry] = p
	}
}

func (f *findings) accept(entry string) {
	if at, known := slices.BinarySearch(f.Accepted, entry); !known {
		f.Accepted = slices.Insert(f.Accepted, at, entry)
	}
}

func (f *findings) addHarm(entry string, h results.AcceptedHarm) {
	if f.Harms == nil {
		f.Harms = map[string]results.AcceptedHarm{}
	}
	f.Harms[entry] = f.Harms[entry].With(h)
}

// defects lists the entries that have a proof, without the floods.
func (f *findings) defects() []string {
	return slices.DeleteFunc(sortedKeys(f.Proofs), func(entry string) bool { return strings.HasPrefix(entry, lockinfo.Unknown+":") })
}

// proofsNotIn returns the proofs of the defects that other results do not have for the lock.
func (f *findings) proofsNotIn(lock string, other results.Results) (all []proof) {
	for _, entry := range sortedKeys(f.Proofs) {
		rested := len(f.Proofs[entry].Run.Unconfirmed) > 0
		if !slices.ContainsFunc(other.Defects, func(d results.Defect) bool {
			isAsGood := (!d.Proof.Rested || rested) && d.Leniency() <= f.Proofs[entry].Leniency
			return d.Strategy == lock && d.Name == entry && d.Fails && isAsGood
		}) {
			all = append(all, f.Proofs[entry])
		}
	}
	return all
}

// judge adds a run to the findings, and sums it up by its worst violation.
func (s *sweeper) judge(t *trial, into *findings) results.SweptRun {
	r := notReached(t.Case)
	if !applies(t.got) {
		r.Outcome = ""
		return r
	}
	workload := sweep.Case{Workload: t.Workload}.Name()
	trace := cmp.Or(t.got.Trace, &sweep.Trace{Fired: t.Faults()}) // the lock has ended its process
	if trace.Fired == t.Faults() {
		r.Outcome = results.SweptHolds
		for _, v := range t.got.Violations() {
			x := verdict.Rule(v, verdict.Terms{Lock: s.Strategy, Scenario: r.Scenario, Family: workload})
			x.NobodyWaited = v.NobodyWaited
			into.addDefects(x, proofOf(t, v), workload)
			s.announce(x, r.Scenario)
			if outcome := outcomeOf(x); outcome.Compare(r.Outcome) < 0 {
				r.Outcome, r.Text, r.Steps, r.Causes = outcome, x.Text, x.Steps, verdict.CauseNames(x)
			}
		}
		doubt := t.got.Unknown
		if trace.Unfinished && r.Outcome == results.SweptHolds {
			doubt = cmp.Or(doubt, "a client had not finished its work at the end of the run")
		}
		if doubt != "" && results.SweptUnknown.Compare(r.Outcome) < 0 {
			r.Outcome, r.Text, r.Steps, r.Causes = results.SweptUnknown, doubt, nil, nil
		}
	}
	// Other unknown runs only narrow the sweep, but a flood would swamp a real Redis too, a failure must not
	// pass because it is costly to confirm, and the user must learn of a write that a guard has refused.
	if entry := lockinfo.Unknown + ":" + workload; flooded(t.got) || t.tooCostly || t.got.MetGuard() {
		if s.Strategy.Accepts(lockinfo.Unknown, r.Scenario, workload) {
			into.accept(entry)
		} else {
			into.prove(entry, proofOf(t, check.Violation{}))
		}
	}
	into.Outcomes[r.Outcome]++
	return r
}

// announce passes the defects of a violation to [runner.Options].Found.
func (s *sweeper) announce(x results.Explanation, scenario string) {
	for _, why := range x.Causes {
		if why.Fails && s.Options.Found != nil {
			s.Options.Found(results.Defect{Strategy: s.Strategy.Name, Cause: why, Scenarios: []string{scenario}})
		}
	}
}

// addDefects records the defects behind a violation. p is the run that showed it.
func (f *findings) addDefects(x results.Explanation, p proof, workload string) {
	for _, why := range x.Causes {
		entry := why.Name
		if why.Kind == string(cause.Unexplained) {
			entry += ":" + workload
		}
		if ruling := verdict.RulingOf(x, why); ruling == verdict.Defect {
			p.Leniency = why.Leniency()
			f.prove(entry, p)
		} else if ruling == verdict.Accepted {
			f.accept(cmp.Or(why.Suspected, entry))
			if why.Kind == string(cause.Unexplained) { // a proven defect keeps its harm, whatever else it resembles
				entry = cmp.Or(why.Suspected, entry)
			}
			f.accept(entry)
			f.addHarm(entry, results.AcceptedHarm{Harm: x.Harm(), LockOutMS: x.LockOutMS})
		}
	}
}

var sweptOutcomes = map[verdict.Ruling]results.SweepOutcome{
	verdict.Defect: results.SweptDefect, verdict.Accepted: results.SweptAccepted, verdict.Limit: results.SweptLimit, verdict.Harmless: results.SweptHolds,
}

// outcomeOf returns the worst ruling on the causes of a violation.
func outcomeOf(x results.Explanation) results.SweepOutcome {
	worst := results.SweptHolds
	for _, why := range x.Causes {
		worst = worst.Worse(sweptOutcomes[verdict.RulingOf(x, why)])
	}
	return worst
}

// runsOf returns the run of each seed among the proofs of one scenario.
func runsOf(scenario string, proofs []proof) (runs []*verdict.Run) {
	for _, p := range proofs {
		if p.Scenario == scenario && !slices.ContainsFunc(runs, func(r *verdict.Run) bool { return r.Seed == p.Run.Seed }) {
			p.Run.Dead = p.Dead
			runs = append(runs, p.Run)
		}
	}
	return runs
}
