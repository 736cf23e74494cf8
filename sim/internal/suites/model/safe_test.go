//go:build ci

package model

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"testing"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit/margin"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// TestMain lets the test binary serve as its own child.
func TestMain(m *testing.M) {
	if pool.IsChild() {
		pool.Child()
	}
	os.Exit(m.Run())
}

// question is what a user asks: a lock, its numbers, a range of work, and a kind of fault.
type question struct {
	setup                // with the longest work
	shortestWork float64 // of the range
}

var coreScenarios = map[string]struct{ name, length string }{
	"pause": {"gc-pause", "pause.for"}, "partition": {"partition", "partition.for"},
	"clock-jump": {"clock-jump", "clock-jump.by"}, "hang": {"hung-holder", "hang.for"},
}

// drawQuestion gives consecutive seeds each fault, and then each pair of a fault and a lock.
func drawQuestion(seed uint64) question {
	rng, n := rand.New(rand.NewPCG(seed, 2)), int(seed%20)
	q := question{setup: setup{lock: locks[(n+1)%len(locks)], fault: faults[(n+3)%len(coreScenarios)], renewals: 2 + rng.IntN(6)}}
	q.lease = math.Round(between(rng, 6, 90))
	q.renew = duration(q.lease / 3).Seconds()
	q.work = between(rng, q.lease/5, 3*q.lease)
	q.shortestWork = between(rng, q.work/8, q.work)
	q.length, q.backOff = between(rng, q.lease/4, q.lease), 2.1 // a client repeats its request after its read timeout
	return q
}

func (q question) changes() runner.Changes {
	return runner.Changes{Lease: duration(q.lease), Cap: q.renewals, Work: chaos.Range{Min: duration(q.shortestWork), Max: duration(q.work)}}
}

// longestFault solves the formulas for the worst moment, and for an outage the worst kind. The true limit
// lies within the span, whose width is the margins.
func (q question) longestFault() span {
	s := q.setup
	work, limit := min(s.work, s.capTime()), span{never, never}
	afterRenewal := s.lease - min(s.renew, work)
	switch {
	case !s.renews():
		limit = exactly(s.lease - work)
		switch { // the client repeats its DEL, which frees the next holder's lock
		case s.design().DeletesAnyKey && s.fault == "pause":
			limit = earlier(limit, exactly(readTimeout))
		case s.design().DeletesAnyKey && s.fault == "partition":
			limit.from = 0
		case s.fault == "partition":
			limit = span{lostFor(limit.from - travel), lostFor(limit.to + travel)}
		}
	case s.fault == "pause", s.fault == "clock-jump":
		limit = exactly(afterRenewal)
	case s.fault == "hang" && s.design().TakesCap:
		limit = exactly(s.capTime() - s.renew + s.lease - work)
		limit.from -= driftShare * s.lease
	case s.fault == "partition" && !s.design().KeepsDeadline:
		limit = span{lostFor(s.lease - travel), lostFor(s.lease + travel)} // the reply to the acquire comes after the key has expired
		if work > s.lease-travel {
			limit.from = min(afterRenewal-retryShare*s.renew, lostFor(afterRenewal-travel))
		}
		if work > s.lease+travel {
			limit.to = lostFor(afterRenewal + travel)
		}
	}
	return span{limit.from - travel, limit.to + travel}
}

// lostFor returns the longest outage after which TCP gets a message through within some time.
func lostFor(time float64) (outage float64) {
	for next := 0.2; next*9/8 < time; next *= 2 {
		outage = next
	}
	return outage
}

// lockOut names the lock-out that the formulas expect of a fault below its limit, or returns "".
func (q question) lockOut() string {
	switch {
	case q.fault == "hang" && q.renews():
		return "starved" // the hung holder keeps its key
	case q.fault != "hang" && q.comparesOnce():
		return "orphan" // a request times out, and nothing repeats it
	}
	return ""
}

// checkSafeLength compares a length that simrun calls safe with the formulas. Without a failure, it may stop anywhere.
func checkSafeLength(t *testing.T, what string, q question, safe float64, sawFailure bool) {
	t.Helper()
	limit := q.longestFault()
	if safe > max(limit.to, 0) {
		t.Errorf("%s calls a fault of %v s safe, but the formulas allow at most %v s", what, safe, limit.to)
	}
	if sawFailure && safe < limit.from-q.lease/10 {
		t.Errorf("%s calls only %v s safe, but the formulas allow at least %v s", what, safe, limit.from)
	}
}

// What margin and the experiment call safe is safe at every moment, and not far from the true limit.
func TestSafeValuesAgreeWithArithmetic(t *testing.T) {
	o := runner.Options{Pool: pool.New(pool.Options{})}
	defer o.Pool.Close()
	for _, seed := range testneeds.Seeds(1, 100) {
		q := drawQuestion(seed)
		t.Run(fmt.Sprint(seed, "-", q.lock, "-", q.fault), func(t *testing.T) {
			t.Logf("%+v", q)
			checkExperiment(t, q, o)
			if q.fault != "hang" && seed%3 == 1 { // a cap grows with the lease, so a hang has no least lease
				checkSafeLease(t, q, o)
			} else {
				checkMargin(t, q, o)
			}
		})
	}
}

