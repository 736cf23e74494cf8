// Package results defines [Results], which is results.json. Most programs need only its Verdict and its
// Defects, or [Compare]. The package also defines the other result files, and compares results.
// Reports need only these files and the histories that they name.
package results

import (
	"cmp"
	"maps"
	"regexp"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/required"
)

// SchemaVersion is the version of results.json. Each version only adds optional fields and words,
// so older files stay readable. The schemas have the first version of each field. The word does-not-apply needs
// version 2, the codes yields and outside-bubble 8, and own-connections and starts-early 9.
// An agreement.json without a version has version 1.
const SchemaVersion = 13

// FewScenarios is the most scenarios for which a report gives each lock a line in each.
const FewScenarios = 8

// Results is the whole of results.json.
type Results struct {
	Version        int             `json:"version"`
	Made           *Made           `json:"made,omitempty"`   // absent in older files
	Mode           string          `json:"mode"`             // "sim" or "live"
	Setup          *Setup          `json:"setup,omitempty"`  // of live runs
	Replay         bool            `json:"replay,omitempty"` // absent before version 12; see [Results.IsReplay]
	Verdict        Verdict         `json:"verdict"`
	Checks         []Check         `json:"checks,omitempty"`   // they decide Verdict; absent before version 10
	LeftOut        []string        `json:"left_out,omitempty"` // a sentence for each expectation or result of the baseline that the user did not choose
	Warnings       []string        `json:"warnings,omitempty"` // about real servers that the runs have used, and writes of the set-up that were held
	Baseline       *Baseline       `json:"baseline,omitempty"`
	Stopped        *Stop           `json:"stopped,omitempty"`
	Interrupted    bool            `json:"interrupted,omitempty"`  // stopped early; the results are valid but incomplete
	NotRun         []NotRun        `json:"not_run,omitempty"`      // the cells that lack runs, also in omitted scenarios
	Determinism    *Determinism    `json:"determinism,omitempty"`  // absent in live results and older files
	VirtualSeconds float64         `json:"virtual_seconds"`        // of all runs
	WallSeconds    float64         `json:"wall_seconds"`           // real seconds from the start to the end
	Defects        []Defect        `json:"defects,omitempty"`      // of each lock, the worst first
	Guarantees     []LockGuarantee `json:"guarantees,omitempty"`   // one for each lock that has passed its whole test
	NoGuarantee    []string        `json:"no_guarantee,omitempty"` // the locks whose whole test gave none
	Thresholds     []Threshold     `json:"thresholds,omitempty"`   // of each lock
	Sweeps         []Sweep         `json:"sweeps,omitempty"`       // one for each lock that was swept
	Curves         *Curves         `json:"curves,omitempty"`       // only of simrun curves
	Choice         *Choice         `json:"choice,omitempty"`       // only of simrun choose
	Scenarios      []Scenario      `json:"scenarios"`              // those with at least one run
}

// IsReplay reports whether the test has repeated one seed. In an older file, only its command says so.
func (r Results) IsReplay() bool {
	const firstVersion = 12
	if r.Version >= firstVersion || r.Made == nil || len(r.Sweeps) > 0 {
		return r.Replay
	}
	return seedFlag.MatchString(r.Made.Command)
}

var seedFlag = regexp.MustCompile(` --?(simrun\.)?seed[ =]`)

// Stop says that a test has ended before its last stage, because it could no longer pass.
type Stop struct {
	After   string   `json:"after"`             // what ran last, as in "the first scenarios"
	NotRun  []string `json:"not_run"`           // as in "the sweep"
	Command string   `json:"command,omitempty"` // that runs everything
}

// Determinism counts the seeds that ran twice to compare their histories.
type Determinism struct {
	Percent   float64 `json:"percent"`             // the requested share of the runs
	Runs      int     `json:"runs"`                // seeds that ran twice
	Requested bool    `json:"requested,omitempty"` // the user asked for the check
	Differ    int     `json:"differ"`              // seeds whose second run differed, including replays of recorded runs
}

// Repeatable is the advice for a lock whose runs differ. An output gives it once.
const Repeatable = "draw random numbers from Env.Jitter or math/rand, not math/rand/v2, and keep no state in package variables"

// NotRun is a cell that lacks planned runs.
type NotRun struct {
	Scenario    string `json:"scenario"`
	Strategy    string `json:"strategy"`
	Runs        int    `json:"runs"`
	PlannedRuns int    `json:"planned_runs"`
}

