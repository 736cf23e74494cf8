package engine

import (
	"reflect"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

func TestScaling(t *testing.T) {
	for _, s := range scenarios.Builtin() {
		before := scenarios.Format(s)
		file, err := scenarios.Parse("copy.yaml", scenarios.Text(s.Name))
		if err != nil {
			t.Fatal(err)
		}
		changed, err := scenarios.Changed(s, func(*scenarios.Scenario) {})
		if err != nil {
			t.Fatal(err)
		}
		for _, lease := range []time.Duration{200 * time.Millisecond, time.Hour} {
			fixed := &history.Traits{Fixed: true, Lease: int64(lease), Eager: true}
			got := Job{Scenario: s, Traits: fixed}.Fitted().Scenario
			if got.Lease != lease || got.Renew >= lease || got.Network.Max > s.Network.Max || got.Rollback.Max > s.Rollback.Max {
				t.Errorf("for a lease of %v:\n%s", lease, scenarios.Format(got))
			}
			if outlasts := s.Work.Min > s.Lease; outlasts != (got.Work.Min > lease) {
				t.Errorf("%s: work of %v for a lease of %v tells another story", s.Name, got.Work, lease)
			}
			if copied := (Job{Scenario: file, Traits: fixed}).Fitted().Scenario; scenarios.Format(copied) != scenarios.Format(got) {
				t.Errorf("%s: its copy is scaled in another way", s.Name)
			}
			if !reflect.DeepEqual(Job{Scenario: changed, Traits: fixed}.Fitted().Scenario, changed) {
				t.Errorf("%s: a changed scenario is scaled", s.Name)
			}
			if !reflect.DeepEqual(Job{Scenario: s, Traits: &history.Traits{Lease: int64(lease)}}.Fitted().Scenario, s) {
				t.Errorf("%s is scaled to a lease that depends on Env.Lease", s.Name)
			}
		}
		if scenarios.Format(s) != before {
			t.Errorf("scaling has changed the original of %s", s.Name)
		}
	}
}

func TestWaitersOfAClaimRest(t *testing.T) {
	claim := strategy.Strategy{Claim: true}
	for _, s := range scenarios.Builtin() {
		before := scenarios.Format(s)
		if got := (Job{Scenario: s, Strategy: claim}).Fitted().rests.length; got != s.Lease/30 {
			t.Errorf("%s: a waiter rests for %v, and the lease is %v", s.Name, got, s.Lease)
		}
		if got := (Job{Scenario: s}).Fitted().rests.length; got != 0 {
			t.Errorf("%s: a waiter of another lock rests for %v", s.Name, got)
		}
		if scenarios.Format(s) != before {
			t.Errorf("the original of %s has changed", s.Name)
		}
	}
}
