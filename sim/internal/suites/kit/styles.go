package kit

import (
	"cmp"
	"context"
	"time"

	"github.com/lockchaos/simrun/sim/simtest"
)

// Style is a sound way to build a lock.
type Style struct {
	Name      string
	Commands  commands
	Renewal   renewal
	Waiter    waiter
	Lease     time.Duration // 0: the scenario's
	Fenced    bool
	Reentrant bool
	Renewals  int // if not 0, it stops its holder when one more is due

	design *design // nil for a mutex
}

type (
	commands string
	renewal  string
	waiter   string
)

// The values are the words of the generated page.
const (
	setNX        commands = "SET NX, compare and delete"
	scripts      commands = "scripts"
	hash         commands = "scripts on a hash"
	looking      commands = "reads before its scripts"
	transactions commands = "WATCH and MULTI"

	never       renewal = "never"
	everyThird  renewal = "every third of the lease"
	everyHalf   renewal = "every half of the lease"
	everyTenth  renewal = "every tenth of the lease"
	everySecond renewal = "every second"
	nearTheEnd  renewal = "after four fifths of the lease"

	polls      waiter = "poll"
	backsOff   waiter = "back off"
	subscribes waiter = "subscribe"
	blocks     waiter = "block in BLPOP"
)

// Styles lists the columns of the matrix.
var Styles = []Style{
	{Name: "plain", Commands: setNX, Renewal: never, Waiter: polls},
	{Name: "plain-watch", Commands: transactions, Renewal: never, Waiter: backsOff},
	{Name: "third", Commands: scripts, Renewal: everyThird, Waiter: polls},
	{Name: "half", Commands: setNX, Renewal: everyHalf, Waiter: backsOff},
	{Name: "second", Commands: scripts, Renewal: everySecond, Waiter: backsOff},
	{Name: "late", Commands: setNX, Renewal: nearTheEnd, Waiter: backsOff},
	{Name: "subscriber", Commands: scripts, Renewal: everyHalf, Waiter: subscribes},
	{Name: "blocker", Commands: setNX, Renewal: everyThird, Waiter: blocks},
	{Name: "watch", Commands: transactions, Renewal: everyThird, Waiter: backsOff},
	{Name: "hash", Commands: hash, Renewal: everyThird, Waiter: subscribes, Reentrant: true},
	{Name: "looker", Commands: looking, Renewal: everyThird, Waiter: backsOff},
	{Name: "short", Commands: setNX, Renewal: everyThird, Waiter: backsOff, Lease: 8 * time.Second},
	{Name: "long", Commands: scripts, Renewal: everyThird, Waiter: backsOff, Lease: time.Minute},
	{Name: "fencing", Commands: scripts, Renewal: everyThird, Waiter: backsOff, Fenced: true},
	{Name: "short-cap", Commands: scripts, Renewal: everyTenth, Waiter: backsOff, Renewals: 5},
}

// otherStyles are no columns of the matrix. Single cases need them.
var otherStyles = []Style{
	{Name: "patient", Commands: scripts, Renewal: everyThird, Waiter: backsOff},
	{Name: "patient-hash", Commands: hash, Renewal: everyThird, Waiter: backsOff},
	{Name: "patient-half", Commands: scripts, Renewal: everyHalf, Waiter: backsOff},
	{Name: "patient-late", Commands: scripts, Renewal: nearTheEnd, Waiter: backsOff},
	{Name: "patient-plain", Commands: scripts, Renewal: never, Waiter: backsOff},
	{Name: "scripts-10s", Commands: scripts, Renewal: never, Waiter: polls, Lease: 10 * time.Second},
	{Name: "plain-10s", Commands: setNX, Renewal: never, Waiter: polls, Lease: 10 * time.Second},
	{Name: "plain-8s", Commands: setNX, Renewal: never, Waiter: polls, Lease: 8 * time.Second},
}

// build makes a client's lock in this style, with the mistake that plant puts in.
func (s Style) build(e simtest.Env, plant func(*mutex)) *mutex {
	e.Lease = cmp.Or(s.Lease, e.Lease)
	m := newMutex(e)
	m.Reentrant, m.renewals = s.Reentrant, s.Renewals
	m.every = map[renewal]time.Duration{
		everyThird: e.Lease / 3, everyHalf: e.Lease / 2, everySecond: min(time.Second, e.Lease/2), nearTheEnd: e.Lease * 4 / 5,
		everyTenth: e.Lease / 10,
	}[s.Renewal]
	map[commands]func(*mutex){
		setNX: bySetNX, scripts: byScripts, hash: byHash, looking: byLooking, transactions: byTransactions,
	}[s.Commands](m)
	m.wait = map[waiter]func(context.Context, attempt) error{
		polls: m.poll, backsOff: m.backOff, subscribes: m.subscribe, blocks: m.block,
	}[s.Waiter]
	signal := map[waiter]step{subscribes: m.publish, blocks: m.push}[s.Waiter]
	m.draw = m.drawFence()
	if s.design != nil {
		s.design.plant(m)
	}
	plant(m)
	// These come last, so that a mistake in take or free keeps them.
	if s.Fenced {
		m.take = both(m.take, m.draw)
	}
	if signal != nil {
		m.free = both(m.free, signal)
	}
	return m
}

// Renews reports whether the style renews its lease.
func (s Style) Renews() bool { return s.Renewal != never }

// RenewsLate reports whether the lease has no room for a second renewal after one that failed.
func (s Style) RenewsLate() bool { return s.Renewal == nearTheEnd }
