package results

// Check is one thing that the user has asked of a test. The worst check is the test's verdict.
type Check struct {
	Kind     CheckKind   `json:"kind"`
	Strategy string      `json:"strategy,omitempty"`
	Scenario string      `json:"scenario,omitempty"`
	Name     string      `json:"name,omitempty"` // of a threshold or a limit
	Status   CheckStatus `json:"status"`
	Reason   string      `json:"reason"`
	Replay   string      `json:"replay,omitempty"` // of a run behind a failure
	Change   string      `json:"change,omitempty"` // since the baseline, such as "worse" or "new"; empty if there is none
}

// CheckKind says what a check asks.
type CheckKind string

// The kinds of check.
const (
	CheckExpectation CheckKind = "expectation" // the lock does what a scenario's expect says of it
	CheckDefects     CheckKind = "defects"     // a scenario shows no open defect of the lock
	CheckThreshold   CheckKind = "threshold"   // the guarantee meets a threshold
	CheckBaseline    CheckKind = "baseline"    // a result or a limit is no worse than in the baseline
	CheckChoice      CheckKind = "choice"      // some lock meets the requirements of simrun choose
	CheckComplete    CheckKind = "complete"    // the test ran to its end; it is listed only if not
)

// CheckStatus says how a check has ended.
type CheckStatus string

// The values of [Check].Status.
const (
	Passed     CheckStatus = "passed"
	Failed     CheckStatus = "failed"
	NotChecked CheckStatus = "not-checked"
)

// Verdict returns what the check adds to the verdict of its test.
func (c Check) Verdict() Verdict {
	switch c.Status {
	case Passed:
		return Pass
	case Failed:
		return Fail
	}
	return Unknown
}

// Baseline describes the comparison with earlier results. [Results].Checks has each change.
type Baseline struct {
	Path    string   `json:"path"`
	Summary string   `json:"summary"`         // counts the changes
	Notes   []string `json:"notes,omitempty"` // other differences, which may explain them

	KnownDefects map[string][]string `json:"known_defects,omitempty"` // by lock: the open defects that the baseline has too
}
