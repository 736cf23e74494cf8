package results

import "slices"

// Curves is what happens to each lock as the work of one section grows, and in an [Experiment] as each fault does.
// Results with curves have no scenarios.
type Curves struct {
	Scenario string   `json:"scenario"`
	Faults   []string `json:"faults,omitempty"` // a sentence each
	LeaseMS  float64  `json:"lease_ms"`
	RenewMS  float64  `json:"renew_ms"` // between renewals
	Cap      int      `json:"cap"`      // the most renewals of a lock that caps them
	Runs     int      `json:"runs"`     // planned for each lock at each length
	Locks    []Curve  `json:"locks"`

	Numbers    []LockNumbers `json:"numbers,omitempty"`    // absent before version 12
	Experiment *Experiment   `json:"experiment,omitempty"` // only of simrun curves core
}

// LockNumbers are those that a lock really had in a margin or in curves. One that varies is 0.
type LockNumbers struct {
	Lock    string  `json:"lock"`
	LeaseMS float64 `json:"lease_ms,omitempty"`
	RenewMS float64 `json:"renew_ms,omitempty"` // between renewals; also 0 if it has none
	WorkMS  float64 `json:"work_ms,omitempty"`  // the longest; only in a margin
}

// Experiment gives all locks the same numbers, and one fault in each run at any moment of the first holder's work.
type Experiment struct {
	Clients int           `json:"clients"`
	Changes []string      `json:"changes,omitempty"` // what else the user has set
	Faults  []FaultCurves `json:"faults"`            // by work, and then by fault
}

// FaultCurves is what happens to each lock as one kind of fault grows.
type FaultCurves struct {
	Fault          string  `json:"fault"` // its name in a scenario
	ShortestWorkMS float64 `json:"shortest_work_ms"`
	LongestWorkMS  float64 `json:"longest_work_ms"`
	Locks          []Curve `json:"locks"`

	// Kinds is set if the limits are the least of several kinds. The points are always those of Fault.
	Kinds []LimitKind `json:"kinds,omitempty"`
}

// Curve holds the measurements of one lock.
type Curve struct {
	Name    string       `json:"name"`
	Summary string       `json:"summary,omitempty"`
	Points  []CurvePoint `json:"points"` // the shortest length first

	// These are set in an [Experiment]; RightData from version 12 on.
	OneHolder CurveLimit `json:"one_holder,omitzero"`
	RightData CurveLimit `json:"right_data,omitzero"` // no update is lost
	Finishes  CurveLimit `json:"finishes,omitzero"`   // all work does

	// HungLockOut is how long a holder whose work hangs from the start keeps the next client out. Its Harm is
	// [HarmNotSeen] if that lasts as long as the hang. Only a curve without a fault has it, from version 12 on.
	HungLockOut CurveLimit `json:"hung_lock_out,omitzero"`
}

// CurveLimit is the length up to which no run of a curve had some harm.
type CurveLimit struct {
	// Harm is [HarmBeyond], [HarmAtAny], [HarmNotSeen] or [HarmUnknown].
	Harm string `json:"harm"`
	// UpToMS is the longest length without the harm. It is 0 if there is none.
	UpToMS float64 `json:"up_to_ms"`

	Kind   LimitKind `json:"kind,omitempty"`   // of [FaultCurves].Kinds, the one that sets the limit
	Replay string    `json:"replay,omitempty"` // a run with the harm, or else one at UpToMS
}

// What the runs of a curve say about the lengths beyond [CurveLimit].UpToMS.
const (
	HarmBeyond  = "beyond"   // the next one has the harm
	HarmAtAny   = "any"      // the shortest one has it
	HarmNotSeen = "not-seen" // none was tried
	HarmUnknown = "unknown"  // the next one has too little evidence
)

// CurvePoint sums the runs of one lock at one length of work, or of a fault.
type CurvePoint struct {
	WorkMS      float64 `json:"work_ms"`
	Unknown     bool    `json:"unknown,omitempty"` // some runs are missing or unknown, so a count of 0 proves nothing
	Sections    int     `json:"sections"`          // entered
	Unfinished  int     `json:"unfinished"`        // sections rolled back, refused or cut short
	Overlaps    int     `json:"overlaps"`          // violations of mutual exclusion
	LostUpdates int     `json:"lost_updates"`
	Harm        string  `json:"harm,omitempty"` // the most severe property that was violated, else the class of a finding

	// Files before version 11 lack the rest.
	FaultMS        float64  `json:"fault_ms,omitempty"` // the length of the fault in [FaultCurves]
	Runs           int      `json:"runs,omitempty"`
	OverlapRuns    int      `json:"overlap_runs,omitempty"`
	LostUpdateRuns int      `json:"lost_update_runs,omitempty"`
	UnfinishedRuns int      `json:"unfinished_runs,omitempty"`
	AtWorstMoment  []string `json:"at_worst_moment,omitempty"` // what some [WorstMoment] showed
	// These cover the worst moments too.
	ExcessLockOutMS float64 `json:"excess_lock_out_ms,omitempty"` // see [Price]
	KeyLost         bool    `json:"key_lost,omitempty"`           // a holder was in the critical section without its key
}

// HasUnknownLimit reports whether some limit has too little evidence.
func (c Curve) HasUnknownLimit() bool {
	return slices.Contains([]string{c.OneHolder.Harm, c.RightData.Harm, c.Finishes.Harm}, HarmUnknown)
}

// LengthMS returns the length that the point's curve varies.
func (p CurvePoint) LengthMS() float64 {
	if p.FaultMS > 0 {
		return p.FaultMS
	}
	return p.WorkMS
}

// HasTwoHolders reports whether any run had two holders, even one at a worst moment.
func (p CurvePoint) HasTwoHolders() bool {
	return p.Overlaps > 0 || slices.Contains(p.AtWorstMoment, Overlap)
}

// HasLostUpdate reports whether any run lost an update, even one at a worst moment.
func (p CurvePoint) HasLostUpdate() bool {
	return p.LostUpdates > 0 || slices.Contains(p.AtWorstMoment, LostUpdate)
}

// HasUnfinishedWork reports whether any run rolled back or had its write refused, even one at a worst moment.
func (p CurvePoint) HasUnfinishedWork() bool {
	return p.Unfinished > 0 || slices.Contains(p.AtWorstMoment, "aborted") || slices.Contains(p.AtWorstMoment, "rejected")
}
