//go:build ci

package bruteforce

import (
	"fmt"
	"math"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/guarantee/advice"
	"github.com/lockchaos/simrun/internal/guarantee/thresholds"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit/choose"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// clearlyFits is the ratio of the longest to the shortest lease from which the search must find one. It tries only round
// leases, and exceeds each fault a little.
const clearlyFits = 1.1

func drawQuestion(seed uint64) choose.Question {
	r := rand.New(rand.NewPCG(seed, 7))
	seconds := func(least, most float64) time.Duration {
		return time.Duration(least * math.Pow(most/least, r.Float64()) * float64(time.Second)).Round(100 * time.Millisecond)
	}
	maybe := func(least, most float64) time.Duration { return pick(r, 0, seconds(least, most), seconds(least, most)) }
	return choose.Question{
		Work: chaos.Range{Min: 20 * time.Millisecond, Max: seconds(0.5, 40)}, Locks: choose.References(),
		Thresholds: lockinfo.Thresholds{Pause: maybe(0.5, 15), Outage: maybe(0.5, 15), Wait: maybe(3, 40), Hang: maybe(8, 120), Data: maybe(1, 40)},
	}
}

func TestARecommendationPassesItsGateAndTheGrid(t *testing.T) {
	testneeds.OnlyAtNight(t)
	for _, name := range choose.References() {
		register(name + withRival)
	}
	for _, seed := range testneeds.Seeds(1, 100) {
		t.Run(fmt.Sprint("draw-", seed), func(t *testing.T) {
			t.Parallel()
			q, o := drawQuestion(seed), runner.Options{Pool: pool.New(pool.Options{Stateless: true, Procs: 1})}
			defer o.Pool.Close()
			// The locks beyond one that clearly fits would only fill the table.
			if i := slices.IndexFunc(q.Locks, func(lock string) bool { return widestByFormulas(lock, q) > clearlyFits }); i >= 0 {
				q.Locks = q.Locks[:i+1]
			}
			facts, err := q.Answer(t.Context(), o)
			if err != nil {
				t.Fatal(err)
			}
			c := *facts.Choice
			t.Logf("%s; %s", wording.ChoiceHeadline(c), wording.ChoiceRequirements(c))
			for _, l := range c.Locks {
				if l.Unknown != "" {
					t.Errorf("%s is unknown: %s", l.Name, l.Unknown)
				}
				if c.Chosen != nil && c.Chosen.Name == l.Name {
					checkGate(t, q, *c.Chosen, l, o)
					checkOnGrid(t, seed, q, *c.Chosen)
					return
				}
				if width := widestByFormulas(l.Name, q); width > clearlyFits {
					t.Errorf("the formulas give %s leases that differ by a factor of %.2f, but it has none: %v", l.Name, width, wording.LeaseMisses(c, l))
				}
			}
			if len(c.Conflict) == 0 {
				t.Error("there is neither a lock nor a conflict")
			}
		})
	}
}

// widestByFormulas tries each cap, and each number of renewals that simrun considers.
func widestByFormulas(lock string, q choose.Question) (widest float64) {
	for _, perLease := range []int{3, 5, 10} {
		for renewals := 1; renewals <= 300; renewals++ {
			l := advice.Reference{Design: lockinfo.DesignOf(lock), RenewalsPerLease: perLease, Cap: renewals}
			widest = max(widest, l.Leases(q.Work.Max, q.Thresholds).Width())
		}
	}
	return widest
}

// checkGate runs the gate at the chosen lease, and the files of each end at a lease a tenth beyond it.
func checkGate(t *testing.T, q choose.Question, chosen results.ChosenLock, l results.LockLeases, o runner.Options) {
	t.Helper()
	run := func(leaseMS float64, requirements ...string) results.Results {
		plan := runner.Plan{First: 1, Count: 4, Strategies: func(*scenarios.Scenario) []string { return []string{chosen.Name} }}
		for _, file := range q.Gate(chosen) {
			if !slices.ContainsFunc(requirements, func(name string) bool { return strings.HasPrefix(path.Base(file.Path), name) }) {
				continue
			}
			sc, err := scenarios.Parse(file.Path, file.Source)
			if err != nil {
				t.Fatalf("%v\n%s", err, file.Source)
			}
			sc.File, sc.Origin = file.Path, scenarios.FromFile
			in, err := runner.Changes{Lease: guarantee.FromMS(leaseMS).Round(time.Millisecond)}.Apply(runner.Input{Scenario: sc, Source: file.Source})
			if err != nil {
				t.Fatal(err)
			}
			plan.Scenarios = append(plan.Scenarios, in)
		}
		facts, err := runner.Run(t.Context(), plan, o)
		if err != nil {
			t.Fatal(err)
		}
		facts.Finished = true
		return verdict.Decide(facts, nil)
	}
	if r := run(chosen.LeaseMS, ""); r.Verdict != results.Pass {
		t.Errorf("the gate gives %s: %+v", r.Verdict, slices.Concat(verdict.ChecksWith(r, results.Failed), verdict.ChecksWith(r, results.NotChecked)))
	}
	for leaseMS, missed := range map[float64]*results.MissedLease{0.9 * l.LeastMS: l.TooShort, 1.1 * l.MostMS: l.TooLong} {
		if missed == nil {
			continue
		}
		files := []string{missed.Requirement}
		if missed.Requirement == advice.Work { // it must finish despite the pause too
			files = append(files, "pause")
		}
		if r := run(leaseMS, files...); r.Verdict != results.Fail {
			t.Errorf("%s has the leases %s, but at %v ms the gate for %s gives %s", l.Name, wording.LeasesText(l), leaseMS, missed.Requirement, r.Verdict)
		}
	}
}

// checkOnGrid runs scripted faults of each required length.
func checkOnGrid(t *testing.T, seed uint64, q choose.Question, chosen results.ChosenLock) {
	t.Helper()
	lease := guarantee.FromMS(chosen.LeaseMS)
	d := design{seed: seed, lease: lease, leastTTL: lease, work: q.Work.Max, interval: guarantee.FromMS(chosen.RenewMS), reference: chosen.Name}
	if d.interval > 0 && chosen.Cap == 0 { // longer work would only repeat its renewals
		d.work = min(d.work, lease+2*d.interval)
	}
	if d.interval > 0 {
		d.numbers = fmt.Sprintf("renew: %v\ncap: %d\n", d.interval, chosen.Cap)
	}
	on := newTrial(t, d)
	for _, f := range faults {
		var required []limit
		switch {
		case f.kind == guarantee.Pause:
			required = append(required, limit{fault: f, harm: twoHolders, safe: q.Thresholds.Pause})
		case f.kind.IsOutage():
			required = append(required, limit{fault: f, harm: twoHolders, safe: q.Thresholds.Outage})
		}
		if slices.Contains(thresholds.DataFaults, f.kind) {
			required = append(required, limit{fault: f, harm: lostUpdate, safe: q.Thresholds.Data})
		}
		for _, l := range required {
			if evidence := on.harmWithin(l); evidence != "" {
				t.Errorf("%v is not met: %s", l, evidence)
			}
		}
	}
}
