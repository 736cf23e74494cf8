package engine

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Gate holds back the goroutines of a stopped process. Stops nest.
type Gate struct {
	mu      sync.Mutex
	stops   atomic.Int32       // written under mu
	waiting map[int][]*arrival // the goroutines at the closed gate, by lane
	closed  chan struct{}      // closed while the gate is closed
	opened  chan struct{}      // closed when the gate opens
}

// arrival is a goroutine that waits at a gate.
type arrival struct {
	at     time.Time
	thread int // or noThread
	place  int // in its lane, from 1; set when the gate opens
}

const noThread = -1

// NewGate makes an open gate.
func NewGate() *Gate { return &Gate{closed: make(chan struct{})} }

// Stop closes the gate.
func (g *Gate) Stop() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.stops.Add(1) == 1 {
		g.opened = make(chan struct{})
		g.waiting = map[int][]*arrival{}
		close(g.closed)
	}
}

// Open undoes one stop.
func (g *Gate) Open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.stops.Add(-1) != 0 {
		return
	}
	for _, lane := range g.waiting {
		slices.SortStableFunc(lane, func(a, b *arrival) int { return cmp.Or(a.at.Compare(b.at), a.thread-b.thread) })
		for i, a := range lane {
			a.place = i + 1
		}
	}
	g.closed = make(chan struct{})
	close(g.opened)
}

// IsStopped reports whether the gate is closed. It takes no lock.
func (g *Gate) IsStopped() bool { return g.stops.Load() > 0 }

// Stopped returns a channel that is closed now if the gate is closed, or else at the next stop.
func (g *Gate) Stopped() <-chan struct{} {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.closed
}

// Opening returns a channel that is closed when the gate opens, or nil if it is open.
func (g *Gate) Opening() <-chan struct{} {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.IsStopped() {
		return nil
	}
	return g.opened
}

// Pass waits until the gate is open. Waiting goroutines pass in the order in which
// they came, each at a different instant.
func (g *Gate) Pass() { g.pass(0, noThread) }

// PassAs is [Gate.Pass] for a thread of the process. A stop brings all sleeping threads to the gate in
// one instant. Their numbers then decide the order, because Go's scheduler does not follow the seed.
func (g *Gate) PassAs(thread int) { g.pass(0, thread) }

// PassIn is like [Gate.Pass], but orders only the goroutines of one lane, from 0 to 8. Goroutines
// that may arrive in the same instant need different lanes.
func (g *Gate) PassIn(lane int) { g.pass(lane, noThread) }

func (g *Gate) pass(lane, thread int) {
	for g.IsStopped() {
		g.mu.Lock()
		if !g.IsStopped() {
			g.mu.Unlock()
			return
		}
		opened, a := g.opened, &arrival{at: time.Now(), thread: thread}
		g.waiting[lane] = append(g.waiting[lane], a)
		g.mu.Unlock()
		<-opened
		time.Sleep(time.Duration(a.place*1009+lane*101) * time.Nanosecond)
	}
}
