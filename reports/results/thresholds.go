package results

import "slices"

// ThresholdStatus says whether a guarantee meets a threshold.
type ThresholdStatus string

// The values of [Threshold].Status.
const (
	ThresholdMet        ThresholdStatus = "met"
	ThresholdMissed     ThresholdStatus = "missed"
	ThresholdUnknown    ThresholdStatus = "unknown"     // it could not be measured
	ThresholdNotChecked ThresholdStatus = "not-checked" // as in a replay, or in live mode
)

// Threshold compares one time that a lock's owner needs with the lock's guarantee.
type Threshold struct {
	Strategy  string          `json:"strategy"`
	Name      string          `json:"name"` // "pause", "outage", "clock-jump", "wait", "hang" or "data"
	NeededMS  float64         `json:"needed_ms"`
	Status    ThresholdStatus `json:"status"`
	Requested bool            `json:"requested,omitempty"` // it was not checked, but a flag asked for it, so the test cannot pass

	GuaranteedMS    float64 `json:"guaranteed_ms,omitempty"`    // absent if the guarantee has no such time
	MeetsGuaranteed bool    `json:"meets_guaranteed,omitempty"` // it is missed, and GuaranteedMS in its place would be met, not unknown
	Reason          string  `json:"reason,omitempty"`           // why it is not met
	Replay          string  `json:"replay,omitempty"`           // of the run behind a miss
	Fix             string  `json:"fix,omitempty"`
	FixLeaseMS      float64 `json:"fix_lease_ms,omitempty"` // the lease that Fix advises
}

// Verdict returns what the threshold adds to the verdict of its test.
func (t Threshold) Verdict() Verdict {
	switch {
	case t.Status == ThresholdMet, t.Status == ThresholdNotChecked && !t.Requested:
		return Pass
	case t.Status == ThresholdMissed:
		return Fail
	}
	return Unknown
}

// IsInDoubt reports whether the threshold is unknown, or would be so with the value that the guarantee has.
func (t Threshold) IsInDoubt() bool {
	return t.Status == ThresholdUnknown || t.Status == ThresholdMissed && t.GuaranteedMS > 0 && !t.MeetsGuaranteed
}

// ThresholdsOf returns the thresholds of one lock.
func (r Results) ThresholdsOf(lock string) []Threshold {
	return slices.DeleteFunc(slices.Clone(r.Thresholds), func(t Threshold) bool { return t.Strategy != lock })
}