// Made says where a file comes from. Two runs of the same seeds differ only here, in warnings and in wall_seconds.
type Made struct {
	Simrun  string `json:"simrun"`  // version of simrun, or of the program that ran the locks
	Command string `json:"command"` // as it was typed, without passwords
	Date    string `json:"date"`    // when it began: RFC 3339, UTC

	Folder   string `json:"folder,omitempty"`    // the working directory, from the root of its Git repository
	Test     string `json:"test,omitempty"`      // the package and the name of a Go test, as in "example.com/shop/TestLock"
	TestLine string `json:"test_line,omitempty"` // where that test calls simrun, as in "lock_test.go:12"

	// Record runs all stages of a whole test, and keeps its results as a baseline. Compare runs them against that baseline.
	// Both are empty if the test has one already, and Record is empty if this test was that command.
	Record  string `json:"record,omitempty"`
	Compare string `json:"compare,omitempty"`
}

// Setup describes live runs.
type Setup struct {
	Redis     string  `json:"redis"`            // product and version
	Toxiproxy string  `json:"toxiproxy"`        // version, and where it runs
	Scale     float64 `json:"scale"`            // seconds of the scenario per real second, as asked for
	Worker    string  `json:"worker,omitempty"` // the command of the user's own worker

	// JudgedScales lists the scales of the runs that were judged, in ascending order. A short lease or a repeat lowers a run's scale.
	JudgedScales []float64 `json:"judged_scales,omitempty"`
}

// WithScales returns a copy with further judged scales, or nil if s is nil.
func (s *Setup) WithScales(scales ...float64) *Setup {
	if s == nil {
		return nil
	}
	more := *s
	more.JudgedScales = slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.JudgedScales, scales))))
	return &more
}

func (s *Setup) withScalesOf(other *Setup) *Setup {
	if other == nil {
		return s
	}
	return s.WithScales(other.JudgedScales...)
}

// Scenario is one scenario's comparison of strategies.
type Scenario struct {
	Name       string     `json:"name"`
	Summary    string     `json:"summary"`
	Story      string     `json:"story,omitempty"`  // what happens, in words
	Source     string     `json:"source,omitempty"` // where this really happened
	File       string     `json:"file,omitempty"`   // path of a scenario that is not built in
	Origin     Origin     `json:"origin,omitempty"` // absent before version 11; see [Scenario.From]
	Digest     string     `json:"digest,omitempty"` // identifies the settings and faults; absent in older files
	Verdict    Verdict    `json:"verdict"`
	Clients    int        `json:"clients"`
	Client     string     `json:"client,omitempty"` // how the clients differ from the default
	LeaseMS    float64    `json:"lease_ms"`
	Faults     []string   `json:"faults,omitempty"`     // a sentence each
	ChangedBy  string     `json:"changed_by,omitempty"` // the flags that changed the scenario
	LeftOut    []string   `json:"left_out,omitempty"`   // the locks that -strategy all did not run
	Strategies []Strategy `json:"strategies"`

	// Files before version 4 lack these settings.
	ShortestWorkMS float64 `json:"shortest_work_ms,omitempty"` // of one section
	LongestWorkMS  float64 `json:"longest_work_ms,omitempty"`
	RenewMS        float64 `json:"renew_ms,omitempty"` // between renewals
	Cap            int     `json:"cap,omitempty"`      // the most renewals of a lock that caps them

	SeveralKeys bool `json:"several_keys,omitempty"` // each section takes more than one key; absent before version 8

	FaultActions []string `json:"fault_actions,omitempty"` // Faults without their triggers; absent before version 10

	// These are set only for a scenario file.
	Repeats       string   `json:"repeats,omitempty"`         // the scenario whose invariant this one runs at the lock's own lease and work
	NotRepeated   []string `json:"not_repeated,omitempty"`    // why the invariant has no such runs; a sentence for each lock, which begins with its name
	NotChosen     []string `json:"not_chosen,omitempty"`      // the locks that its expect names, but that did not run
	FaultsMayMiss bool     `json:"faults_may_miss,omitempty"` // no fault met a lock that passes; before version 12, it only required no event
	FixedMoments  bool     `json:"fixed_moments,omitempty"`   // a fault can hit only a part of the work
}

