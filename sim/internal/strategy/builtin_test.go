package strategy

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/lockinfo"
)

func TestLockinfoDescribesEachBuiltInLock(t *testing.T) {
	for _, s := range slices.Concat(ladder, others) {
		if !lockinfo.IsBuiltin(s.Name) {
			t.Errorf("add %s to the table in package lockinfo", s.Name)
		}
	}
}
