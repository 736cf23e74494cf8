package virtual

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/alicebob/miniredis/v2"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// reportBlocked records which clients never returned from a call into the lock.
func (w *world) reportBlocked() {
	stacks := stacksIn(new(driver).run)
	for _, d := range w.drivers() {
		if d.Calling() != "" && d.p.Alive() {
			own := d.foreignStack()
			if lockers.WrapsWork(d.Lock) { // its code runs on a goroutine of its own
				own = d.stack()
			}
			w.emitBlocked(d, "did not return, though "+w.Terms().Ended+" long ago"+cmp.Or(own, stacks))
		}
	}
}

// reportOverdue records the calls that wait for the end of an outage, long after their deadline. They
// return once the faults are over, so call it before that.
func (w *world) reportOverdue() {
	stops := func(f chaos.Plan) bool { return f.Has(chaos.Stops) }
	if !w.Nemesis.Active() || slices.ContainsFunc(w.Scenario.Faults, stops) { // a stopped process cannot return
		return
	}
	for _, d := range w.drivers() {
		if late := d.Overdue(); late > history.LongestRetry(w.Scenario.Lease) && d.p.Alive() {
			how := fmt.Sprintf("was still waiting for the end of the outage %s after its deadline", text.Duration(late.Truncate(time.Minute)))
			w.emitBlocked(d, how+d.stack())
		}
	}
}

// emitBlocked records that the thread's running call is blocked. how completes the sentence.
func (w *world) emitBlocked(d *driver, how string) {
	w.Emit(history.Event{
		Kind: history.Finding, Client: d.actor.Name, Section: d.actor.Section(), Detail: "blocked", Call: history.CallOf(d.Calling()),
		Text: fmt.Sprintf("%s of client %s %s", w.Terms().Method(d.Calling()), d.actor.Name, how),
	})
}

// stack returns the stack of the thread's goroutine, after a blank line.
func (d *driver) stack() (dump string) {
	if lockers.IsForeign(d.Lock) {
		return d.foreignStack()
	}
	for _, g := range bubbleGoroutines(d.runsOn) {
		dump += "\n\n" + g.Text
	}
	return dump
}

// runsOn reports whether the thread's running call is on a goroutine. A lock that wraps the work has its own.
func (d *driver) runsOn(g stack.Goroutine) bool {
	if lockers.WrapsWork(d.Lock) {
		return g.ParentID() == *d.goroutine.Load()
	}
	return g.ID() == *d.goroutine.Load()
}

// foreignStack is like stack for a call that runs in an interpreter. It is empty for any other.
func (d *driver) foreignStack() string {
	if !lockers.IsForeign(d.Lock) {
		return ""
	}
	return "\n\n" + lockers.ForeignStack(d.Lock)
}

// locateWaiters notes where each running acquire stands.
func (w *world) locateWaiters() {
	waiters := slices.DeleteFunc(w.drivers(), func(d *driver) bool {
		return d.Calling() != "Acquire" || !d.p.Alive() || d.actor.IsNeighbour()
	})
	if len(waiters) == 0 {
		return
	}
	if lockers.IsForeign(waiters[0].Lock) {
		for _, d := range waiters {
			w.Blocked(d.actor.Name, stack.ParseSite(lockers.ForeignStack(d.Lock)))
		}
		return
	}
	for _, g := range stack.Parse(stack.All()) {
		if i := slices.IndexFunc(waiters, func(d *driver) bool { return d.runsOn(g) }); i >= 0 {
			w.Blocked(waiters[i].actor.Name, g.Site(w.Interpreter))
		}
	}
}

