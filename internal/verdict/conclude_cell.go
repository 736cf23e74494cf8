package verdict

import "github.com/lockchaos/simrun/reports/results"

// weighed is a cell's result without its verdict, and the decision that its own runs support.
type weighed struct {
	result      results.Strategy
	own         decision
	isFaultFree bool
}

type decision struct {
	verdict     results.Verdict
	expectation results.Expectation
	doubt       string // why the evidence is too little
}

// standing is what the rest of a test says of a cell.
type standing struct {
	mayWithhold bool // see [MayWithhold]
	isUntested  bool // no scenario applies to its lock
}

// conclude gives a cell its verdict. No other code sets that.
func (w weighed) conclude(s standing) results.Strategy {
	r, final := w.result, w.own
	switch {
	case s.mayWithhold && needsKey(r, final.verdict):
		final = withhold(&r, final, w.isFaultFree)
	case s.isUntested && final.verdict == results.Pass:
		final = decision{results.Unknown, results.NotAsked, results.NoneApplies}
	}
	r.Verdict, r.Expectation, r.UnknownReason = final.verdict, final.expectation, final.doubt
	return r
}
