package stack

import (
	"runtime"
	"sync"
)

// Census spares a search of all goroutines whose result is known. A profile costs a fraction of a dump, but does not
// say who has started a goroutine.
type Census struct {
	mu   sync.Mutex
	most map[profiled]int // goroutines with each stack, when a search found none
}

type profiled = [len(runtime.StackRecord{}.Stack0)]uintptr

// Search returns the goroutines that find returns. It skips the call if each goroutine stands where one stood when
// an earlier call found none.
func (c *Census) Search(find func() []Goroutine) []Goroutine {
	c.mu.Lock()
	defer c.mu.Unlock()
	records, isComplete := profile()
	return c.search(records, isComplete, find)
}

func (c *Census) search(records []runtime.StackRecord, isComplete bool, find func() []Goroutine) (found []Goroutine) {
	counts, isKnown := map[profiled]int{}, isComplete
	for _, r := range records {
		counts[r.Stack0]++
		isKnown = isKnown && counts[r.Stack0] <= c.most[r.Stack0]
	}
	if isKnown {
		return nil
	}
	if found = find(); len(found) > 0 {
		return found
	}
	if c.most == nil {
		c.most = map[profiled]int{}
	}
	for at, n := range counts {
		c.most[at] = max(c.most[at], n)
	}
	return nil
}

// profile returns the stack of each goroutine. It is incomplete if many have begun meanwhile.
func profile() (_ []runtime.StackRecord, isComplete bool) {
	const spare = 8
	records := make([]runtime.StackRecord, runtime.NumGoroutine()+spare)
	n, isComplete := runtime.GoroutineProfile(records)
	if !isComplete {
		return nil, false
	}
	return records[:n], true
}
