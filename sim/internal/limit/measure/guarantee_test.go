package measure

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// unlimited stands for a fault that never leads to two holders.
const unlimited = 0

// arithmetic has the work and the limits of the reference locks, in leases. They renew after each third of the
// lease, and capped stops its holder after five renewals. After a late grant, watchdog renews at once if a hundredth
// of its lease is left. After a late reply to a renewal, it waits for a whole third.
var arithmetic = []struct {
	lock   string
	work   float64
	limits map[guarantee.Kind]float64
}{
	{"token", 0.2, map[guarantee.Kind]float64{guarantee.Work: 1, guarantee.Pause: 0.8, guarantee.LateGrant: 0.8, guarantee.Partition: 0.8, guarantee.Hang: 0.8, guarantee.ClockJump: 0.8}},
	{"watchdog", 0.2, map[guarantee.Kind]float64{guarantee.Pause: 0.8, guarantee.LateGrant: 0.99, guarantee.Partition: 0.99}},
	{"watchdog", 2, map[guarantee.Kind]float64{
		guarantee.Work: unlimited, guarantee.Pause: 2. / 3, guarantee.LateGrant: 2. / 3, guarantee.ClockJump: 2. / 3,
	}},
	{"capped", 1.5, map[guarantee.Kind]float64{guarantee.Work: 2, guarantee.Pause: 2. / 3, guarantee.ClockJump: 2. / 3}},
	{"guarded", 2, map[guarantee.Kind]float64{
		guarantee.Pause: 2. / 3, guarantee.ClockJump: 2. / 3, guarantee.LateGrant: unlimited, guarantee.Partition: unlimited, guarantee.Reset: unlimited,
	}},
}

var leases = []time.Duration{3 * time.Second, 30 * time.Second, 2 * time.Minute}

func declaredName(lock string, work float64, lease time.Duration) string {
	return fmt.Sprint(lock, "-", work, "-", lease)
}

// resentTry is the flaw of token: it does not recognize its own key when go-redis repeats a SET whose reply was lost.
var resentTry = []string{"acquire-leaves-key"}

// registerDeclared makes each reference lock known as a user's lock, with each lease.
func registerDeclared() {
	s, _ := strategy.Lookup("token")
	build := strategy.ConstructorOf(s)
	s.Name, s.Like, s.Lease, s.MaxWork = "connects-first", "token", 10*time.Second, 2*time.Second
	s.New = func(e strategy.Env) (lock.Locker, error) {
		e.Redis.Ping(context.Background())
		return build(e)
	}
	s.Accept = resentTry
	strategy.Register(s)
	for _, a := range arithmetic {
		for _, lease := range leases {
			s, _ := strategy.Lookup(a.lock)
			s.Name, s.Like, s.Lease, s.MaxWork = declaredName(a.lock, a.work, lease), a.lock, lease, time.Duration(a.work*float64(lease))
			if a.lock == "token" {
				s.Accept = resentTry
			}
			strategy.Register(s)
		}
	}
}

// TestMain lets the test binary serve as its own child.
func TestMain(m *testing.M) {
	registerDeclared()
	registerMisses()
	registerLateLocks()
	if pool.IsChild() {
		_ = registerSpec() // most tests have none
		pool.Child()
	}
	os.Exit(m.Run())
}

// passed returns the results of a lock's declared work, which stand in for its whole test.
func passed(t *testing.T, name string) (Guarantee, verdict.Facts) {
	t.Helper()
	g := Guarantee{Options: runner.Options{Pool: pool.New(pool.Options{Stateless: true})}}
	t.Cleanup(g.Options.Pool.Close)
	g.Lock, _ = strategy.LookupInfo(name)
	traits, err := g.Options.Pool.Traits(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	plan := runner.Plan{Scenarios: DeclaredWork(g.Lock, traits), Strategies: func(*scenarios.Scenario) []string { return []string{name} }, First: 1, Count: 1}
	f, err := runner.Run(t.Context(), plan, g.Options)
	if r := verdict.Decide(f, nil); err != nil || r.Verdict != results.Pass {
		t.Fatalf("the declared work has the verdict %q: %v", r.Verdict, err)
	}
	return g, f
}

// withGuarantee ends a whole test that has these facts.
func withGuarantee(ctx context.Context, g Guarantee, f verdict.Facts) (results.Results, error) {
	more, err := g.Measure(ctx, verdict.Decide(f, nil))
	f.Add(more)
	f.Own = []verdict.OwnLock{{Lock: g.Lock, Whole: true}}
	return verdict.Decide(f, nil), err
}

func TestOnlyACompletePassGetsAGuarantee(t *testing.T) {
	g, f := passed(t, declaredName("token", 0.2, leases[0]))
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	r, err := withGuarantee(ended, g, f)
	if err != nil || len(r.Guarantees) > 0 || !r.Interrupted || r.Verdict != results.Unknown {
		t.Errorf("an interrupt left the verdict %s and %d guarantees: %v", r.Verdict, len(r.Guarantees), err)
	}
	r.Interrupted, r.Scenarios[0].Strategies[0].Verdict = false, results.Fail
	if more, err := g.Measure(t.Context(), r); err != nil || len(more.Limits) > 0 {
		t.Errorf("a lock that fails got %d guarantees: %v", len(more.Limits), err)
	}
}

func TestATokenOfTheHostIsACondition(t *testing.T) {
	g, f := passed(t, declaredName("token", 0.2, leases[0]))
	for _, isOfHost := range []bool{false, true} {
		measured := results.LockGuarantee{Strategy: g.Lock.Name, Limits: []results.Limit{{Kind: guarantee.Work, SafeMS: 2900}}}
		g.newMeasurer(t.Context(), &history.Traits{HostToken: isOfHost}).tabulate(&measured, nil)
		f.Limits = []verdict.Limits{{Lock: g.Lock, Measured: measured}}
		if lines := verdict.Decide(f, nil).Guarantees[0].Lines; strings.Contains(fmt.Sprint(lines), "workers") != isOfHost {
			t.Errorf("got %v, want a condition about workers: %v", lines, isOfHost)
		}
	}
}
