package pool

import (
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/lockchaos/simrun/internal/base/limits"
)

// followLiveHeap raises the child's soft memory limit while a long run keeps more than a third of it. Near that limit the
// collector runs all the time, so the cost of such a run would grow with the square of its length. It never returns.
func followLiveHeap() {
	most := limits.Process() * 3 / 4 // beyond the whole, the parent ends this process
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	var raisedBy int64
	for range time.Tick(4 * limits.MemoryPoll) {
		metrics.Read(live)
		usual := debug.SetMemoryLimit(-1) - raisedBy
		if by := max(min(3*int64(live[0].Value.Uint64()), most)-usual, 0); by != raisedBy {
			debug.SetMemoryLimit(usual + by)
			raisedBy = by
		}
	}
}
