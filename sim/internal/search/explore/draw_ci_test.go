//go:build ci

package explore

import (
	"testing"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// What is drawn is mostly valid, and has every fault and every way to use a lock that there
// is, new ones too.
func TestDrawsTheWholeVocabulary(t *testing.T) {
	const draws = 4000
	d := &drawer{Rand: engine.Generator(1, "test"), faults: chaos.Specs(), commands: []string{"evalsha", "publish"}, servers: 1}
	missing := map[string]bool{}
	for _, spec := range chaos.Specs() {
		missing["fault "+spec.Name] = true
	}
	for key := range clientKeys() {
		missing["client "+key] = true
	}
	for _, word := range chaos.Triggers() {
		missing["on "+word] = true
	}
	delete(missing, "client timer-delay") // it applies only to claims, which the sweep tests as periodic jobs
	valid := 0
	before := d.scenario()
	for range draws {
		next := d.scenario()
		if d.chance(50) {
			next = d.vary(next, before)
		}
		s, err := scenarios.Parse("drawn.yaml", limited(next).YAML())
		if err != nil {
			continue
		}
		valid++
		before = next
		for _, f := range s.Faults {
			delete(missing, "fault "+f.Spec.Name)
			delete(missing, "on "+f.On)
		}
		for _, key := range next.Mapping("client").Keys() {
			delete(missing, "client "+key)
		}
	}
	if valid < draws*3/4 {
		t.Errorf("only %d of %d are valid scenarios", valid, draws)
	}
	for what := range missing {
		t.Errorf("%s was never drawn in a valid scenario", what)
	}
}
