package shim

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/shim/wire"
)

func TestOnlyARefusalOfSentinelsPortGetsItsRemedy(t *testing.T) {
	for port, want := range map[int]bool{sentinelPort: true, 5432: false, 0: false} {
		said := new(process).refusalOf(wire.Output{Port: port}).String()
		if strings.HasSuffix(said, notSimulated("Sentinel")) != want {
			t.Errorf("port %d: %s", port, said)
		}
	}
}
