package explore

import (
	"testing"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// A scenario that was written is read as the same.
func TestDraftReadsWhatItWrites(t *testing.T) {
	d := &drawer{Rand: engine.Generator(2, "test"), faults: chaos.Specs(), commands: []string{"evalsha"}, servers: 1}
	for range 300 {
		want := string(d.scenario().YAML())
		read, err := scenarios.ReadDraft("f.yaml", []byte(want))
		if err != nil {
			t.Fatalf("%v\n%s", err, want)
		}
		if got := string(read.YAML()); got != want {
			t.Fatalf("got:\n%s\nwant:\n%s", got, want)
		}
	}
}
