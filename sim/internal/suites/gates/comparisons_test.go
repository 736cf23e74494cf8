//go:build ci

package gates

import (
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

func TestNoDrawnComparisonIsRed(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for _, seed := range testneeds.Seeds(1, 50) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			lease := time.Duration(1+random.IntN(1<<random.IntN(9))) * time.Second
			args := []string{"core", "-lease", lease.String(), "-seeds", "1", "-q", "-no-png"}
			maybe := func(name string, values ...string) {
				if random.IntN(2) == 0 {
					args = append(args, "-set", name+"="+values[random.IntN(len(values))])
				}
			}
			maybe("work", "50ms", "2s", "8s..14s", "45s", "1s..60s", "3m")
			maybe("cap", "1", "2", "10", (3 * lease).String())
			maybe("renew", (lease / 10).String(), (lease / 2).String(), (lease * 4 / 5).String())
			for _, name := range []string{"pause.for", "partition.for", "clock-jump.by", "hang.for"} {
				maybe(name, "200ms", "5s", "15s", "60s", "5m")
			}
			newShell(t, t.TempDir()).mustPass(args...)
		})
	}
}
