package results

// Tuning gives the numbers that remove or reduce one harm of a reference lock in one scenario. A number that is
// zero stays as it was. If all are zero, no number helps.
type Tuning struct {
	Against string  `json:"against"` // [AgainstTwoHolders], [AgainstLockOut] or [AgainstUnfinishedWork]
	LeaseMS float64 `json:"lease_ms,omitempty"`
	RenewMS float64 `json:"renew_ms,omitempty"` // between renewals
	Cap     int     `json:"cap,omitempty"`      // in renewals
	Text    string  `json:"text"`               // the advice, with its flags and its reason
}

// The harms that a [Tuning] helps against.
const (
	AgainstTwoHolders     = "two-holders"
	AgainstLockOut        = "lock-out"
	AgainstUnfinishedWork = "unfinished-work"
)
