package engine

import (
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// Life is the state of one client's process: it runs, is stopped, hangs, or is dead.
type Life struct {
	Name   string
	Owner  string      // the name that its lock is given
	Actors []*Actor    // one for each thread
	Stop   *Gate       // closed while the whole process is stopped
	Hang   *Gate       // closed while its section hangs
	Killed atomic.Bool // a fault killed it, so it may be restarted
	Closed atomic.Bool // it has closed its lock and its Redis clients

	exited   atomic.Bool // it has ended by itself
	record   func(history.Event)
	dead     chan struct{} // closed when the process dies
	once     sync.Once
	previous *Life // nil for the client's first process
	restarts int   // the number of earlier processes

	neighbours int // their numbers follow those of the threads
}

// NewLife makes a client that runs.
func NewLife(name string) *Life {
	return &Life{Name: name, Owner: name, Stop: NewGate(), Hang: NewGate(), dead: make(chan struct{})}
}

// Alive reports whether the process still exists.
func (l *Life) Alive() bool { return !Closed(l.dead) }

// MarkDead ends the process without an event.
func (l *Life) MarkDead() { l.once.Do(func() { close(l.dead) }) }

// Crash records the crash of each thread and ends the process.
func (l *Life) Crash() {
	for _, a := range l.Actors {
		l.record(history.Event{Kind: history.Crashed, Client: a.Name})
	}
	l.MarkDead()
}

// CannotRestart records that a restarted process could not make its lock. That is no finding:
// a constructor that needs Redis may rightly fail during a fault.
func (l *Life) CannotRestart(err error) {
	l.record(history.Event{Kind: history.Unsupported, Client: l.Actors[0].Name, Detail: "start again", Text: err.Error()})
}

// ID names the process: A for the client's first, then A~2, A~3 and so on.
func (l *Life) ID() string {
	if l.restarts == 0 {
		return l.Name
	}
	return l.Name + strategy.RestartMark + strconv.Itoa(l.restarts+1)
}

// Spend makes a thread wait for d, as measured by time.Now. It returns sooner if early or end is closed,
// or if the process dies. While the process is stopped or hangs, d does not elapse and early is ignored.
// It returns what is left of d.
func (l *Life) Spend(thread int, d time.Duration, early, end <-chan struct{}) time.Duration {
	return l.SpendAndPlan(thread, d, early, end, nil)
}

// SpendAndPlan is [Life.Spend] for a wait whose end concerns the waiters. rests may be nil.
func (l *Life) SpendAndPlan(thread int, d time.Duration, early, end <-chan struct{}, rests *Rests) time.Duration {
	for l.Alive() && !Closed(end) {
		l.Stop.PassAs(thread)
		l.Hang.PassAs(thread)
		if Closed(early) || d <= 0 {
			break
		}
		rests.Plan(d)
		begun := time.Now()
		timer := time.NewTimer(d)
		select {
		case <-timer.C:
		case <-early:
		case <-l.Stop.Stopped():
		case <-l.Hang.Stopped():
		case <-l.dead:
		case <-end:
		}
		timer.Stop()
		d -= time.Since(begun)
	}
	return max(d, 0)
}

func (l *Life) life() *Life { return l }

// Closed reports whether a channel is closed; a nil one is not.
func Closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
