//go:build ci

package bruteforce

import (
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/guarantee/advice"
	"github.com/lockchaos/simrun/internal/guarantee/thresholds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit/choose"
	"github.com/lockchaos/simrun/sim/internal/limit/measure"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

func drawQuestion(seed uint64) choose.Question {
	r := rand.New(rand.NewPCG(seed, 7))
	seconds := func(least, most float64) time.Duration {
		return time.Duration(least * math.Pow(most/least, r.Float64()) * float64(time.Second)).Round(100 * time.Millisecond)
	}
	maybe := func(least, most float64) time.Duration { return pick(r, 0, seconds(least, most)) }
	q := choose.Question{
		Work: chaos.Range{Min: 20 * time.Millisecond, Max: seconds(0.5, 40)}, Rollback: maybe(0.2, 4), Locks: lockinfo.Recommendable(),
		Thresholds: lockinfo.Thresholds{
			Pause: maybe(0.5, 15), Outage: maybe(0.5, 15), ClockJump: maybe(0.5, 15), Wait: maybe(3, 60), Hang: maybe(8, 120), Data: maybe(1, 200),
		},
	}
	if seed%4 == 0 {
		q.Locks = []string{fmt.Sprint(specPrefix, seed)}
		q.Thresholds.Data /= 20 // or else few would fit
	}
	return q
}

const specPrefix = "spec-"

// drawnSpec returns a sound lock spec. In its form with a rival, B polls more often.
func drawnSpec(name string) strategy.Strategy {
	var seed uint64
	_, _ = fmt.Sscanf(name, specPrefix+"%d", &seed) // each name has one
	r := rand.New(rand.NewPCG(seed, 8))
	source := `acquire: |
  if redis.call('GET', KEY) == TOKEN then return 1 end
  return redis.call('SET', KEY, TOKEN, 'NX', 'PX', LEASE)
release: DELEX KEY IFEQ TOKEN
`
	if r.IntN(4) > 0 {
		source += "renew: return redis.call('GET', KEY) == TOKEN and redis.call('PEXPIRE', KEY, LEASE)\nstop-on-loss: true\n" +
			pick(r, "renew-every: 1/3\n", "renew-every: 1/5\n") + pick(r, "", "valid-for: 95%\n") + pick(r, "", "max-renewals: 9\n")
	}
	withRetry := func(retry string) strategy.Strategy {
		s, err := lockspec.Parse(name, []byte(source+"retry: "+retry))
		if err != nil {
			panic(err)
		}
		return s
	}
	s := withRetry(pick(r, "200ms", "500ms"))
	if plain := strategy.ConstructorOf(s); strings.HasSuffix(name, withRival) {
		s.New = func(e strategy.Env) (lock.Locker, error) {
			if e.Owner == "B" {
				return strategy.ConstructorOf(withRetry((e.Lease / 100).Round(time.Millisecond).String()))(e)
			}
			return plain(e)
		}
	}
	s.OnRequest = true
	return s
}

func TestEachSentenceOfAChoiceIsTrue(t *testing.T) {
	seeds := []uint64{1}
	if testneeds.AtNight() {
		seeds = testneeds.Size([]uint64{2, 4}, testneeds.Seeds(2, 40))
	}
	for _, seed := range seeds {
		for _, name := range drawQuestion(seed).Locks {
			register(name)
			register(name + withRival)
		}
	}
	for _, seed := range seeds {
		t.Run(fmt.Sprint("draw-", seed), func(t *testing.T) {
			t.Parallel()
			q, o := drawQuestion(seed), runner.Options{Pool: pool.New(pool.Options{Stateless: true, Procs: 1})}
			defer o.Pool.Close()
			facts, err := q.Answer(t.Context(), o)
			if err != nil {
				t.Fatal(err)
			}
			c := *facts.Choice
			t.Logf("%s; %s %v", wording.ChoiceHeadline(c), wording.ChoiceRequirements(c), wording.ChoiceCosts(c))
			for i, l := range c.Locks {
				if l.Unknown != "" {
					t.Errorf("%s is unknown: %s; %+v", l.Name, l.Unknown, l.Refuted)
				}
				if isChosen := c.Chosen != nil && c.Chosen.Name == l.Name; l.ByFormulas && (isChosen || i == int(seed)%len(c.Locks)) {
					checkRange(t, q, l, o)
				}
			}
			for _, replay := range wording.ChoiceReplays(c) {
				checkReplay(t, c, replay)
			}
			switch {
			case c.Chosen != nil:
				checkGate(t, q, *c.Chosen, o)
				checkCosts(t, seed, q, *c.Chosen)
			case len(c.Conflict) == 0:
				t.Error("there is neither a lock nor a conflict")
			}
		})
	}
}

// checkRange has the search try the requirement of each end of the formulas, there and a tenth beyond it.
func checkRange(t *testing.T, q choose.Question, l results.LockLeases, o runner.Options) {
	t.Helper()
	g := measure.Guarantee{Lock: runner.Plan{}.Lock(l.Name, o), Options: o}
	g.Lock.Thresholds = q.Thresholds
	traits, err := o.Pool.Traits(t.Context(), l.Name)
	if err != nil {
		t.Fatal(err)
	}
	check := func(leaseMS float64, requirement string, want results.ThresholdStatus) {
		at := choose.Numbers(l.Name, q.Reference(l.Name), math.Round(leaseMS))
		if at.MarginMS >= at.LeaseMS-at.RenewMS { // no lock has these numbers
			return
		}
		given := runner.Changes{Lease: guarantee.FromMS(at.LeaseMS), Work: q.Work, Renew: guarantee.FromMS(at.RenewMS), Cap: at.Cap}
		trial := g.At(t.Context(), *traits, given).WithStop(q.Rollback, guarantee.FromMS(at.MarginMS))
		got := trial.Check(requirement)
		if requirement == "pause" && got.Status != want && want == results.ThresholdMissed { // the work must also finish despite it
			got = trial.Check(advice.Work)
		}
		if got.Status != want || trial.Err() != nil {
			t.Errorf("%s: the formulas say %v, but at %v ms %s is %s: %s %s (%v)",
				l.Name, wording.LeaseMisses(results.Choice{}, l), at.LeaseMS, requirement, got.Status, got.Reason, got.Replay, trial.Err())
		}
	}
	for beyond, end := range map[float64]*results.MissedLease{0.9: l.TooShort, 1.1: l.TooLong} {
		switch {
		case end == nil:
		case end.LeaseMS < advice.ShortestLease: // no lease helps
			check(2000+2*float64(q.Rollback.Milliseconds()), end.Requirement, results.ThresholdMissed)
		default:
			if l.Fits() { // otherwise the work may not fit either
				check(end.LeaseMS, end.Requirement, results.ThresholdMet)
			}
			check(end.LeaseMS*beyond, end.Requirement, results.ThresholdMissed)
		}
	}
}

// checkReplay runs a printed command, and looks in its history for what its label says.
func checkReplay(t *testing.T, c results.Choice, replay wording.LimitReplay) {
	t.Helper()
	on := newTrial(t, design{})
	order := on.orderOf(replay.Command)
	order.Record = filepath.Join(t.TempDir(), "history.jsonl")
	got := on.do(order)
	_, events, err := history.ReadFile(order.Record)
	if err != nil {
		t.Fatal(err)
	}
	has := func(kind history.Kind) bool {
		return slices.ContainsFunc(events, func(e history.Event) bool { return e.Kind == kind })
	}
	hasFault := slices.ContainsFunc(events, func(e history.Event) bool { return e.Kind == history.Fired && e.At > int64(time.Microsecond) })
	for words, isShown := range map[string]bool{
		"a lost update": harmOf(got) == lostUpdate, "two holders": harmOf(got) >= twoHolders, "unfinished work": has(history.Aborted),
		"without a fault": !hasFault, " after ": hasFault,
		"after a crash": waitOfB(events, history.Crashed) > c.Needed("wait"), "after a hang,": waitOfB(events, history.Entered) > c.Needed("hang"),
	} {
		if strings.Contains(replay.Limit, words) && !isShown {
			t.Errorf("%s does not show %q of %q", replay.Command, words, replay.Limit)
		}
	}
}

// waitOfB returns the milliseconds from A's first event of a kind until B has entered.
func waitOfB(events []history.Event, since history.Kind) float64 {
	from := slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == since && e.Client == "A" })
	next := slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Entered && e.Client == "B" })
	if from < 0 || next < 0 {
		return math.Inf(1)
	}
	return float64(events[next].At-events[from].At) / 1e6
}

