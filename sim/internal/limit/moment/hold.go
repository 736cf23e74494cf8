package moment

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// Hold is what a run shows of one hold. Its times count from the holder's entry.
type Hold struct {
	Lease time.Duration // the TTL with which its key began; 0 if it has none, or no key shows it

	// Weakest is the first moment at which the least of the lease was left, and Slack is that rest. Without a key, they
	// assume that each request renews the scenario's lease.
	Weakest, Slack time.Duration
	// Strongest is the moment after which the key had most time left, and Longest is that time.
	Strongest, Longest time.Duration
	Rest               time.Duration // what was left of the lease when the work ended
	Interval           time.Duration // the longest time before one of its renewals; 0 if it had none
	IsStopped          bool          // the lock ended it
	// Paces has the first renewal of each pace, which is the time since the last one together with the new TTL.
	Paces    []Renewal
	Renewals []Renewal // the first two

	Acquire Acquire
	// IsUnsound means that the staging itself may do harm: an earlier holder was stopped or lost its key, or the
	// holder could not enter twice and keep its key.
	IsUnsound bool
	Points    []Point
	Earlier   []Hold // of the same client, with only their times
}

// Start is all that a run with the fault needs to know of the run without it.
type Start struct {
	Point   Point
	Acquire Acquire
}

// At returns the start at the nth point, from 1, or nil if there is none. h may be nil.
func (h *Hold) At(nth int) *Start {
	if h == nil || nth < 1 || nth > len(h.Points) {
		return nil
	}
	return &Start{h.Points[nth-1], h.Acquire}
}

// Settled returns the moment after which the renewals only repeat earlier ones.
func (h *Hold) Settled() time.Duration {
	if len(h.Paces) == 0 {
		return h.Weakest
	}
	return max(h.Weakest, h.Paces[len(h.Paces)-1].At)
}

// Renewal is a request that has set the lease during the work.
type Renewal struct{ At, Gap, Life time.Duration }

// mostPaces bounds those of a lock whose renewals all differ, as with jitter.
const mostPaces = 6

// HasPaceOf reports whether two renewals have about the same gap and TTL.
func (r Renewal) HasPaceOf(other Renewal) bool {
	return max((r.Gap-other.Gap).Abs(), (r.Life-other.Life).Abs()) <= r.Life/20
}

// Acquire says how long the run's first client took, from its arrival on.
type Acquire struct{ ToGrant, ToEntry time.Duration }

// Endless is the Slack of a hold that never had a lease.
const Endless = 1000 * time.Hour

// Observe returns the hold of a staging that begins with the entry of an index.
func Observe(header history.Header, events []history.Event, entry int, kind Kind) *Hold {
	h, holder := &Hold{Acquire: firstAcquire(events)}, events[entry].Client
	h.followLease(header, events, entry)
	for i, e := range events[:entry] {
		h.IsUnsound = h.IsUnsound || e.Kind == history.Noticed && e.Client != holder
		if e.Kind == history.Entered && e.Client == holder {
			var earlier Hold
			earlier.followLease(header, events, i)
			h.Earlier = append(h.Earlier, earlier)
		}
	}
	if at, _ := exposure(header, events[:entry], func(client string) bool { return client != holder }); at > 0 {
		h.IsUnsound = true
	}
	if kind == Nested {
		at, _ := exposure(header, events, func(string) bool { return true })
		h.IsUnsound = at > 0 || !slices.ContainsFunc(events, func(e history.Event) bool { return e.Kind == history.Reentered })
	}
	h.Points = pointsOf(header, events, entry, h.Paces)
	return h
}

// NthEntry returns the index of a client's nth entry, from 1, or -1. An empty name stands for any client.
func NthEntry(events []history.Event, client string, nth int) int {
	return slices.IndexFunc(events, func(e history.Event) bool {
		if e.Kind == history.Entered && (client == "" || history.Process(e.Client) == client) {
			nth--
		}
		return nth == 0
	})
}

func firstAcquire(events []history.Event) (a Acquire) {
	entry := NthEntry(events, "", 1)
	arrived := int64(-1)
	for _, e := range events[:entry+1] {
		switch {
		case history.Process(e.Client) != history.Process(events[entry].Client):
		case e.Kind == history.Waiting && arrived < 0:
			arrived = e.At
		case e.Kind == history.Locked:
			a.ToGrant = time.Duration(e.At - arrived)
		case e.Kind == history.Entered:
			a.ToEntry = time.Duration(e.At - arrived)
		}
	}
	return a
}

// ShowsHolder reports whether the events of a key say who holds the lock, and until when.
func ShowsHolder(header history.Header) bool { return !header.BySections && !header.Told }

// leaseSetBy returns the time that a key has left after an event, and whether the event sets it.
func leaseSetBy(header history.Header, e *history.Event) (life int64, sets bool) {
	if !ShowsHolder(header) {
		return int64(header.Traits.ShorterLease(time.Duration(header.Lease))), history.Acts(e)
	}
	return e.Dur, e.Kind == history.Locked || e.Kind == history.Renewed || e.Kind == history.Shortened
}

// followLease finds the moments at which the least and the most of the lease was left.
func (h *Hold) followLease(header history.Header, events []history.Event, entry int) {
	var set, due int64
	entered, holder := events[entry].At, history.Process(events[entry].Client)
	h.Slack = Endless
	for i, e := range events {
		life, renews := leaseSetBy(header, &e)
		ends := i > entry && (e.Kind == history.Checked || e.Kind == history.Noticed || e.Kind == history.Left)
		if history.Process(e.Client) != holder || !renews && !ends {
			continue
		}
		// Of nearly equal moments, the first makes the shortest runs.
		if left := time.Duration(due - e.At); i > entry && left < h.Slack-h.Slack.Abs()/200 {
			h.Weakest, h.Slack = time.Duration(e.At-entered), left
		}
		if ends {
			h.Rest, h.IsStopped = time.Duration(max(due-e.At, 0)), e.Kind == history.Noticed
			return
		}
		if i > entry {
			h.Interval = max(h.Interval, time.Duration(e.At-set))
		}
		if i > entry && e.At-set > burstOf(header) {
			h.note(Renewal{time.Duration(e.At - entered), time.Duration(e.At - set), time.Duration(life)})
		}
		if set, due = e.At, e.At+life; i < entry && ShowsHolder(header) {
			h.Lease = time.Duration(life)
		}
		if i < entry || time.Duration(life) > h.Longest+h.Longest/200 {
			h.Longest, h.Strongest = time.Duration(life), time.Duration(max(e.At-entered, 0))
		}
	}
}

func (h *Hold) note(r Renewal) {
	if len(h.Renewals) < 2 {
		h.Renewals = append(h.Renewals, r)
	}
	if len(h.Paces) < mostPaces && !slices.ContainsFunc(h.Paces, r.HasPaceOf) {
		h.Paces = append(h.Paces, r)
	}
}
