package history

import "time"

// ShortestLease is the shortest lease that a lock may choose. A shorter one has the wrong unit.
const ShortestLease = 150 * time.Millisecond

// Traits is what probe runs have shown of a lock. They help to name the cause of a violation.
type Traits struct {
	Keyed        bool  `json:"keyed,omitempty"`         // its key shows who holds it
	Lease        int64 `json:"lease,omitempty"`         // the life of its key, if that is not the lease that it was given
	Waits        bool  `json:"waits,omitempty"`         // an acquire waits while the lock is taken
	Renews       bool  `json:"renews,omitempty"`        // it renews its lease
	NeedsContext bool  `json:"needs_context,omitempty"` // it renews only while the context of its acquire lives
	Answers      bool  `json:"answers,omitempty"`       // its holder asks it before each write
	Signals      bool  `json:"signals,omitempty"`       // it can interrupt a holder that has lost the lock
	Times        bool  `json:"times,omitempty"`         // it does so by the end of the lease, without an answer from Redis

	Key          string `json:"key,omitempty"`           // the key that shows its holder, if the probe had to find it
	Endless      bool   `json:"endless,omitempty"`       // its key has no expiry
	RoundsDown   bool   `json:"rounds_down,omitempty"`   // it cuts its lease to whole seconds
	Tries        bool   `json:"tries,omitempty"`         // an acquire fails at once while the lock is taken
	Overdue      int64  `json:"overdue,omitempty"`       // how long an acquire went on waiting after its context had ended
	SharedClient bool   `json:"shared_client,omitempty"` // all clients send their commands over the connections of one
}