// reportBypass records that a lock ignored the simulated Redis: it dialled the unreachable
// address itself, or Acquire returned although no client had connected.
func (w *world) reportBypass() {
	var bypassed, returned bool
	for _, d := range w.drivers() {
		bypassed = bypassed || d.bypassed.Load()
		returned = returned || d.returned.Load() && d.p.Alive() // a dead client cannot dial
	}
	dialed := slices.ContainsFunc(w.pools(), func(l *pool) bool { return l.dialed.Load() > 0 })
	use := useRedis
	if w.Strategy.Serve != nil {
		use = "use Env.Dial"
	}
	switch absent := returned && !dialed; {
	case absent && w.granted.Load() && lockers.IsForeign(w.drivers()[0].Lock):
		w.Finding("broken", "the lock let a client in without connecting to Redis")
	case lockers.IsForeign(w.drivers()[0].Lock): // it cannot bypass its shim
	case bypassed, absent && !w.granted.Load():
		w.Emit(engine.Unfit{Reason: didNotDial + use, Code: check.OwnConnections}.Event())
	case absent: // it let a client in without the server
		w.Finding("broken", didNotDial+use)
	}
}

const (
	didNotDial = "the lock did not dial through its environment: "
	useRedis   = "use Env.Redis, or dial with Env.Redis.Options().Dialer; a lock that takes only an address needs live mode"

	// OwnConnections is the finding for a lock in the bubble that makes its own connections to Redis.
	OwnConnections = didNotDial + useRedis
)

// reportLeftovers records what the clients' locks left behind: subscriptions,
// keys that never expire, goroutines.
func (w *world) reportLeftovers() {
	keeps := w.kept()
	w.awaitDelayedMessages(keeps)
	for _, r := range w.servers {
		for _, left := range r.leftovers(keeps, r.recorder.LeftInRedis) {
			w.EmitAt(r.place)(left)
		}
	}
	for _, p := range w.Processes() {
		if !p.Alive() {
			return // a dead client's goroutines stay, because its process is only simulated
		}
	}
	left := w.lockGoroutines()
	if len(left) > 0 { // they may still be ending after Close
		time.Sleep(leakGrace)
		left = w.lockGoroutines()
	}
	started := map[string]int{}
	for _, g := range left {
		started[engine.KindOf(g)]++
	}
	for _, g := range left {
		e := engine.LeftBehind(g)
		if started[engine.KindOf(g)] <= w.mayKeep(g) {
			e.Value = history.OneOff
		} else {
			e.Text += "\n\n" + g.Text
		}
		w.Emit(e)
	}
}

// noteDelay notes a message that a fault begins to delay. One that an event releases does not outlast the clients.
func (s *redisServer) noteDelay(m chaos.Message) {
	if m.Until == nil {
		s.arrival.Store(max(s.arrival.Load(), time.Now().Add(m.By).UnixNano()))
	}
}

// awaitDelayedMessages lets them arrive if something is left, because what waits for one is no leak.
func (w *world) awaitDelayedMessages(keeps []string) {
	unrecorded := func(string, string, int, string) history.Event { return history.Event{} } // it may still go
	for _, r := range w.servers {
		if wait := time.Until(time.Unix(0, r.arrival.Load())); wait > 0 && len(r.leftovers(keeps, unrecorded))+len(w.lockGoroutines()) > 0 {
			time.Sleep(wait + leakGrace)
		}
	}
}

// mayKeep returns how many goroutines of g's kind the locks may keep. More mean that they multiply, as when a
// lock makes a Redis client for each use.
func (w *world) mayKeep(g stack.Goroutine) int {
	each := 0
	if w.Traits != nil {
		each = w.Traits.Residents[engine.KindOf(g)]
	}
	if engine.IsOfPool(g) {
		each = max(each, poolsOfLock)
	}
	return each * len(w.drivers()) * w.Scenario.Client.Keys * len(w.reachable())
}

// leakCensus serves all worlds, whose own goroutines have the same few stacks.
var leakCensus stack.Census

// lockGoroutines returns the goroutines that the locks have left.
func (w *world) lockGoroutines() (left []stack.Goroutine) {
	if !w.Strategy.HasShim() {
		return leakCensus.Search(func() []stack.Goroutine { return bubbleGoroutines(engine.IsOfLock) })
	}
	for _, p := range w.Processes() {
		if own := lockers.ProcessOf(p.drivers[0].Lock); own != nil {
			left = append(left, engine.WithoutSentinelChannels(stack.Parse(own.Leftovers()))...)
		}
	}
	return scrubbed(left, engine.IsOfLock)
}

