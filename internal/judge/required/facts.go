package required

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
)

// Fact is a word of `happens:`, one thing that a history can show.
type Fact struct {
	Name    string
	Text    string // what happens
	missing reason // says that it did not
	shown   func(*Witness) bool
	excuses []excuse
}

// reason says why a fact did not happen. The zero value is no reason.
type reason struct {
	code Kind
	text string
}

func (r reason) applies() bool { return r.text != "" }

// excuse returns why a fact cannot happen to this lock, if it cannot.
type excuse func(*Witness) reason

// Asked is the fact that the lock answered whether it is still held.
const Asked = "asked"

// Facts lists all facts.
var Facts = []Fact{
	{
		"contended", "a client has to wait for the lock", reason{text: "no client ever had to wait for the lock"},
		func(w *Witness) bool { return w.contended }, nil,
	},
	{
		"timed-out", "an acquire fails because its time is up",
		reason{NoTimeout, "no acquire failed when its time was up, so the lock may ignore its context"},
		func(w *Witness) bool { return w.timedOut }, []excuse{givesUp},
	},
	{
		"outlived", "a holder works for longer than one lease", reason{text: "no holder worked for longer than one lease"},
		func(w *Witness) bool { return w.outlived || w.reachedCap }, []excuse{longLease, givesUp},
	},
	{
		"finished", "a holder finishes its work", reason{text: "no holder finished its work"},
		func(w *Witness) bool { return w.finished }, []excuse{givesUp, capped},
	},
	{
		"holder-hit", "a fault fires while the lock is held", reason{text: "no fault fired while the lock was held"},
		func(w *Witness) bool { return w.hasHitHolder() }, []excuse{givesUp},
	},
	{
		"lease-lost", "a holder's key expires or is taken away", reason{text: "no holder ever lost its key"},
		// Without a key to watch, the fault is all that can be seen. A lock that waits for its replicas
		// keeps its key through a failover.
		func(w *Witness) bool {
			return w.leaseLost || (!w.keyed && w.outlived) || (w.hasHitHolder() && (!w.keyed || w.replicates))
		}, []excuse{noExpiry, longLease, givesUp},
	},
	{
		"taken-over", "another client enters while a fault holds up the holder", reason{text: "no other client entered while a fault held up the holder"},
		func(w *Witness) bool { return w.takenOver }, []excuse{noExpiry, longLease, givesUp, capped, noLease},
	},
	{
		"renewal", "the lock tries to renew its lease", reason{text: "the work ended before the lock tried to renew its lease"},
		func(w *Witness) bool { return w.triedRenewal }, []excuse{neverRenews, longLease, capped},
	},
	{
		"subscription", "a waiter subscribes to releases", reason{text: "no client waited, so none subscribed"},
		func(w *Witness) bool { return w.subscribed }, []excuse{neverSubscribes},
	},
	{
		"reentry", "a holder enters the lock again", reason{text: "no holder entered the lock again"},
		func(w *Witness) bool { return w.reentered }, []excuse{cannot, givesUp},
	},
	{
		"tried", "the lock can be asked without waiting", reason{text: "no client entered"},
		func(w *Witness) bool { return w.unsupported == "" && w.sections > 0 }, []excuse{cannot},
	},
	{
		"extended", "a holder asks its lock to extend the lease", reason{text: "no holder asked its lock to extend the lease"},
		func(w *Witness) bool { return w.extended }, []excuse{cannot, givesUp},
	},
	{
		Asked, "the lock can say whether it is still held", reason{text: "no holder reached the end of its section"},
		func(w *Witness) bool { return w.unsupported == "" && (w.finished || w.aborted > 0) }, []excuse{cannot},
	},
}

// Names lists the names of all facts.
func Names() (names []string) {
	for _, f := range Facts {
		names = append(names, f.Name)
	}
	return names
}

// Lookup finds a fact by its name.
func Lookup(name string) (Fact, bool) {
	i := slices.IndexFunc(Facts, func(f Fact) bool { return f.Name == name })
	if i < 0 {
		return Fact{}, false
	}
	return Facts[i], true
}

func when(so bool, sentence string) reason {
	if so {
		return reason{text: sentence}
	}
	return reason{}
}

func span(ns int64) string { return text.Duration(time.Duration(ns).Round(100 * time.Millisecond)) }

func noExpiry(w *Witness) reason { return when(w.keyed && w.life == 0, "the lock's key has no expiry") }

// noLease excuses a keyless lock that depends on something other than a lease, such as a connection.
func noLease(w *Witness) reason {
	switch {
	case w.keyed:
		return reason{}
	case w.heldUp > w.header.Lease && w.contended:
		return reason{text: "the lock has no key to watch, and its holder kept it for longer than a lease"}
	}
	return when(w.released && !w.sentRelease && !w.faulty, "the lock has no key to watch, and releases without a command")
}

// longestTested is the longest lease that the library's adaptive faults outlast. A longer lease hides
// mistakes in every scenario, so the result is unknown.
const longestTested = 61 * time.Second

func longLease(w *Witness) reason {
	if w.life-w.header.Lease <= w.header.Lease/20 {
		return reason{}
	}
	return reason{LongLease, fmt.Sprintf("the lock chooses a lease of %s, and the scenario is timed for %s", span(w.life), span(w.header.Lease))}
}

// givesUp excuses a lock that ends its holder's work near the end of the only lease.
func givesUp(w *Witness) reason {
	return when(!w.triedRenewal && w.gaveUp > max(w.life/2, tidying), "the lock never renews, and aborts work that is longer than its lease")
}

func capped(w *Witness) reason {
	if w.reachedCap {
		return reason{text: "the lock ends each hold after " + span(w.header.Cap) + ", and the work is longer"}
	}
	return when(w.triedRenewal && w.gaveUp > w.lease(), "the lock stops renewing after "+span(w.gaveUp)+", and the work is longer")
}

func neverRenews(w *Witness) reason {
	return when(w.outlived || givesUp(w).applies(), "the lock never renews")
}

func neverSubscribes(w *Witness) reason {
	return when(w.contended, "no waiter subscribed during the scenario's waits")
}

func cannot(w *Witness) reason { return when(w.unsupported != "", "the lock cannot "+w.unsupported) }