func findMargin(t *testing.T, q question, c runner.Changes, r margin.Range, o runner.Options) (b results.Boundary, sawFailure bool) {
	t.Helper()
	in := changed(t, builtIn(t, coreScenarios[q.fault].name), c)
	finder, err := margin.New(margin.Search{Input: in, Parameters: []margin.Range{r}, Strategies: []string{q.lock}, Runs: 1})
	if err != nil {
		t.Fatal(err)
	}
	m, err := finder.Find(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	b = m.Locks[0].Boundaries[0]
	if b.Holds == nil && b.Breaks == nil {
		t.Fatalf("margin of %s has no result", r.Name)
	}
	return b, b.Breaks != nil && b.Harm != q.lockOut()
}

func checkMargin(t *testing.T, q question, o runner.Options) {
	t.Helper()
	longest := 1.5 * q.lease
	if q.fault == "hang" {
		longest += float64(q.renewals) * q.renew
	}
	b, sawFailure := findMargin(t, q, q.changes(), margin.Range{Name: coreScenarios[q.fault].length, To: duration(longest).String()}, o)
	safe := 0.0
	if b.Safe != nil {
		safe = *b.Safe / 1000
	} else if b.Breaks == nil {
		safe = longest
	}
	t.Logf("margin: safe up to %v s; harm %q", safe, b.Harm)
	checkSafeLength(t, "margin", q, safe, sawFailure)
}

func checkSafeLease(t *testing.T, q question, o runner.Options) {
	t.Helper()
	c := q.changes()
	c.Lease = 0 // it varies
	c.Set = []runner.Setting{{Name: coreScenarios[q.fault].length, Value: duration(q.length).String()}}
	shortest, longest := q.length/2, 2*(q.work+q.length)
	b, sawFailure := findMargin(t, q, c, margin.Range{Name: "lease", From: duration(shortest).String(), To: duration(longest).String()}, o)
	with := func(lease float64) span {
		q.lease, q.renew = lease, lease/3
		return q.longestFault()
	}
	switch {
	case b.Breaks == nil && q.length > with(shortest).to:
		t.Errorf("margin finds no failure, but a lease of %v s is too short", shortest)
	case b.Safe == nil || !b.Below:
		if sawFailure && q.length < with(0.9*longest).from {
			t.Errorf("margin finds no safe lease: %+v", b)
		}
	case q.length > with(*b.Safe/1000).to:
		t.Errorf("margin calls a lease of %v ms safe, but the formulas do not", *b.Safe)
	case sawFailure && q.length < with(0.9**b.Safe/1000).from:
		t.Errorf("margin needs a lease of %v ms, but the formulas allow a tenth less", *b.Safe)
	}
}

func checkExperiment(t *testing.T, q question, o runner.Options) {
	t.Helper()
	r, err := verdicttest.Decide(margin.Experiment{Changes: q.changes(), Strategies: []string{q.lock}, Runs: 16, Faults: []string{q.fault}}.Measure(t.Context(), o))
	if err != nil || r.Verdict != results.Pass {
		t.Fatalf("the experiment is %v: %v", r.Verdict, err)
	}
	curve := r.Curves.Experiment.Faults[0].Locks[0]
	t.Logf("experiment: %+v", curve.OneHolder)
	checkSafeLength(t, "the experiment", q, curve.OneHolder.UpToMS/1000, curve.OneHolder.Harm != results.HarmNotSeen)
	for _, p := range curve.Points {
		q.length = p.FaultMS / 1000
		checkShare(t, "two holders", q, p.OverlapRuns, p.Runs, func(p prediction) bool { return p.twoHolders })
		if q.work < q.capTime()-travel { // otherwise the second holder's own work decides too
			checkShare(t, "unfinished work", q, p.UnfinishedRuns, p.Runs, func(p prediction) bool { return p.finished < 2 })
		}
	}
}

// checkShare compares a count of runs with the share of all works and moments for which the formulas give a harm.
func checkShare(t *testing.T, harm string, q question, got, runs int, hasHarm func(prediction) bool) {
	t.Helper()
	const works, moments = 20, 200
	var least, most float64
	for i := range works * moments {
		s := q.setup
		s.work = q.shortestWork + (q.work-q.shortestWork)*(float64(i/moments)+0.5)/works
		s.at = min(s.work, s.capTime()) * (float64(i%moments) + 0.5) / moments
		want, isClear := predict(s)
		if isClear && hasHarm(want) {
			least += 1.0 / (works * moments)
		}
		if !isClear || hasHarm(want) {
			most += 1.0 / (works * moments)
		}
	}
	const unlikely = 1e-4 // for one of the thousands of points of a night
	if atLeast(got, runs, most+0.01) < unlikely || atLeast(runs-got, runs, 1-least+0.01) < unlikely {
		t.Errorf("at %v s, %d of %d runs have %s, but the formulas give a share of %.2f to %.2f", q.length, got, runs, harm, least, most)
	}
}

// atLeast returns the chance of k or more hits in n tries.
func atLeast(k, n int, chance float64) float64 {
	if k <= 0 {
		return 1
	}
	chance, ways, sum := min(chance, 1), 1.0, 0.0
	for hits := range n + 1 {
		if hits >= k {
			sum += ways * math.Pow(chance, float64(hits)) * math.Pow(1-chance, float64(n-hits))
		}
		ways *= float64(n-hits) / float64(hits+1)
	}
	return sum
}