// poolsOfLock is how many goroutines of one kind a lock's Redis clients may have for each server. rueidis
// has one for each of up to four connections.
const poolsOfLock = 4

// leftovers lists the lock's subscriptions and its keys without expiry, except those in keeps.
func (s *redisServer) leftovers(keeps []string, record func(thing, name string, size int, given string) history.Event) (left []history.Event) {
	m := s.mini.Mini
	isKept := func(name string) bool { // an adapter's options are text
		return slices.Contains(keeps, name) || slices.Contains(keeps, history.KeyText(name))
	}
	for _, c := range slices.Sorted(slices.Values(m.PubSubChannels("*"))) {
		if !has(&s.loaded.channels, c) && s.classifier().IsLockName(c) && !isKept(c) {
			left = append(left, record(history.LeftSubscription, c, m.PubSubNumSub(c)[c], lockKey))
		}
	}
	if n := m.PubSubNumPat(); n > 0 && isEmpty(&s.loaded.patterns) {
		left = append(left, history.NewResidue(history.LeftSubscription, fmt.Sprintf("%d pattern subscriptions are still there", n)))
	}
	for _, k := range m.Keys() {
		if m.TTL(k) != 0 || isKept(k) || has(&s.loaded.keys, k) || !s.recorder.IsLeakedKey(k) {
			continue
		}
		size := entriesOf(m, k)
		e := record(history.LeftKey, k, size, lockKey)
		if writer, known := s.writers.Load(k); known {
			e.Of, _ = writer.(int)
		}
		if size > 1 { // it goes first, because it grows with use
			left = slices.Insert(left, 0, e)
		} else {
			left = append(left, e)
		}
	}
	return left
}

// entriesOf returns the size of a collection, or 0 for a string. Each call that does not fit the key's type returns nothing.
func entriesOf(m *miniredis.Miniredis, key string) int {
	list, _ := m.List(key)
	fields, _ := m.HKeys(key)
	members, _ := m.Members(key)
	ranked, _ := m.ZMembers(key)
	stream, _ := m.Stream(key)
	return len(list) + len(fields) + len(members) + len(ranked) + len(stream)
}

// leakGrace is how long a lock's goroutines may take to end once it is closed.
const leakGrace = 10 * time.Second

// bubbleGoroutines returns the wanted goroutines of the caller's bubble, sorted by their stacks.
func bubbleGoroutines(wanted func(stack.Goroutine) bool) []stack.Goroutine {
	all := stack.Parse(stack.All())
	return scrubbed(engine.WithoutSentinelChannels(all[1:]), func(g stack.Goroutine) bool {
		// The goroutine that opened the bubble is listed in it, but belongs to the caller of Run.
		return g.Bubble != "" && g.Bubble == all[0].Bubble && !g.Calls(bubble.Host.Run) && wanted(g)
	})
}

// scrubbed returns the wanted goroutines with stacks that are equal in all runs of a seed, and sorted by those.
func scrubbed(all []stack.Goroutine, wanted func(stack.Goroutine) bool) (out []stack.Goroutine) {
	for _, g := range all {
		if wanted(g) {
			g.Text = stack.Scrub(g.Text)
			out = append(out, g)
		}
	}
	slices.SortFunc(out, func(a, b stack.Goroutine) int { return cmp.Compare(a.Text, b.Text) })
	return out
}

// stacksIn returns the stacks of the goroutines that are in a call of f, each after a blank line.
func stacksIn(f any) (stacks string) {
	for _, g := range bubbleGoroutines(func(g stack.Goroutine) bool { return g.Calls(f) }) {
		stacks += "\n\n" + g.Text
	}
	return stacks
}