// Strategy is one cell: one scenario under one lock, over all its seeds.
type Strategy struct {
	Name           string      `json:"name"`
	Summary        string      `json:"summary,omitempty"`
	Verdict        Verdict     `json:"verdict"`
	Guarantee      Guarantee   `json:"guarantee"`
	Harm           string      `json:"harm,omitempty"` // of a broken guarantee: the most severe property that was violated, else the class of a finding
	Expectation    Expectation `json:"expectation"`
	HeldTo         string      `json:"held_to,omitempty"`  // the reference lock whose expectations "none" this one inherits; empty if the scenario names this one
	AvoidableBy    string      `json:"avoidable_by"`       // the simplest reference lock that avoids the harm, or at least the defects that fail; else empty
	Inherent       string      `json:"inherent,omitempty"` // why no lock avoids the harm, such as InherentInLeases or NoLockHolds
	Runs           int         `json:"runs"`
	UnknownRuns    int         `json:"unknown_runs,omitempty"`
	UnknownReason  string      `json:"unknown_reason,omitempty"` // of the first such run
	UnknownAfter   string      `json:"unknown_after,omitempty"`  // a defect that came before the missing evidence in that run
	MissedRuns     int         `json:"missed_runs,omitempty"`    // in which the scenario's required events did not happen
	Missing        string      `json:"missing,omitempty"`        // what was missing, if the required events happened in no run
	NotApplicable  string      `json:"does_not_apply,omitempty"` // why the required events cannot happen with this lock
	BrokenRuns     int         `json:"broken_runs,omitempty"`    // with any violation or misbehaviour; absent in older files
	Sections       int         `json:"sections"`                 // entered
	Aborted        int         `json:"aborted"`
	RejectedWrites int         `json:"rejected_writes"`
	check.ObservedRuns
	Commands       int               `json:"commands"`
	VirtualSeconds float64           `json:"virtual_seconds"`
	WallSeconds    float64           `json:"wall_seconds"`         // real seconds that the runs took, added up
	Violations     map[string]Breach `json:"violations"`           // by property; a property without a breach is absent
	NotJudged      []string          `json:"not_judged,omitempty"` // properties that the runs could not be checked for
	KeyUnused      bool              `json:"key_unused,omitempty"` // the lock never used its key, so only who is inside was judged
	Cannot         []string          `json:"cannot,omitempty"`     // features that the clients wanted and the lock lacks
	Expected       map[string]string `json:"expected,omitempty"`   // property → "some", "none" or "every"
	Explained      []Explanation     `json:"explained,omitempty"`  // the violations by their causes, the worst first
	Accept         []string          `json:"accept,omitempty"`     // what the lock's owner accepts
	Mismatches     []Mismatch        `json:"mismatches,omitempty"`
	Findings       []Finding         `json:"findings,omitempty"`
	Wait           Quantiles         `json:"wait_ms"`
	WaitCDF        []float64         `json:"wait_cdf_ms,omitempty"` // waiting time at 0 %, 1 %, ... 100 %
	InsideMS       float64           `json:"inside_ms"`             // time inside, all clients and runs
	LostMS         float64           `json:"lost_ms"`               // the part of InsideMS in which Redis did not hold the lock for the client
	FirstViolation *FirstViolation   `json:"first_violation,omitempty"`
	History        string            `json:"history,omitempty"` // path of a history in the result folder: the first violating run, else the first run
	HistorySeed    uint64            `json:"history_seed,omitempty"`
	WithoutFaults  *Control          `json:"without_faults,omitempty"` // set if the lock also failed without the faults

	HarmRuns map[check.Harm]int `json:"harm_runs,omitempty"` // runs that showed each harm; absent in older files
	Price    *Price             `json:"price,omitempty"`     // absent in older files, and if all runs are unknown

	FaultFree *FaultFree `json:"fault_free,omitempty"`  // set in a comparison of few scenarios, if this one has faults
	NoFencing bool       `json:"no_fencing,omitempty"`  // the store checked no fencing tokens, or only those of writes; absent in older files
	Scaled    bool       `json:"scaled,omitempty"`      // the scenario's times were scaled to the lock's own lease
	MaxWorkMS float64    `json:"max_work_ms,omitempty"` // the longest work, if it was declared
	WorkMS    float64    `json:"work_ms,omitempty"`     // with MaxWorkMS: the longest work of the scenario, as fitted to the lock
	Spec      bool       `json:"spec,omitempty"`        // the lock is a lock spec or a preset; absent in older files

	Named bool `json:"named,omitempty"` // absent before version 10; see [Strategy.IsNamed]
	// Compared means that built-in locks were compared at other numbers, so the defects of this one's design fail nothing.
	Compared bool `json:"compared,omitempty"`

	// Withheld means that the violations which depend on a key's owner are left out; Probed.Unwatched has the keys.
	Withheld bool `json:"withheld,omitempty"`

	Numbers *Numbers `json:"numbers,omitempty"` // absent before version 11

	Tuning []Tuning `json:"tuning,omitempty"` // the numbers that help a reference lock; absent before version 10

	// WorstMoments is set if a fault has `after: any`. A violation that only they show has a count of 0.
	WorstMoments []WorstMoment `json:"worst_moments,omitempty"`

	Requests *Requests `json:"requests,omitempty"` // set if some gave up by the lock's own timeout, without an error or for good, or got a surprising answer

	MissedCode   required.Kind `json:"missed_code,omitempty"`   // of Missing or NotApplicable
	InherentCode InherentCode  `json:"inherent_code,omitempty"` // of Inherent
	Probed       *Traits       `json:"probed,omitempty"`        // nil if the lock was not probed, or did not survive the probe

	// OwnServer is true if the lock does not use Redis. The history's header stores it.
	OwnServer bool `json:"-"`
	// Worker is a copy of the worker's command in [Setup], for printers that see only this cell.
	Worker string `json:"-"`
}

