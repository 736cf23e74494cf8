//go:build ci

package measure

import (
	"math"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/reports/results"
)

func TestLimitsAreWhereArithmeticPutsThem(t *testing.T) {
	for _, a := range testneeds.AllAtNight(t, 3, arithmetic) {
		for _, lease := range testneeds.Sample(t, len(leases), leases) {
			t.Run(declaredName(a.lock, a.work, lease), func(t *testing.T) {
				t.Parallel()
				g, f := passed(t, declaredName(a.lock, a.work, lease))
				r, err := withGuarantee(t.Context(), g, f)
				if err != nil || len(r.Guarantees) != 1 {
					t.Fatalf("got %d guarantees: %v", len(r.Guarantees), err)
				}
				for kind, share := range a.limits {
					got, _ := r.Guarantees[0].Limit(kind)
					want := share * ms(lease)
					if kind == guarantee.Partition && share != unlimited { // the last retransmission that is in time
						want = 200 * math.Exp2(math.Floor(math.Log2(want*8/9/200)))
					}
					wantLimit(t, got, want)
				}
				const longestPoll = 2000 // with its margin, and rounded up
				if wait, _ := r.Guarantees[0].Limit(guarantee.Crash); wait.SafeMS < 0.99*ms(lease) || wait.SafeMS > ms(lease)+longestPoll {
					t.Errorf("others wait for %v ms after a crash, want the lease", wait.SafeMS)
				}
			})
		}
	}
}

// While Redis is down, no rival gets in. So an outage that outlasts the work shows no harm, although a shorter one does.
func TestAnOutageOfEveryClientIsAlsoTriedShorterThanTheWork(t *testing.T) {
	testneeds.OnlyAtNight(t)
	g, f := passedSpec(t, renewingSpec+"lease: 3s\nmax-work: 4s\naccept: [minor, no-deadline, renewal-stops]")
	r, err := withGuarantee(t.Context(), g, f)
	if err != nil || len(r.Guarantees) != 1 {
		t.Fatalf("got %d guarantees: %v", len(r.Guarantees), err)
	}
	if got, _ := r.Guarantees[0].Limit(guarantee.Down); got.BreaksMS == 0 || got.SafeMS > 2000 {
		t.Errorf("got %+v, want a limit of at most two thirds of the lease", got)
	}
}

// Each constructor that waits for Redis delays the start of a run.
func TestFaultsHitTheirRequestsAfterSlowConstructors(t *testing.T) {
	testneeds.OnlyAtNight(t)
	g, f := passed(t, "connects-first")
	r, err := withGuarantee(t.Context(), g, f)
	if err != nil || len(r.Guarantees) != 1 {
		t.Fatalf("got %d guarantees: %v", len(r.Guarantees), err)
	}
	got, _ := r.Guarantees[0].Limit(guarantee.Partition)
	wantLimit(t, got, 6400) // the last retransmission within the 8 s that the work leaves
}

func wantLimit(t *testing.T, got results.Limit, wantMS float64) {
	t.Helper()
	least := 0.93
	if got.Varies {
		least = 0.85
	}
	switch {
	case got.Unknown != "" || !strings.Contains(got.Replay, "-scenario limit-"):
		t.Errorf("got %+v, want a known limit with its replay", got)
	case wantMS == unlimited && got.BreaksMS > 0:
		t.Errorf("got %+v, want no limit", got)
	case wantMS == unlimited:
	case got.SafeMS > wantMS || got.SafeMS < least*wantMS || got.BreaksMS < 0.99*wantMS || got.BreaksMS > 1.03*wantMS:
		t.Errorf("got %+v, want a limit a little below %v ms", got, wantMS)
	}
}