func checkGate(t *testing.T, q choose.Question, chosen results.ChosenLock, o runner.Options) {
	t.Helper()
	plan := runner.Plan{First: 1, Count: 4, Strategies: func(*scenarios.Scenario) []string { return []string{chosen.Name} }}
	for _, file := range q.Gate(chosen) {
		sc, err := scenarios.Parse(file.Path, file.Source)
		if err != nil {
			t.Fatalf("%v\n%s", err, file.Source)
		}
		sc.File, sc.Origin = file.Path, scenarios.FromFile
		plan.Scenarios = append(plan.Scenarios, runner.Input{Scenario: sc, Source: file.Source})
	}
	facts, err := runner.Run(t.Context(), plan, o)
	if err != nil {
		t.Fatal(err)
	}
	facts.Finished = true
	if r := verdict.Decide(facts, nil); r.Verdict != results.Pass {
		t.Errorf("the gate gives %s: %+v", r.Verdict, slices.Concat(verdict.ChecksWith(r, results.Failed), verdict.ChecksWith(r, results.NotChecked)))
	}
}

// checkCosts runs scripted faults of each stated length, and of that of the threshold data.
func checkCosts(t *testing.T, seed uint64, q choose.Question, chosen results.ChosenLock) {
	t.Helper()
	on, stated := newTrial(t, designOf(seed, q, chosen)), results.LockGuarantee{Rows: chosen.Costs}
	for _, f := range append(slices.Clip(faults), clockJump) {
		class := results.FaultClass(f.kind)
		if f.kind.IsOutage() {
			class = results.Outage
		} else if f.kind == guarantee.Hang {
			class = results.LongWork
		}
		row, isStated := stated.Row(class)
		if !isStated {
			continue
		}
		safe := guarantee.FromMS(row.LimitMS)
		if class == results.LongWork {
			safe = max(safe-q.Work.Max, 0)
		}
		if row.TwoHolders == results.NotSeen && row.LimitMS == 0 || safe > 20*on.lease { // it is said to be safe at any length
			safe = 3 * on.lease
		}
		all := []limit{{fault: f, harm: twoHolders, safe: safe}}
		if slices.Contains(thresholds.DataFaults, f.kind) && q.Thresholds.Data > safe {
			all = append(all, limit{fault: f, harm: lostUpdate, safe: min(q.Thresholds.Data, 3*on.lease)})
		}
		for _, l := range all {
			if evidence := on.harmWithin(l); evidence != "" {
				t.Errorf("%v is false: %s", l, evidence)
			}
		}
	}
	crashed, _ := stated.Row(results.Crash)
	if evidence := on.longerWait(results.LockGuarantee{Limits: []results.Limit{{Kind: guarantee.Crash, SafeMS: crashed.WaitMS}}}); evidence != "" {
		t.Errorf("the wait after a crash is false: %s", evidence)
	}
	hung, _ := stated.Row(results.LongWork)
	length := 2 * guarantee.FromMS(hung.WaitMS)
	source := on.settings(0)[0].yaml(fmt.Sprintf("hang: {client: A, on: entered, for: %v}", length), arrives("B", 5*time.Millisecond))
	events, _ := on.record(chosen.Name, source)
	if waited := waitOfB(events, history.Entered); (waited <= hung.WaitMS) != (hung.OthersWait == results.FromStart) {
		t.Errorf("B waits for %v ms after a hang, but the cost is %+v\n%s", waited, hung, source)
	}
}

func designOf(seed uint64, q choose.Question, chosen results.ChosenLock) design {
	lease := guarantee.FromMS(chosen.LeaseMS)
	d := design{seed: seed, lease: lease, leastTTL: lease, work: q.Work.Max, interval: guarantee.FromMS(chosen.RenewMS), reference: chosen.Name}
	if d.interval > 0 {
		d.numbers = fmt.Sprintf("renew: %v\ncap: %d\n", d.interval, chosen.Cap)
	}
	if d.interval > 0 && chosen.Cap == 0 { // longer work would only repeat its renewals
		d.work = min(d.work, lease+2*d.interval)
	}
	if chosen.MarginMS > 0 {
		d.numbers += fmt.Sprintf("margin: %v\n", guarantee.FromMS(chosen.MarginMS))
	}
	if q.Rollback > 0 {
		d.numbers += fmt.Sprintf("rollback: %v\n", q.Rollback)
	}
	return d
}