// Numbers has the lease and the longest work with which a lock ran, and those that it has in its service.
type Numbers struct {
	LeaseMS         float64 `json:"lease_ms"`
	WorkMS          float64 `json:"work_ms"`
	DeclaredLeaseMS float64 `json:"declared_lease_ms,omitempty"` // or else its fixed TTL; absent if neither is known
	DeclaredWorkMS  float64 `json:"declared_work_ms,omitempty"`
}

// Traits is what probe runs have shown of a lock. The header of a history has those that the judge needs.
type Traits = history.Traits

// Requests counts the times that a client wanted the lock, and how often it gave up. It includes unknown runs.
type Requests = check.Requests

// Price says what a lock's safety cost. Like Sections and Aborted, it leaves out unknown runs.
type Price struct {
	Finished        int     `json:"finished"`         // sections whose write was accepted, or that had nothing to write
	FinishedSquares int     `json:"finished_squares"` // sum of the squares of each run's count, for the variance
	LockOutMS       float64 `json:"lock_out_ms"`      // the longest time in which clients waited and none entered
	// ExcessLockOutMS is the most of such a time in which no holder did its normal work. Before version 13 it is
	// LockOutMS minus the longest work, and files before version 4 lack it.
	ExcessLockOutMS *float64 `json:"excess_lock_out_ms,omitempty"`
}

// FaultFree has a lock's counts in the same runs without the scenario's faults.
type FaultFree struct {
	Overlaps    int   `json:"overlaps"` // violations of mutual exclusion
	LostUpdates int   `json:"lost_updates"`
	Sections    int   `json:"sections"` // entered
	Price       Price `json:"price"`
}

// The keys of Strategy.Violations that reports count for every lock.
const (
	Overlap    = "overlap" // a violation of mutual exclusion
	LostUpdate = "lost-update"
	StaleWrite = "stale-write"
)

// JudgeGuarantee sets the guarantee and the harm from what the runs showed. complete
// reports whether every run is in.
func (s *Strategy) JudgeGuarantee(complete bool) {
	misbehaved := slices.IndexFunc(s.Findings, misbehaviour)
	switch {
	case len(s.Violations) > 0:
		s.Guarantee, s.Harm = Broken, slices.MinFunc(slices.Collect(maps.Keys(s.Violations)), check.Compare)
	case misbehaved >= 0:
		s.Guarantee, s.Harm = Broken, s.Findings[misbehaved].Class
	case s.UnknownRuns > 0, s.Runs == 0, !complete, s.Missing != "":
		s.Guarantee = Unclear
	case s.NotApplicable != "":
		s.Guarantee = NotApplicable
	default:
		s.Guarantee = Holds
	}
}

// misbehaviour reports whether a finding is harm that the lock did as a program.
func misbehaviour(f Finding) bool {
	return !check.OfSurroundings(f.Class) && f.Class != check.NotDeterministic
}

// Broke returns the number of broken runs. For an older file it returns a lower bound.
func (s *Strategy) Broke() int {
	if s.BrokenRuns > 0 {
		return s.BrokenRuns
	}
	n := 0
	for _, b := range s.Violations {
		n = max(n, b.Runs)
	}
	for _, f := range s.Findings {
		if misbehaviour(f) {
			n = max(n, f.Count)
		}
	}
	return min(n, s.Runs)
}

