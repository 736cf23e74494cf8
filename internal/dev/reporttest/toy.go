package reporttest

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

const (
	ms       = int64(time.Millisecond)
	second   = int64(time.Second)
	lease    = 30 * second
	sections = 4 // of each client
)

// ToyLock says how a toy lock behaves.
type ToyLock struct {
	Name   string
	renews bool // while the holder runs
	owned  bool // release only removes its own key
	fenced bool // the store refuses older tokens
}

// ToyLocks imitate the reference locks.
var ToyLocks = []ToyLock{
	{Name: "naive"},
	{Name: "token", owned: true},
	{Name: "watchdog", owned: true, renews: true},
	{Name: "capped", owned: true, renews: true},
	{Name: "guarded", owned: true, renews: true},
	{Name: "fenced", owned: true, renews: true, fenced: true},
}

// ToyHistory imitates a run of gc-pause or, under any other name, of expiry. Its times are
// round, and a change to the engine does not change the golden files made from it.
func ToyHistory(scenario string, l ToyLock) (history.Header, []history.Event) {
	w := toyWorld{lock: l, work: 45 * second, stock: 100, done: map[string]int{}}
	h := history.Header{
		Version: history.FormatVersion, Mode: "sim", Scenario: scenario, Strategy: l.Name, Seed: 1,
		Clients: []string{"A", "B", "C"}, Sections: sections, MinSections: 6, Lease: lease, Stock: w.stock,
	}
	if scenario == "gc-pause" {
		w.work, w.pause = 20*second, true
		h.Faults = []string{"1:pause"}
	}
	for i, c := range h.Clients {
		w.after(int64(i)*350*ms+2*ms, func() { w.wait(c) })
	}
	for len(w.timers) > 0 {
		next := w.timers[0]
		w.now, w.timers = next.at, w.timers[1:]
		next.run()
	}
	w.now += second
	w.emit(history.Event{Kind: history.End, Value: w.stock})
	return h, w.events
}

type toyWorld struct {
	lock    ToyLock
	work    int64
	pause   bool // every third holder stops for 40 s
	now     int64
	timers  []timer // the earliest first
	events  []history.Event
	owner   string // of the key
	until   int64  // when the key expires
	grants  int64
	stock   int64
	waiters []string
	done    map[string]int // sections, by client
}

type timer struct {
	at  int64
	run func()
}

func (w *toyWorld) after(d int64, f func()) {
	w.timers = append(w.timers, timer{w.now + d, f})
	slices.SortStableFunc(w.timers, func(a, b timer) int { return cmp.Compare(a.at, b.at) })
}

func (w *toyWorld) emit(e history.Event) {
	e.Seq, e.At = len(w.events)+1, w.now
	w.events = append(w.events, e)
}

func (w *toyWorld) emitAfter(d int64, e history.Event) { w.after(d, func() { w.emit(e) }) }

func (w *toyWorld) wait(c string) {
	w.emit(history.Event{Kind: history.Waiting, Client: c, Section: w.done[c] + 1})
	w.emit(history.Event{Kind: history.Command, Client: c, Detail: "set"})
	w.waiters = append(w.waiters, c)
	w.after(ms/2, w.grant)
}

// grant gives a free key to the first waiter, and schedules that client's section.
func (w *toyWorld) grant() {
	if w.owner != "" || len(w.waiters) == 0 {
		return
	}
	c := w.waiters[0]
	w.waiters = w.waiters[1:]
	w.grants++
	n, fence, work := w.done[c]+1, int64(0), w.work
	if w.lock.fenced {
		fence = w.grants
	}
	w.setKey(c)
	w.emit(history.Event{Kind: history.Locked, Client: c, Dur: lease})
	const entry, read = ms / 2, 2 * ms
	w.emitAfter(entry, history.Event{Kind: history.Acquired, Client: c, Section: n, Fence: fence})
	w.emitAfter(entry, history.Event{Kind: history.Entered, Client: c, Section: n})
	if w.pause && w.grants%3 == 2 {
		const from, to = entry + 5*second, entry + 45*second
		w.emitAfter(from, history.Event{Kind: history.Fired, Client: c, Fault: "1:pause", Dur: to - from, Detail: "the process stopped"})
		w.emitAfter(to, history.Event{Kind: history.Over, Client: c, Fault: "1:pause"})
		work = to + ms - read
	} else if w.lock.renews {
		w.after(entry+10*second, func() { w.renew(c, n) })
	}
	w.after(read, func() {
		stock := w.stock
		w.emit(history.Event{Kind: history.Read, Client: c, Section: n, Value: stock, Fence: fence})
		w.emitAfter(work, history.Event{Kind: history.Checked, Client: c, Section: n})
		w.after(work+ms/2, func() { w.write(c, n, stock-1, fence) })
		w.emitAfter(work+ms, history.Event{Kind: history.Left, Client: c, Section: n})
		w.emitAfter(work+ms, history.Event{Kind: history.Releasing, Client: c, Section: n})
		w.after(work+2*ms, func() { w.release(c, n) })
	})
}

// setKey gives the key to a client for one lease.
func (w *toyWorld) setKey(c string) {
	w.owner, w.until = c, w.now+lease
	w.after(lease, func() {
		if w.owner == c && w.now >= w.until {
			w.owner = ""
			w.emit(history.Event{Kind: history.Expired, Owner: c})
			w.after(400*ms+ms/2, w.grant)
		}
	})
}

func (w *toyWorld) renew(c string, n int) {
	if w.done[c] >= n || w.owner != c {
		return
	}
	w.setKey(c)
	w.emit(history.Event{Kind: history.Command, Client: c, Detail: "evalsha"})
	w.emit(history.Event{Kind: history.Renewed, Client: c, Owner: c, Dur: lease})
	w.after(10*second, func() { w.renew(c, n) })
}

func (w *toyWorld) write(c string, n int, stock, fence int64) {
	if w.lock.fenced && fence < w.grants {
		w.emit(history.Event{Kind: history.Rejected, Client: c, Section: n, Fence: fence})
		return
	}
	w.stock = stock
	w.emit(history.Event{Kind: history.Wrote, Client: c, Section: n, Value: stock, Fence: fence})
}

func (w *toyWorld) release(c string, n int) {
	w.done[c] = n
	detail := "not held"
	if w.owner == c || !w.lock.owned && w.owner != "" {
		w.emit(history.Event{Kind: history.Unlocked, Client: c, Owner: w.owner})
		w.owner, detail = "", ""
		w.after(ms/2, w.grant)
	}
	w.emitAfter(ms/2, history.Event{Kind: history.Released, Client: c, Section: n, Detail: detail})
	if n < sections {
		w.after(700*ms+ms/2, func() { w.wait(c) })
	} else {
		w.emitAfter(ms/2, history.Event{Kind: history.Done, Client: c})
	}
}
