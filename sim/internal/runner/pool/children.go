package pool

import (
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/base/proc"
)

// teardownTime is how long a teardown may take. It may wait for a run that never ends.
const teardownTime = 30 * time.Second

// Children knows the living children of one or more pools, and ends them.
//
// Each child of a Go test repeats the user's set-up, and has a teardown to run. That may remove what all children
// share, such as a database with a fixed name. A child that has done its work therefore waits until no other works.
type Children struct {
	// MostRetired bounds the weight of the children that wait for their teardown, and so their memory. It is nil if
	// they have no teardown.
	MostRetired func() int

	mu      sync.Mutex
	reaper  *proc.Reaper  // nil without children
	working int           // the children that are starting, or are in use
	resting chan struct{} // closed when that becomes 0; nil if nobody waits for it
	idle    map[*process]bool
	retired []*process
}

// add counts a child that is about to start. If it does not start, the caller passes nil to retire.
func (cs *Children) add() (_ *proc.Reaper, err error) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	cs.working++
	if cs.reaper == nil {
		cs.reaper, err = proc.StartReaper()
	}
	return cs.reaper, err
}

// use lets an idle child work. It reports false if the child has been torn down.
func (cs *Children) use(c *process) bool {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if !cs.idle[c] {
		return false
	}
	delete(cs.idle, c)
	cs.working++
	return true
}

// release makes a child idle.
func (cs *Children) release(c *process) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if cs.idle == nil {
		cs.idle = map[*process]bool{}
	}
	cs.idle[c] = true
	cs.endWork()
}

// retire ends the work of a child for good, also in the middle of a request.
func (cs *Children) retire(c *process) {
	waits := c != nil && cs.MostRetired != nil && c.child.Ended() == nil
	if waits {
		c.retire()
	} else if c != nil {
		c.kill()
	}
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if waits {
		cs.retired = append(cs.retired, c)
	}
	cs.endWork()
}

func (cs *Children) endWork() {
	if cs.working--; cs.working == 0 && cs.resting != nil {
		close(cs.resting)
		cs.resting = nil
	}
}

// End ends all children, unless one works. Its user then calls End again.
func (cs *Children) End() {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if cs.working == 0 {
		cs.end()
	}
}

// makeRoom ends all children if too many wait for that. The caller must use no child.
func (cs *Children) makeRoom() {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	for len(cs.retired) > 0 && weightOf(cs.retired) > cs.MostRetired() {
		if cs.working == 0 {
			cs.end()
			return
		}
		if cs.resting == nil {
			cs.resting = make(chan struct{})
		}
		resting := cs.resting
		cs.mu.Unlock()
		<-resting
		cs.mu.Lock()
	}
}

func weightOf(children []*process) (sum int) {
	for _, c := range children {
		sum += c.weight
	}
	return sum
}

// end also ends the idle children, which may lose their fixtures. A later child makes them again.
func (cs *Children) end() {
	for c := range cs.idle {
		cs.retired = append(cs.retired, c)
	}
	var all sync.WaitGroup
	for _, c := range cs.retired {
		all.Go(func() { _ = c.endWithin(teardownTime) })
	}
	all.Wait()
	_ = cs.reaper.Close() // each child has ended, and its folder is removed
	cs.reaper, cs.idle, cs.retired = nil, nil, nil
}
