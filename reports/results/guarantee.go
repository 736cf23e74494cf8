package results

import (
	"slices"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history/check"
)

// LockGuarantee says what a lock guarantees, for its lease and its work.
type LockGuarantee struct {
	Strategy string          `json:"strategy"`
	Headline string          `json:"headline"` // follows the lock's name
	Lines    []GuaranteeLine `json:"lines"`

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

// GuaranteeLine is one statement of a guarantee, such as "one holder" and its condition.
type GuaranteeLine struct {
	Label string `json:"label"`
	Text  string `json:"text"`
}

// LimitKind names what a limit measures: "work", "pause", "late-grant", "clock-jump", "partition", "reset" or "crash".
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
}

// Limit returns the limit of one kind, and whether the lock has it.
func (g LockGuarantee) Limit(kind LimitKind) (Limit, bool) {
	i := slices.IndexFunc(g.Limits, func(l Limit) bool { return l.Kind == kind })
	if i < 0 {
		return Limit{}, false
	}
	return g.Limits[i], true
}

// GuaranteeOf returns the guarantee of a lock, or nil.
func (r Results) GuaranteeOf(lock string) *LockGuarantee {
	if i := slices.IndexFunc(r.Guarantees, func(g LockGuarantee) bool { return g.Strategy == lock }); i >= 0 {
		return &r.Guarantees[i]
	}
	return nil
}
