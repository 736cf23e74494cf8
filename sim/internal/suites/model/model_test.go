//go:build ci

// Package model tests the reference locks, and the advice on their numbers, against arithmetic.
// docs/choosing.md has the formulas. This file imports nothing, so it shares no code with the locks or the judge.
package model

import "github.com/lockchaos/simrun/internal/lockinfo"

// All times are seconds since the first holder entered.
const never = 1e9

// The margins, within which the model predicts nothing.
const (
	travel      = 0.05 // at every boundary: a few round trips and a rollback
	longestPoll = 1.0  // naive and token find a free key only by polling
	turnShare   = 0.1  // of the lease: the other locks look this often for a key that ends early
	longestTurn = 3.0  // and at least this often
	retryShare  = 0.25 // of the time between renewals: the pause after a failed renewal
	readTimeout = 5.0  // after which a release may fail
	reconnect   = 1.0  // the longest pause before a failed release or dial is tried again
)

// driftShare is the part of the lease by which guarded stops its holder early, and capped deletes its key early.
const driftShare = 0.01

// setup is two clients that ask for the lock at once, and one fault that hits the first holder.
type setup struct {
	lock               string
	lease, renew, work float64
	renewals           int // the cap
	fault              string
	at, length         float64 // the length of a clock jump may be negative
	backOff            float64 // the most by which TCP delays a message beyond a partition
}

// span is a time that lies between two bounds.
type span struct{ from, to float64 }

func exactly(t float64) span { return span{t, t} }

func earlier(a, b span) span { return span{min(a.from, b.from), min(a.to, b.to)} }

// hold is the outcome for the first holder.
type hold struct {
	leaves   span
	takeover span // when the waiter would enter without a release
	finishes bool
}

type prediction struct {
	twoHolders bool
	finished   int
	lockOut    span
}

type model struct {
	setup
	atBoundary bool
}

// predict reports false if the setup is within the margin of a boundary.
func predict(s setup) (prediction, bool) {
	m := &model{setup: s}
	h := m.firstHold()
	p := prediction{twoHolders: m.precedes(h.takeover, h.leaves), lockOut: earlier(h.takeover, m.release(h))}
	if h.finishes {
		p.finished++
	}
	if m.less(m.work, m.capTime()) { // the second holder meets no fault
		p.finished++
	}
	p.lockOut = span{p.lockOut.from - travel, p.lockOut.to + travel}
	return p, !m.atBoundary
}

// precedes makes every decision of the model, and notes those that are too close to call.
func (m *model) precedes(a, b span) bool {
	if a.from < b.to+travel && b.from < a.to+travel {
		m.atBoundary = true
	}
	return a.to < b.from
}

func (m *model) less(a, b float64) bool { return m.precedes(exactly(a), exactly(b)) }

func (s setup) design() lockinfo.Design { return lockinfo.DesignOf(s.lock) }

func (s setup) renews() bool { return s.design().Renews }

// comparesOnce reports whether the lock checks the owner at its release, and leaves a retry to its caller.
func (s setup) comparesOnce() bool { return !s.renews() && !s.design().DeletesAnyKey }

func (s setup) faultEnd() float64 { return s.at + s.length }

func (s setup) capTime() float64 {
	if !s.design().TakesCap {
		return never
	}
	return float64(s.renewals+1) * s.renew
}

// lastRenewal returns the time of the last renewal before t.
func (m *model) lastRenewal(t float64) (last float64) {
	for m.less(last+m.renew, t) {
		last += m.renew
	}
	return last
}

// deadline returns when the holder's own clock stops it, if its key is to expire at the given time.
func (s setup) deadline(expiry float64) float64 {
	if !s.design().KeepsDeadline {
		return never
	}
	return expiry - driftShare*s.lease
}

func (m *model) firstHold() hold {
	if !m.renews() {
		return m.unrenewed()
	}
	expiry := m.lastRenewal(m.at) + m.lease
	switch m.fault {
	case "pause":
		return m.paused(expiry)
	case "hang":
		return m.stalled(m.capTime() - m.renew + m.lease)
	case "partition":
		return m.cutOff(expiry)
	case "clock-jump":
		return m.jumped(expiry)
	}
	return hold{leaves: exactly(m.at), takeover: exactly(expiry)}
}

func (m *model) unrenewed() hold {
	leaves, expiry := m.work, m.lease
	switch m.fault {
	case "pause", "hang":
		leaves += m.length
	case "crash":
		leaves = m.at
	case "clock-jump":
		if m.less(m.at, m.lease) {
			expiry = max(m.at, m.lease-m.length)
		}
	}
	return hold{exactly(leaves), span{expiry, expiry + longestPoll}, m.fault != "crash"}
}

// working is a holder that works until it is done, reaches its cap, or is notified of a loss.
func (m *model) working(notified span, takeover float64) hold {
	stopped, done := earlier(notified, exactly(m.capTime())), exactly(m.work)
	return hold{earlier(done, stopped), exactly(takeover), m.precedes(done, stopped)}
}

// stalled is a holder whose work stands still during the fault. If it reaches its cap, its key lasts until expiry.
func (m *model) stalled(expiry float64) hold {
	if done := m.work + m.length; m.less(done, m.capTime()) {
		return hold{exactly(done), exactly(never), true}
	}
	return hold{leaves: exactly(max(m.capTime(), m.faultEnd())), takeover: exactly(expiry - driftShare*m.lease)}
}

func (m *model) paused(expiry float64) hold {
	if m.less(m.faultEnd(), min(expiry, m.deadline(expiry))) {
		return m.stalled(never)
	}
	return hold{leaves: exactly(m.faultEnd()), takeover: exactly(expiry)}
}

func (m *model) cutOff(expiry float64) hold {
	answered := span{m.faultEnd(), m.faultEnd() + m.backOff + retryShare*m.renew}
	if m.precedes(answered, span{min(expiry, m.deadline(expiry)), expiry}) {
		return m.working(exactly(never), never)
	}
	return m.working(earlier(answered, exactly(m.deadline(expiry))), expiry)
}

func (m *model) jumped(expiry float64) hold {
	nextRenewal, gone := expiry-m.lease+m.renew, max(m.at, expiry-m.length)
	if m.less(nextRenewal, gone) {
		return m.working(exactly(never), never)
	}
	h := m.working(exactly(nextRenewal), gone)
	h.takeover.to += min(turnShare*m.lease, longestTurn)
	return h
}

// release returns when the first holder's release lets the waiter in.
func (m *model) release(h hold) span {
	at := h.leaves
	switch {
	case m.fault == "crash":
		return exactly(never)
	case m.fault == "partition" && at.from < m.faultEnd():
		at = span{m.faultEnd(), max(at.to, m.faultEnd()+m.backOff+reconnect)}
		if m.comparesOnce() && h.leaves.from+readTimeout < m.faultEnd() {
			at.to = never // its release can take several commands
		}
	}
	if !m.renews() {
		at.to += longestPoll
	}
	return at
}
