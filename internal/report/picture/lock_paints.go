package picture

import (
	"slices"

	"github.com/lockchaos/simrun/internal/report/canvas"
)

// paintedLocks has the lock that owns each paint of [canvas.Series], so that it has one colour in all pictures.
var paintedLocks = []string{"naive", "watchdog", "capped", "redisson", "fenced", "fenced-capped", "token", "guarded"}

// lockPaints returns the paints of the locks of one picture. Other locks get those that are left, the last first.
func lockPaints(locks []string) (paints []canvas.Paint) {
	var free []canvas.Paint
	for i, owner := range slices.Backward(paintedLocks) {
		if !slices.Contains(locks, owner) {
			free = append(free, canvas.Series[i])
		}
	}
	for _, lock := range locks {
		paint := canvas.Quiet
		if i := slices.Index(paintedLocks, lock); i >= 0 {
			paint = canvas.Series[i]
		} else if len(free) > 0 {
			paint, free = free[0], free[1:]
		}
		paints = append(paints, paint)
	}
	return paints
}
