package verdict

import (
	"encoding/json"
	"fmt"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/scenarios"
)

// EnoughForNever is the number of runs that it takes to refute the expectation "some".
const EnoughForNever = 20

// evidence is what a cell's runs showed of one property or observation.
type evidence struct {
	runs         int
	with         int    // runs that showed it
	total        int    // how often they showed it
	first        uint64 // smallest seed
	firstWith    uint64 // smallest seed that showed it
	firstWithout uint64 // smallest seed that did not

	moment string // set if only the run at that moment showed it
}

// evidenceOf returns the evidence of one run that showed the property n times.
func evidenceOf(seed uint64, n int) evidence {
	if n > 0 {
		return evidence{runs: 1, with: 1, total: n, first: seed, firstWith: seed}
	}
	return evidence{runs: 1, first: seed, firstWithout: seed}
}

func addEvidence(a, b evidence) evidence {
	a.runs += b.runs
	a.with += b.with
	a.total += b.total
	lower(&a.first, b.first)
	lower(&a.firstWith, b.firstWith)
	lower(&a.firstWithout, b.firstWithout)
	return a
}

// MarshalJSON writes a short array, because a cell has dozens of these.
func (e evidence) MarshalJSON() ([]byte, error) {
	return json.Marshal([]uint64{uint64(e.runs), uint64(e.with), uint64(e.total), e.first, e.firstWith, e.firstWithout})
}

// UnmarshalJSON reads what MarshalJSON wrote.
func (e *evidence) UnmarshalJSON(b []byte) error {
	var n [6]uint64
	err := json.Unmarshal(b, &n)
	*e = evidence{runs: int(n[0]), with: int(n[1]), total: int(n[2]), first: n[3], firstWith: n[4], firstWithout: n[5]}
	return err
}

// ruling is the judgement of one expectation.
type ruling uint8

const (
	undecided ruling = iota // too little evidence
	holds
	broken
)

// ruleOn judges one expectation. Refuting "some" requires whole, which means that enough seeds were
// planned and all have run.
func ruleOn(want scenarios.Expectation, e evidence, whole bool) ruling {
	switch {
	case e.runs == 0:
		return undecided
	case want == scenarios.None && e.with > 0, want == scenarios.Every && e.with < e.runs:
		return broken
	case want == scenarios.None, want == scenarios.Every, want == scenarios.Some && e.with > 0:
		return holds
	case want == scenarios.Some && whole && e.runs >= EnoughForNever:
		return broken
	default:
		return undecided
	}
}

// got summarizes the evidence: "12 in 5 of 100 runs".
func (e evidence) got() string {
	if e.moment != "" {
		return "with the fault " + e.moment
	}
	if e.with == 0 {
		return "none in " + text.Count(e.runs, "run")
	}
	return fmt.Sprintf("%d in %d of %s", e.total, e.with, text.Count(e.runs, "run"))
}

// brokenBy explains a broken expectation, and returns the seed that shows it best.
func brokenBy(e evidence, property string, want scenarios.Expectation) (seed uint64, sentence string) {
	runs := text.Count(e.runs, "run")
	switch {
	case e.moment != "":
		return e.firstWith, fmt.Sprintf("%s must not happen, but did when the fault came %s, with seed %d", property, e.moment, e.firstWith)
	case want == scenarios.None:
		return e.firstWith, ForbiddenText(property, e.with, e.runs, e.firstWith)
	case want == scenarios.Every:
		return e.firstWithout, fmt.Sprintf("%s is expected in every run, but seed %d did not show it (%d of %s showed it)", property, e.firstWithout, e.with, runs)
	default:
		return e.first, fmt.Sprintf("%s is expected in some run, but none of %s showed it, from seed %d on", property, runs, e.first)
	}
}

// ForbiddenText says that something happened in some of the runs, although its expectation is none.
func ForbiddenText(what string, some, runs int, firstSeed uint64) string {
	return fmt.Sprintf("%s must not happen, but did in %d of %s, first with seed %d", what, some, text.Count(runs, "run"), firstSeed)
}

// undecidedText says why an expectation could not be judged.
func undecidedText(e evidence, property string, replay bool) string {
	switch {
	case e.runs == 0:
		return fmt.Sprintf("no run gave evidence for or against %s", property)
	case replay:
		return fmt.Sprintf("%s is expected of some run: one seed alone does not show that it never happens", property)
	default:
		return fmt.Sprintf("%s is expected of some run and was not seen in %s: too few runs to decide", property, text.Count(e.runs, "run"))
	}
}
