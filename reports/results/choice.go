package results

import (
	"cmp"
	"slices"
)

// Choice answers which lock meets some requirements, and at which numbers. Results with a choice have no scenarios.
type Choice struct {
	ShortestWorkMS float64       `json:"shortest_work_ms"`
	LongestWorkMS  float64       `json:"longest_work_ms"`
	RollbackMS     float64       `json:"rollback_ms,omitempty"`  // how long cancelled work takes to stop, if that was given
	Requirements   []Requirement `json:"requirements,omitempty"` // the thresholds
	Locks          []LockLeases  `json:"locks"`                  // the simplest first

	Chosen    *ChosenLock `json:"chosen,omitempty"`    // absent if no lock is known to fit
	Candidate *ChosenLock `json:"candidate,omitempty"` // after an interrupt: the lock of the formulas that the search was checking
	Conflict  []string    `json:"conflict,omitempty"`  // if none fits: the requirements that none meets together
}

// Requirement is a threshold with its time.
type Requirement struct {
	Name     string  `json:"name"`
	NeededMS float64 `json:"needed_ms"`
}

// ChosenLock is a lock with its numbers.
type ChosenLock struct {
	Name        string   `json:"name"`
	LeaseMS     float64  `json:"lease_ms"`
	RenewMS     float64  `json:"renew_ms,omitempty"`    // between renewals; only of a reference lock that has them
	Cap         int      `json:"cap,omitempty"`         // the most renewals; only of a reference lock with a cap
	MarginMS    float64  `json:"margin_ms,omitempty"`   // by which it ends its lease early; only of a reference lock that needs more than its default
	Constructor string   `json:"constructor,omitempty"` // Go code; only of a reference lock
	LagMS       float64  `json:"lag_ms,omitempty"`      // how long after the key has expired the next client gets in; only with wait or hang
	Gate        []string `json:"gate"`                  // scenario files in the result folder

	Costs []GuaranteeRow `json:"costs,omitempty"` // what each fault does; for a reference lock by the formulas, where not-seen means never
}

// LockLeases says with which leases a lock meets the requirements.
type LockLeases struct {
	Name string `json:"name"`
	// ByFormulas says that the leases were not simulated. TooShort and TooLong then have the ends of the range.
	ByFormulas bool `json:"by_formulas,omitempty"`
	// These stay the same at each lease. They are set only for a reference lock that has them.
	RenewalsPerLease int `json:"renewals_per_lease,omitempty"`
	Cap              int `json:"cap,omitempty"`

	LeastMS float64 `json:"least_ms,omitempty"` // absent if no lease is known to fit
	MostMS  float64 `json:"most_ms,omitempty"`  // absent if no requirement limits the lease from above

	TooShort *MissedLease `json:"too_short,omitempty"` // a lease below LeastMS; without that, the longest that TooLong leaves
	TooLong  *MissedLease `json:"too_long,omitempty"`  // a lease above MostMS; if it stands alone, no lease helps
	Refuted  *MissedLease `json:"refuted,omitempty"`   // a lease that fits by the formulas, but not in the search
	Unknown  string       `json:"unknown,omitempty"`   // why no more is known
}

// MissedLease is a lease at which a lock misses a requirement.
type MissedLease struct {
	Requirement string  `json:"requirement"` // the name of a threshold, or "work"
	LeaseMS     float64 `json:"lease_ms"`
	Replay      string  `json:"replay,omitempty"`
	Shows       string  `json:"shows,omitempty"` // what happens in that run
}

// Proposed returns the chosen lock, or else the candidate, or nil.
func (c Choice) Proposed() *ChosenLock { return cmp.Or(c.Chosen, c.Candidate) }

// Fits reports whether some lease meets all requirements.
func (l LockLeases) Fits() bool { return l.LeastMS > 0 }

// Needed returns the time of a threshold, or 0.
func (c Choice) Needed(name string) float64 {
	if i := slices.IndexFunc(c.Requirements, func(r Requirement) bool { return r.Name == name }); i >= 0 {
		return c.Requirements[i].NeededMS
	}
	return 0
}
