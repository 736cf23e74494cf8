package main

import (
	"cmp"
	"context"
	"time"

	"github.com/lockchaos/simrun/sim"
)

// style is a sound way to build a lock.
type style struct {
	name      string
	commands  commands
	renewal   renewal
	waiter    waiter
	lease     time.Duration // 0: the scenario's
	fenced    bool
	reentrant bool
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
	everySecond renewal = "every second"
	nearTheEnd  renewal = "after four fifths of the lease"

	polls      waiter = "poll"
	backsOff   waiter = "back off"
	subscribes waiter = "subscribe"
	blocks     waiter = "block in BLPOP"
)

var styles = []style{
	{name: "plain", commands: setNX, renewal: never, waiter: polls},
	{name: "plain-watch", commands: transactions, renewal: never, waiter: backsOff},
	{name: "third", commands: scripts, renewal: everyThird, waiter: polls},
	{name: "half", commands: setNX, renewal: everyHalf, waiter: backsOff},
	{name: "second", commands: scripts, renewal: everySecond, waiter: backsOff},
	{name: "late", commands: setNX, renewal: nearTheEnd, waiter: backsOff},
	{name: "subscriber", commands: scripts, renewal: everyHalf, waiter: subscribes},
	{name: "blocker", commands: setNX, renewal: everyThird, waiter: blocks},
	{name: "watch", commands: transactions, renewal: everyThird, waiter: backsOff},
	{name: "hash", commands: hash, renewal: everyThird, waiter: subscribes, reentrant: true},
	{name: "looker", commands: looking, renewal: everyThird, waiter: backsOff},
	{name: "short", commands: setNX, renewal: everyThird, waiter: backsOff, lease: 8 * time.Second},
	{name: "long", commands: scripts, renewal: everyThird, waiter: backsOff, lease: time.Minute},
	{name: "fencing", commands: scripts, renewal: everyThird, waiter: backsOff, fenced: true},
}

// build makes a client's lock in this style, with the mistake that plant puts in.
func (s style) build(e sim.Env, plant func(*mutex)) *mutex {
	e.Lease = cmp.Or(s.lease, e.Lease)
	m := newMutex(e)
	m.Reentrant = s.reentrant
	m.every = map[renewal]time.Duration{
		everyThird: e.Lease / 3, everyHalf: e.Lease / 2, everySecond: min(time.Second, e.Lease/2), nearTheEnd: e.Lease * 4 / 5,
	}[s.renewal]
	map[commands]func(*mutex){
		setNX: bySetNX, scripts: byScripts, hash: byHash, looking: byLooking, transactions: byTransactions,
	}[s.commands](m)
	m.wait = map[waiter]func(context.Context, attempt) error{
		polls: m.poll, backsOff: m.backOff, subscribes: m.subscribe, blocks: m.block,
	}[s.waiter]
	signal := map[waiter]step{subscribes: m.publish, blocks: m.push}[s.waiter]
	m.draw = m.drawFence()
	plant(m)
	// These come last, so that a mistake in take or free keeps them.
	if s.fenced {
		m.take = both(m.take, m.draw)
	}
	if signal != nil {
		m.free = both(m.free, signal)
	}
	return m
}
