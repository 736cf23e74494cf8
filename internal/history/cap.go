package history

import "time"

// UsualLease is the lease of most built-in scenarios.
const UsualLease = 30 * time.Second

// Cap is the time after which a lock stops a holder that has met no fault.
type Cap struct {
	Hold  int64 `json:"hold"`
	Lease int64 `json:"lease,omitempty"` // with which the cap is Hold, if it follows the lease; else 0
	// Meant means that the lock or its strategy says so. Otherwise a mistaken timer may be behind it.
	Meant bool `json:"meant,omitempty"`
}

// For returns the cap with a lease, or 0 if none is meant.
func (c Cap) For(lease time.Duration) time.Duration {
	switch {
	case !c.Meant:
		return 0
	case c.Lease == 0:
		return time.Duration(c.Hold)
	}
	return time.Duration(float64(c.Hold) * float64(lease) / float64(c.Lease))
}

// CapTolerance returns by how much the end of a hold may miss its cap.
func CapTolerance(hold int64) int64 { return hold / 20 }
