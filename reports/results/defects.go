package results

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// Explanation sums the violations of one property that have the same causes.
type Explanation struct {
	Property string   `json:"property"` // or "aborted", or the class of a finding
	Causes   []Cause  `json:"causes"`
	Count    int      `json:"count"`
	Runs     int      `json:"runs"`
	Seed     uint64   `json:"seed"`              // the first that shows it
	Text     string   `json:"text"`              // what happened with that seed
	Steps    []string `json:"steps,omitempty"`   // its proof, as lines
	Outline  []Step   `json:"outline,omitempty"` // the same steps with their parts; absent in older files
	Faults   []string `json:"faults,omitempty"`  // the kinds of fault that had fired with that seed
	Endless  bool     `json:"endless,omitempty"` // clients were locked out for more than two leases
	Replay   string   `json:"replay"`

	LockOutMS float64 `json:"lock_out_ms,omitempty"` // the longest, if the harm is a lock-out

	NoDamage     bool `json:"no_damage,omitempty"`     // the proof shows no wrong data, second holder or wait that the fix removes
	NobodyWaited bool `json:"nobody_waited,omitempty"` // a key was in the way, but locked nobody out in any run
	Rested       bool `json:"rested,omitempty"`        // the run of Seed failed while simrun skipped retries, and was not repeated with all of them
}

// Harm returns what the violations meant for the lock's users.
func (x Explanation) Harm() check.Harm {
	if x.NobodyWaited {
		return check.OtherFlaw
	}
	return check.HarmOf(x.Property)
}

// Step is one step of a proof. At is in nanoseconds, and Source is the line that sent its command.
type Step = check.Step

// Cause is one reason for a violation. "simrun explain NAME" describes it.
type Cause struct {
	Name     string `json:"name"`
	Kind     string `json:"kind"`               // "defect", "limit" or "unexplained"
	Evidence string `json:"evidence,omitempty"` // one sentence
	Source   string `json:"source,omitempty"`   // the line of the lock that is to blame, as in "lock.go:34"
	Fails    bool   `json:"fails,omitempty"`    // it fails the lock in this scenario

	// Observed says what happened if the cause is unexplained, and Invariant which rule a lock must keep there.
	// For a defect, Invariant replaces the usual fix if that does not fit the run.
	Observed  string `json:"observed,omitempty"`
	Invariant string `json:"invariant,omitempty"`

	// Suspected is the defect that the violation suggests, but does not prove. Accepting that
	// defect accepts the violation.
	Suspected string `json:"suspected,omitempty"`

	// Follows names an earlier defect of the run, without which this step would have been right. With Severe, it
	// would have been minor. Accepting that defect by its name accepts what follows from it.
	Follows string `json:"follows,omitempty"`

	// After names the defect that has led to this step, which may be an earlier case of the same one. Unlike with Follows,
	// the step is wrong in itself.
	After string `json:"after,omitempty"`

	// CalledFrom is the user's own line that leads to Source, if that is in a library.
	CalledFrom string `json:"called_from,omitempty"`
	// Calls has the project's lines that lead to the request, the outermost first. It is empty if all are in one file.
	Calls []string `json:"calls,omitempty"`

	// NoRepair means that the run does not show the mistake which the usual fix for Name undoes.
	NoRepair bool `json:"no_repair,omitempty"`

	// Severe means that the violation does too much harm for the word "minor" to accept it.
	Severe bool `json:"severe,omitempty"`
	// NeedsName means that it does too much harm for the word "library" as well. It is set only with Library.
	NeedsName bool `json:"needs_name,omitempty"`

	// Library is the installed package that sent the request to blame; it is zero for the user's own code.
	Library Library `json:"library,omitzero"`
	// Rule is only in results before version 12. Use RuleName.
	Rule int `json:"rule,omitempty"`
	// RuleName names the reason for which simrun gives this cause. It is the same in each version.
	RuleName string `json:"rule_name,omitempty"`

	// FlawOf names the library, if this is one of its known flaws, which no caller can fix. The word "library" accepts it.
	FlawOf string `json:"flaw_of,omitempty"`

	// NowNamed lists the defects that a cause in older results may be today. Files do not store that.
	NowNamed []string `json:"-"`
}

// StandsFor reports whether a later cause is the same defect, or one that this name covers.
func (c Cause) StandsFor(later Cause) bool {
	wasUnnamed := c.Observed != "" && c.Name == c.Kind && later.Kind == c.Kind
	return c.Name == later.Name || c.Name == later.Suspected || wasUnnamed || slices.Contains(c.NowNamed, later.Name)
}

// Library is an installed package, and a line in it.
type Library = stack.Library

// OwnLine returns the line that a report leads with: the user's own, if one is known.
func (c Cause) OwnLine() string { return cmp.Or(c.CalledFrom, c.Source) }

// Leniency is lowest for the causes that the fewest words of an accept list cover. Such a cause stands for its
// whole defect.
func (c Cause) Leniency() int {
	switch {
	case c.Follows != "":
		return 2
	case c.Severe:
		return -1
	case c.FlawOf != "":
		return 1
	}
	return 0
}

// Defect is one defect of a lock, over all scenarios. An unexplained violation counts as a defect,
// and so does a limit that a scenario forbids.
type Defect struct {
	Strategy string `json:"strategy"`
	Cause
	Harm      string      `json:"harm"`      // the worst that was seen, such as "wrong data"
	Scenarios []string    `json:"scenarios"` // those that show it
	Repair    string      `json:"repair"`
	Proof     Explanation `json:"proof"` // the most serious one, under the mildest conditions

	LockOutMS float64 `json:"lock_out_ms,omitempty"` // the longest lock-out that was seen

	Minor         bool   `json:"minor,omitempty"`          // the word "minor" accepts all its violations
	ConsequenceOf string `json:"consequence_of,omitempty"` // the defect whose fix removes this one too; see Follows
	Code          *Code  `json:"code,omitempty"`           // around Source, if that file was at hand

	// NeedsNoFault means that it does harm without any fault. Files do not store that.
	NeedsNoFault bool `json:"-"`
	// LosesData means that it does so after at most one fault. Files do not store that.
	LosesData bool `json:"-"`
	// LongerWorkMS is the longest work of the proof's scenario, if the lock declares less. Files do not store that.
	LongerWorkMS float64 `json:"-"`
	// Worker is a copy of the worker's command in [Setup], for printers that see only this defect.
	Worker string `json:"-"`
	// Advice has the parts of Repair. Files do not store them.
	Advice Advice `json:"-"`
}

// IsConsequence reports whether each run shows d only after another defect of the list.
func (d Defect) IsConsequence() bool { return d.Follows != "" && d.ConsequenceOf != "" }

// Advice is a fix: what must happen, its steps, and the condition under which it is safe.
type Advice = rule.Advice

// Code is an excerpt of a lock's source.
type Code struct {
	Around    string   `json:"around,omitempty"` // the user's call, if that is quoted in place of a library's line
	FirstLine int      `json:"first_line"`
	Lines     []string `json:"lines"`
}
