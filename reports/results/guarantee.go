package results

import (
	"slices"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// LockGuarantee says what a lock guarantees, for its lease and its work.
type LockGuarantee struct {
	Strategy string          `json:"strategy"`
	Headline string          `json:"headline"`          // follows the lock's name
	Columns  []string        `json:"columns,omitempty"` // the lock's words for "two holders" and "locked out"
	Rows     []GuaranteeRow  `json:"rows,omitempty"`    // absent before version 9
	Risks    []GuaranteeRisk `json:"risks,omitempty"`
	Lines    []GuaranteeLine `json:"lines"` // they follow the rows

	LeaseMS   float64 `json:"lease_ms,omitempty"`    // absent if the lock has none, or does not show it
	MaxWorkMS float64 `json:"max_work_ms,omitempty"` // as declared
	WorkMS    float64 `json:"work_ms"`               // with which the limits of faults were measured
	Limits    []Limit `json:"limits"`
	Runs      int     `json:"runs"` // behind the limits

	Comparison *LockComparison `json:"comparison,omitempty"` // absent if the reference locks could not replace this one
}

// LockComparison shows a lock beside naive, watchdog and capped, at its own lease and work. Its runs count for no verdict.
type LockComparison struct {
	Answer      string     `json:"answer"` // whether renewals would help
	WorkMS      float64    `json:"work_ms"`
	Renews      bool       `json:"renews,omitempty"`      // the lock renews its lease already
	Interrupted bool       `json:"interrupted,omitempty"` // some cases are missing
	Cases       []Scenario `json:"cases"`                 // with counts only
}

// FaultClass names a row of a guarantee.
type FaultClass string

// The classes of faults, in the order of their rows.
const (
	LongWork  FaultClass = "work"  // long or hung
	Block     FaultClass = "block" // synchronous work on the event loop; only if that ends the renewals
	Pause     FaultClass = "pause"
	Outage    FaultClass = "outage" // requests get no answer, or fail
	LateReply FaultClass = "late-reply"
	ClockJump FaultClass = "clock-jump"
	Crash     FaultClass = "crash"
	LostKey   FaultClass = "lost-key" // as in a failover or an eviction
)

// Exclusion says when a fault gives a lock more holders than it may have.
type Exclusion string

// The values of [GuaranteeRow].TwoHolders.
const (
	Beyond      Exclusion = "beyond"   // if the fault is longer than LimitMS
	AtAnyTime   Exclusion = "any"      // however short the fault is
	NotSeen     Exclusion = "not-seen" // in no run, with faults of up to LimitMS
	NotMeasured Exclusion = "unknown"
)

// Wait says for how long a fault keeps other clients out while nobody works.
type Wait string

// The values of [GuaranteeRow].OthersWait.
const (
	FromStart Wait = "from-start" // for at most WaitMS after the fault begins, or after it leaves a key behind
	FromEnd   Wait = "from-end"   // for the length of the fault, and at most WaitMS more
	Unbounded Wait = "unbounded"
)

// GuaranteeRow says what one fault of a class can do.
type GuaranteeRow struct {
	Fault      FaultClass `json:"fault"`
	TwoHolders Exclusion  `json:"two_holders"`
	LimitMS    float64    `json:"limit_ms,omitempty"`
	Kind       LimitKind  `json:"kind,omitempty"`      // of the Limit that gives LimitMS
	WithWork   bool       `json:"with_work,omitempty"` // LimitMS bounds the work and the fault together
	Through    []string   `json:"through,omitempty"`   // the accepted defects that give two holders at the limit
	Also       []string   `json:"also,omitempty"`      // those that did so in other runs, at a length that is not known

	WrongData   Exclusion `json:"wrong_data,omitempty"` // as TwoHolders, for a lost update; absent if that was not measured
	DataLimitMS float64   `json:"data_limit_ms,omitempty"`

	OthersWait Wait     `json:"others_wait,omitempty"` // absent if the guarantee does not say
	WaitMS     float64  `json:"wait_ms,omitempty"`
	Longer     []string `json:"longer,omitempty"` // the accepted defects and known risks that made clients wait longer
}

// GuaranteeRisk is a harm that some run has shown, and that no row covers.
type GuaranteeRisk struct {
	Harm  check.Harm `json:"harm"`
	Cause string     `json:"cause"`          // a known risk or an accepted defect
	When  string     `json:"when,omitempty"` // completes "if"
}

// GuaranteeLine is one further statement of a guarantee, such as what was not tested.
type GuaranteeLine struct {
	Label string `json:"label"`
	Text  string `json:"text"`
}

// LimitKind names what a limit measures: "work", "pause", "late-grant", "clock-jump", "crash", "hang", "block",
// "eviction", "stop", or one of the outages "partition", "dropped", "reset", "refused", "down" and "delayed".
type LimitKind = guarantee.Kind

// Limit is one measured number of a guarantee.
type Limit struct {
	Kind LimitKind `json:"kind"`
	// SafeMS is the longest work or fault with one holder. For a crash, it is the longest wait of the next client.
	SafeMS   float64    `json:"safe_ms"`
	BreaksMS float64    `json:"breaks_ms,omitempty"` // the shortest that did harm; absent if none did
	Harm     check.Harm `json:"harm,omitempty"`      // at BreaksMS; "other flaw" if the lock stopped its holder
	Meant    bool       `json:"meant,omitempty"`     // that stop is a cap which the lock declares or reports
	Unknown  string     `json:"unknown,omitempty"`   // why the limit could not be measured
	Replay   string     `json:"replay,omitempty"`    // of the run at BreaksMS, or else of the one at SafeMS
	Start    string     `json:"start,omitempty"`     // where the fault of BreaksMS began
	Varies   bool       `json:"varies,omitempty"`    // runs differ, as with jitter, so SafeMS leaves a margin

	Data *DataLimit `json:"data,omitempty"` // of a fault with a length, if lost updates can be judged

	// OnOlderKey says that the limit is unknown because a client enters again on its earlier key, as a leader does.
	OnOlderKey bool `json:"on_older_key,omitempty"`
}

// DataLimit is the longest fault that loses no update. Stopping the holder and fencing can raise it above its [Limit].
type DataLimit struct {
	SafeMS   float64 `json:"safe_ms"`
	BreaksMS float64 `json:"breaks_ms,omitempty"` // the shortest that lost one; absent if none did
	Unknown  string  `json:"unknown,omitempty"`
	Replay   string  `json:"replay,omitempty"` // of the run at BreaksMS
	Start    string  `json:"start,omitempty"`  // where its fault began
}

// Limit returns the limit of one kind, and whether the lock has it.
func (g LockGuarantee) Limit(kind LimitKind) (Limit, bool) {
	i := slices.IndexFunc(g.Limits, func(l Limit) bool { return l.Kind == kind })
	if i < 0 {
		return Limit{}, false
	}
	return g.Limits[i], true
}

// CoversDeclaredWork reports whether the limits were measured with the user's work.
func (g LockGuarantee) CoversDeclaredWork() bool {
	work, _ := g.Limit(guarantee.Work)
	return g.MaxWorkMS > 0 && (work.BreaksMS == 0 || g.MaxWorkMS < work.BreaksMS)
}

// Row returns the row of one class of faults, and whether the guarantee has it.
func (g LockGuarantee) Row(fault FaultClass) (GuaranteeRow, bool) {
	i := slices.IndexFunc(g.Rows, func(row GuaranteeRow) bool { return row.Fault == fault })
	if i < 0 {
		return GuaranteeRow{}, false
	}
	return g.Rows[i], true
}

// GuaranteeOf returns the guarantee of a lock, or nil.
func (r Results) GuaranteeOf(lock string) *LockGuarantee {
	if i := slices.IndexFunc(r.Guarantees, func(g LockGuarantee) bool { return g.Strategy == lock }); i >= 0 {
		return &r.Guarantees[i]
	}
	return nil
}