// Breach sums the violations of one property, in one run or in many. Until a cell is judged,
// Worst holds the size in either unit.
type Breach struct {
	Count     int     `json:"count"`
	Runs      int     `json:"runs"`               // runs with at least one
	Squares   int     `json:"squares,omitempty"`  // sum of the squares of each run's count, for the variance; absent in older files
	WorstMS   float64 `json:"worst_ms,omitempty"` // largest size of a property measured in time
	Worst     int64   `json:"worst,omitempty"`    // largest size of a property that is counted
	FirstSeed uint64  `json:"first_seed"`

	// First is the first violation of FirstSeed. Shards store it; results.json does not.
	First check.Violation `json:"first,omitzero" schema:"-"`

	// NobodyWaited counts the violations in which a key was in the way, but no client asked for the lock.
	NobodyWaited int `json:"nobody_waited,omitempty"`
}

// Harm returns what the violations of a property meant for the lock's users.
func (b Breach) Harm(property string) check.Harm {
	return Explanation{Property: property, NobodyWaited: b.Count > 0 && b.NobodyWaited == b.Count}.Harm()
}

// Control says which failures of a lock remained when one seed ran again without the faults.
type Control struct {
	Properties []string `json:"properties,omitempty"`  // violated both times, the worst first
	RolledBack bool     `json:"rolled_back,omitempty"` // every section was rolled back both times
	Replay     string   `json:"replay"`
}

// Mismatch is an expectation that did not hold, in either direction.
type Mismatch struct {
	Property string `json:"property"`
	Spelling string `json:"spelling,omitempty"` // the scenario's word for Property, if it has another one
	Want     string `json:"want"`               // "some", "none", "every"
	Got      string `json:"got"`                // "12 in 5 of 100 runs"
	Seed     uint64 `json:"seed"`               // a run that shows it
	Replay   string `json:"replay"`             // the command that shows it
	Text     string `json:"text,omitempty"`     // a sentence for people, which begins with the lock's name
	Reason   string `json:"reason,omitempty"`   // that sentence without the name
}

// Finding reports that a lock misbehaved as a program: it panicked, blocked, spun or leaked.
type Finding struct {
	Class  string            `json:"class"` // see check.Finding
	Seed   uint64            `json:"seed"`
	Count  int               `json:"count"` // runs that showed this class
	Detail string            `json:"detail"`
	Stack  string            `json:"stack,omitempty"`
	Replay string            `json:"replay"`
	Call   string            `json:"call,omitempty"` // see check.Finding
	Code   check.FindingCode `json:"code,omitempty"`
}

// Quantiles of a waiting time, in milliseconds.
type Quantiles struct {
	P50 float64 `json:"p50"`
	P99 float64 `json:"p99"`
	Max float64 `json:"max"`
}

// FirstViolation is the violation of a strategy that is reported in full.
type FirstViolation struct {
	Seed      uint64          `json:"seed"`
	Property  string          `json:"property"`
	Violation check.Violation `json:"violation"`
	Unit      string          `json:"unit,omitempty"` // of the violation's size: check.Nanoseconds or check.Count; absent in older files
	Replay    string          `json:"replay"`
}

// Missed returns the kind of reason for which the cell's story did not happen.
func (s Strategy) Missed() required.Kind { return s.MissedCode }

// Spelling returns the word for a property by which the lock has missed an expectation, or else the property.
func (s Strategy) Spelling(property string) string {
	if i := slices.IndexFunc(s.Mismatches, func(m Mismatch) bool { return m.Property == property }); i >= 0 {
		return cmp.Or(s.Mismatches[i].Spelling, property)
	}
	return property
}

// MissedExpectations lists the mismatches that a scenario's expect forbids. A defect can give others.
func (s Strategy) MissedExpectations() []Mismatch {
	return slices.DeleteFunc(slices.Clone(s.Mismatches), func(m Mismatch) bool { return s.Expected[m.Property] == "" })
}

// IsNamed reports whether the scenario's expect names the lock, and so decides its verdict.
func (s Strategy) IsNamed() bool { return s.Named || s.HeldTo == "" && len(s.Expected) > 0 }

// ExcessLockOutMS returns the longest time in which clients waited and none entered, without normal work.
// It reports false if the results lack that time.
func (s Strategy) ExcessLockOutMS() (ms float64, isKnown bool) {
	if s.Price == nil || s.Price.ExcessLockOutMS == nil {
		return 0, false
	}
	// A semaphore can lock clients out while others work, and older files subtract work that never ran.
	return max(*s.Price.ExcessLockOutMS, s.LockOutByMS("orphan"), s.LockOutByMS("stuck")), true
}

// LockOutByMS returns for how long a violation of the property kept clients waiting.
func (s Strategy) LockOutByMS(property string) float64 {
	if b := s.Violations[property]; s.Price != nil && b.Harm(property) == check.LockedOut {
		return min(b.WorstMS, s.Price.LockOutMS)
	}
	return 0
}
