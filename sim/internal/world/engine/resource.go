package engine

import (
	"fmt"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// resource is what the lock protects: the stock of a flash sale.
type resource struct {
	emit func(history.Event)

	mu      sync.Mutex // never held over a wait
	stock   int64
	version int64
	fence   int64            // the newest token seen in a read or a write
	delays  map[string]delay // for each client's next write
}

// delay holds up one write.
type delay struct {
	by    time.Duration
	fired func(proof string)
}

// reading is the answer to a read.
type reading struct{ stock, version int64 }

// read answers a read with a fencing token, 0 for none. The token shuts out older holders at once:
// a write between this read and its own write would be lost.
func (r *resource) read(fence int64) reading {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.fence = max(r.fence, fence)
	return reading{r.stock, r.version}
}

// apply applies a write unless its fencing token is old, and records the result.
func (r *resource) apply(e history.Event) (accepted bool) {
	r.mu.Lock()
	refused := e.Fence > 0 && e.Fence < r.fence
	e.Kind = history.Rejected
	if !refused {
		e.Kind = history.Wrote
		r.fence = max(r.fence, e.Fence)
		r.stock = e.Value
		r.version++
	}
	r.mu.Unlock()
	r.emit(e)
	return !refused
}

func (r *resource) delayWrite(client string, d delay) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.delays[client] = d
}

// takeDelay returns the delay of the client's next write, and clears it.
func (r *resource) takeDelay(client string) time.Duration {
	r.mu.Lock()
	d, ok := r.delays[client]
	delete(r.delays, client)
	r.mu.Unlock()
	if !ok {
		return 0
	}
	d.fired(fmt.Sprintf("write of %s is in the network for %v", client, d.by))
	return d.by
}
