package results

import "slices"

// WorstMoment is a run in which each fault with `after: any` came at one of the worst moments, with the longest work
// and the longest fault. What it shows can fail a lock, but it is part of no count.
type WorstMoment struct {
	Moment          string   `json:"moment"` // such as "just before a renewal"
	Seed            uint64   `json:"seed"`
	Unknown         bool     `json:"unknown,omitempty"`
	Showed          []string `json:"showed,omitempty"`  // the violated properties, the worst first, and then the observations
	LostMS          float64  `json:"lost_ms,omitempty"` // time in the critical section without the key
	ExcessLockOutMS float64  `json:"excess_lock_out_ms,omitempty"`
}

// Violates reports whether any run violated a property, even one at a worst moment.
func (s Strategy) Violates(property string) bool {
	b, present := s.Violations[property]
	return b.Count > 0 || present && s.WorstMomentWith(property) != nil
}

// WorstMomentWith returns the first worst moment that showed a property or an observation, or nil.
func (s Strategy) WorstMomentWith(name string) *WorstMoment {
	if i := slices.IndexFunc(s.WorstMoments, func(m WorstMoment) bool { return slices.Contains(m.Showed, name) }); i >= 0 {
		return &s.WorstMoments[i]
	}
	return nil
}
