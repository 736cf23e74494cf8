package guarantee_test

import (
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/scenarios"
)

func TestEachCaseLoadsByItsName(t *testing.T) {
	kinds := append([]guarantee.Kind{guarantee.Crash, guarantee.Hang, guarantee.Eviction}, guarantee.Faults...)
	cases := []guarantee.Case{{Kind: guarantee.Work, Work: guarantee.LongestTime, Lease: 24 * time.Hour, Declared: true}}
	cases = append(cases, guarantee.Case{Kind: guarantee.Work, Work: time.Second, Lease: time.Minute, Polled: true, Again: true})
	crash := guarantee.Case{Kind: guarantee.Crash, At: time.Millisecond, Work: time.Second, Lease: time.Minute, EarlierHolds: 50}
	cases = append(cases, crash)
	crash.EarlierHolds, crash.Timed, crash.Arrival, crash.Back = 0, true, time.Second, time.Hour
	cases = append(cases, crash)
	for i, kind := range kinds {
		c := guarantee.Case{Kind: kind, Length: 28500 * time.Millisecond, At: 1500 * time.Microsecond, Work: 2 * time.Second, Lease: time.Minute}
		c.Polled, c.Quorum = i%2 == 0, i%3 == 0
		cases = append(cases, c)
		timed := c
		timed.Timed, timed.Arrival = true, time.Minute
		c.Any, c.At, c.Rollback, c.Held = true, 0, time.Second, kind == guarantee.LateGrant
		if kind.IsOutage() {
			c.Quorum, c.Server = true, 2
		}
		cases = append(cases, timed, c)
	}
	for _, c := range cases {
		if parsed, ok := guarantee.Parse(c.Name()); !ok || parsed != c {
			t.Errorf("%s is read as %+v, want %+v", c.Name(), parsed, c)
		}
		if sc, err := scenarios.Load(c.Name()); err != nil || sc.Lease != c.Lease || sc.Work.Max != c.Work {
			t.Errorf("%s loads as %+v: %v", c.Name(), sc, err)
		}
	}
}

func TestOtherNamesAreNoCases(t *testing.T) {
	for _, name := range []string{
		"limit", "expiry", "limit-work2s", "limit-fire1s-at1s-work2s-lease30s", "limit-work2000ms-lease30s", "limit-work9999999999999s-lease30s",
	} {
		if c, ok := guarantee.Parse(name); ok {
			t.Errorf("%s is read as %+v", name, c)
		}
	}
}
