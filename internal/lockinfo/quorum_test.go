package lockinfo

import (
	"testing"

	"github.com/lockchaos/simrun/scenarios"
)

func TestAQuorumLockGetsSeveralServersOrANamedGap(t *testing.T) {
	ours, leftOut := Lock{Name: "ours", Quorum: true}, 0
	for _, sc := range scenarios.Builtin() {
		got, err := ours.OnItsServers(sc).Draft().Scenario()
		if err != nil {
			t.Fatal(err)
		}
		if ours.Suits(sc) != (got.Servers > 1) {
			t.Errorf("%s has %d servers", sc.Name, got.Servers)
		}
		if !ours.Suits(sc) {
			leftOut++
		}
		for _, other := range []Lock{{Name: "ours"}, {Name: "redlock", Quorum: true}} {
			if other.OnItsServers(sc) != sc {
				t.Errorf("%s changes for %s", sc.Name, other.Name)
			}
		}
	}
	if leftOut != 8 {
		t.Errorf("%d scenarios are left out; FaultsLeftOut must name the kind of each", leftOut)
	}
}

func TestOnlyAFittedCopyGetsMoreServers(t *testing.T) {
	sc, err := scenarios.Load("expiry")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		key     string
		value   any
		servers int
	}{{"clients", 2, 3}, {"clients", 100, 1}, {"replica-lag", "1s", 1}, {"fit", "none", 1}, {"name", "ours", 3}, {"servers", 5, 5}} {
		changed, err := sc.Draft().With(c.key, c.value).Scenario()
		if err != nil {
			t.Fatal(err)
		}
		changed.Origin = sc.Origin
		if got := (Lock{Quorum: true}).OnItsServers(changed).Servers; got != c.servers {
			t.Errorf("with %s: %v, there are %d servers, want %d", c.key, c.value, got, c.servers)
		}
	}
}
