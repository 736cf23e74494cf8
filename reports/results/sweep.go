package results

import (
	"slices"

	"github.com/lockchaos/simrun/internal/judge/check"
)

// Sweep says what happened to one lock with each fault at each message of some small workloads.
// Each run is a scenario with a name of its own. The run that proves a defect is also among
// [Results].Scenarios, unless another scenario there shows that defect.
type Sweep struct {
	Strategy  string          `json:"strategy"`
	Faults    []SweptFault    `json:"faults"`
	Workloads []SweptWorkload `json:"workloads"`
	Pairs     *SweptPairs     `json:"pairs,omitempty"`    // if pairs of faults were asked for
	Defects   []string        `json:"defects,omitempty"`  // those that fail the lock, sorted
	Accepted  []string        `json:"accepted,omitempty"` // sorted; NAME:WORKLOAD for what is unexplained
	ByKind    bool            `json:"by_kind,omitempty"`  // only the first message of each kind got each fault

	Harms map[string]AcceptedHarm `json:"harms,omitempty"` // by entry of Accepted
}

// AcceptedHarm is the worst that an accepted defect did.
type AcceptedHarm struct {
	Harm      check.Harm `json:"harm"`
	LockOutMS float64    `json:"lock_out_ms,omitempty"`
}

// With returns the worse of two harms, either of which may be zero.
func (h AcceptedHarm) With(other AcceptedHarm) AcceptedHarm {
	if h.Harm == "" || other.Harm != "" && other.Harm.Compare(h.Harm) < 0 {
		h.Harm = other.Harm
	}
	h.LockOutMS = max(h.LockOutMS, other.LockOutMS)
	return h
}

// SweptFault is a fault that a sweep tries.
type SweptFault struct {
	Name string `json:"name"`
	Text string `json:"text"`
}

// SweptWorkload is one workload with one seed.
type SweptWorkload struct {
	SweptRun                // without a fault
	Summary  string         `json:"summary"`
	Seed     uint64         `json:"seed"`
	Replay   string         `json:"replay"` // with the name of another run in place of its own, it replays that run
	Messages []SweptMessage `json:"messages,omitempty"`
	Thinned  int            `json:"thinned,omitempty"`  // repeated polls and renewals that got no fault
	GivenUp  string         `json:"given_up,omitempty"` // why some or all of its runs were skipped
	// NotJudged lists the properties that cannot be judged, because the key does not name the lock's
	// holder. [SweptHolds] says nothing about them.
	NotJudged []string `json:"not_judged,omitempty"`
}

// SweptMessage is a command with its reply, or a published message.
type SweptMessage struct {
	Client  string     `json:"client"`
	Command string     `json:"command"`          // in lower case, or "published"
	Effect  string     `json:"effect,omitempty"` // it "takes", "renews" or "frees" the key
	AtMS    float64    `json:"at_ms"`
	Runs    []SweptRun `json:"runs"` // one for each fault that can happen here
}

// SweptRun is one run of a sweep.
type SweptRun struct {
	Scenario string       `json:"scenario"`
	Fault    string       `json:"fault,omitempty"` // the name of a SweptFault
	Outcome  SweepOutcome `json:"outcome"`
	Causes   []string     `json:"causes,omitempty"` // of the worst violation
	Text     string       `json:"text,omitempty"`   // that violation, or why the run is unknown
	Steps    []string     `json:"steps,omitempty"`
}

// SweepOutcome sums up one run of a sweep.
type SweepOutcome string

// The outcomes, the worst first.
const (
	SweptDefect     SweepOutcome = "defect"      // a defect that fails the lock
	SweptAccepted   SweepOutcome = "accepted"    // a defect that the lock's owner accepts
	SweptUnknown    SweepOutcome = "unknown"     // too little evidence
	SweptLimit      SweepOutcome = "limit"       // limits of all leases explain each violation
	SweptHolds      SweepOutcome = "holds"       // no violation
	SweptNotReached SweepOutcome = "not-reached" // the run was not played, or its fault did not fire
)

var sweepOutcomes = []SweepOutcome{SweptDefect, SweptAccepted, SweptUnknown, SweptLimit, SweptHolds, SweptNotReached}

// Compare orders outcomes, the worst first.
func (o SweepOutcome) Compare(other SweepOutcome) int {
	return slices.Index(sweepOutcomes, o) - slices.Index(sweepOutcomes, other)
}

// Worse returns the worse of two outcomes.
func (o SweepOutcome) Worse(other SweepOutcome) SweepOutcome {
	return slices.MinFunc([]SweepOutcome{o, other}, SweepOutcome.Compare)
}

// SweptPairs counts the runs with two faults. The second fault hits a message after the first.
type SweptPairs struct {
	Firsts   int                  `json:"firsts"` // single faults that can begin a pair
	Done     int                  `json:"done"`   // of those, the ones that were tried with each second fault
	Thinned  int                  `json:"thinned,omitempty"`
	Outcomes map[SweepOutcome]int `json:"outcomes"`
}

// Singles counts the runs with one fault by their outcome.
func (s Sweep) Singles() map[SweepOutcome]int {
	counts := map[SweepOutcome]int{}
	for _, w := range s.Workloads {
		for _, m := range w.Messages {
			for _, run := range m.Runs {
				counts[run.Outcome]++
			}
		}
	}
	return counts
}

// Add adds the scenarios and sweeps of other results, for a program that joins result files. It leaves Defects as they are.
func (r *Results) Add(other Results) {
	r.Verdict = r.Verdict.Worse(other.Verdict)
	r.Interrupted = r.Interrupted || other.Interrupted
	r.Setup = r.Setup.withScalesOf(other.Setup)
	r.Checks = append(r.Checks, other.Checks...)
	r.NotRun = append(r.NotRun, other.NotRun...)
	r.VirtualSeconds += other.VirtualSeconds
	r.WallSeconds += other.WallSeconds
	r.Sweeps = append(r.Sweeps, other.Sweeps...)
	r.Guarantees = append(r.Guarantees, other.Guarantees...)
	r.NoGuarantee = append(r.NoGuarantee, other.NoGuarantee...)
	r.Thresholds = append(r.Thresholds, other.Thresholds...)
	for _, sc := range other.Scenarios {
		i := slices.IndexFunc(r.Scenarios, func(known Scenario) bool { return known.Name == sc.Name })
		if i < 0 {
			r.Scenarios = append(r.Scenarios, sc)
			continue
		}
		known := &r.Scenarios[i]
		known.Verdict = known.Verdict.Worse(sc.Verdict)
		known.Strategies = append(known.Strategies, sc.Strategies...)
	}
}
