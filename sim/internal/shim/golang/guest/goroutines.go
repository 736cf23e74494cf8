//go:build wasip1

package guest

import (
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
)

// lastResident is the ID of the latest goroutine that init or a constructor has started.
var lastResident int

func noteResidents() {
	go func() { lastResident, _ = strconv.Atoi(stack.CurrentID()) }() // IDs grow
}

// ownGoroutines are those of main, of the test and of [read].
const ownGoroutines = 3

// leftovers returns a dump of the goroutines that pile up. A process may keep those that it starts once, even at the
// first use of a lock. So a go statement counts only if several goroutines have executed it.
func leftovers() (dump string) {
	if runtime.NumGoroutine() < ownGoroutines+2 {
		return ""
	}
	all := slices.DeleteFunc(stack.Parse(stack.All()), func(g stack.Goroutine) bool {
		id, _ := strconv.Atoi(g.ID())
		return id <= lastResident
	})
	for _, g := range all {
		repeats := func(other stack.Goroutine) bool {
			byTimer := g.ParentID() == ""
			return other.ID() != g.ID() && other.Origin().Place == g.Origin().Place && (byTimer || other.ParentID() != g.ParentID())
		}
		if slices.ContainsFunc(all, repeats) {
			dump += g.Text + "\n\n"
		}
	}
	return dump
}

// stack returns where the call waits. A lock that wraps the work has a goroutine of its own.
func (c *call) stack() string {
	all, own := stack.Parse(stack.All()), ""
	for _, g := range all { // to note the ID at each call would cost as much as a command
		if strings.Contains(g.Text, fmt.Sprintf("(*call).run(%p", c)) {
			own = g.ID()
		}
	}
	wrapsWork, owner := lockers.WrapsWork(locks[c.ID].Locker), own
	if l := leases[c.Lease]; l != nil && wrapsWork {
		owner = l.goroutine
	}
	for _, g := range all {
		isOfCall := g.ID() == own || wrapsWork && g.ParentID() == owner
		if isOfCall && slices.ContainsFunc(g.Frames, stack.Frame.InLock) {
			return stack.Scrub(g.Text)
		}
	}
	return ""
}
