package explore

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
)

// FoundVersion is the format of found.json. A file without a version has version 1, which lacks
// unknown_reasons, and may lack accepted, defect and causes.
const FoundVersion = 2

// Result is found.json.
type Result struct {
	Version     int     `json:"version"`
	Strategy    string  `json:"strategy"`
	Seed        uint64  `json:"seed"`
	Runs        int     `json:"runs"`    // runs of the search
	Unknown     int     `json:"unknown"` // runs with too little evidence and no violation
	GivenUp     string  `json:"given_up,omitempty"`
	Refused     bool    `json:"-"` // GivenUp names a real server or file
	Interrupted bool    `json:"interrupted,omitempty"`
	Found       []Found `json:"found"`
	// UnknownReasons accounts for all unknown runs, the commonest reason first.
	UnknownReasons []UnknownReason `json:"unknown_reasons,omitempty"`
}

// Found is one kind of violation: a property, the faults that cause it, and how the lock is used.
type Found struct {
	Property string   `json:"property"` // or the class of a finding, such as panic
	Means    string   `json:"means,omitempty"`
	Faults   []string `json:"faults"`
	Client   []string `json:"client,omitempty"` // the keys of the scenario's `client:` that the violation needs
	// Runs counts the runs of Scenario, one for each seed.
	Runs    int      `json:"runs"`
	Broken  int      `json:"broken"`
	Unknown int      `json:"unknown,omitempty"` // too little evidence, without the breach
	Rate    float64  `json:"rate"`              // Broken / (Runs - Unknown)
	Low     float64  `json:"rate_low"`          // the rate's 95 % interval (Wilson)
	High    float64  `json:"rate_high"`
	Verdict Verdict  `json:"verdict"`
	Defect  string   `json:"defect,omitempty"` // or "unexplained"; empty if limits explain the violation
	Causes  []string `json:"causes"`           // all defects and limits behind the violation of Seed
	// Suspected is the defect that the violation suggests, but does not prove.
	Suspected string `json:"suspected,omitempty"`
	// AvoidableBy is the simplest reference lock without the defect.
	AvoidableBy string `json:"avoidable_by,omitempty"`
	// ByFencing is true if AvoidableBy relies on fencing tokens, which the tested lock lacks.
	ByFencing bool `json:"by_fencing,omitempty"`
	// Accepted is true if the lock accepts the defect.
	Accepted bool   `json:"accepted,omitempty"`
	Scenario string `json:"scenario"` // a file beside found.json, or the YAML text if there is no folder
	Seed     uint64 `json:"seed"`     // a seed that shows the violation
	Text     string `json:"text"`     // what happened with that seed
}

// Under lists the faults and client settings, such as client.threads, that the violation needs.
func (f Found) Under() string { return strings.Join(f.kind().Causes, ", ") }

func (f Found) kind() kind {
	causes := slices.Clone(f.Faults)
	for _, key := range f.Client {
		causes = append(causes, clientPrefix+key)
	}
	return kind{f.Property, causes, f.Defect, f.Suspected}
}

// Name returns the cause of an avoidable violation.
func (f Found) Name() string { return cmp.Or(f.Defect, "no-fencing") }

// Fails reports whether the violation has a defect that the lock does not accept.
func (f Found) Fails() bool { return f.Verdict == Avoidable && !f.ByFencing && !f.Accepted }

// Failing returns the findings that fail the lock.
func (r *Result) Failing() []Found {
	return slices.DeleteFunc(slices.Clone(r.Found), func(f Found) bool { return !f.Fails() })
}

// rank is lowest for what matters most to the lock's owner.
func (f Found) rank() int {
	return slices.Index([]bool{f.Fails(), f.Accepted, f.ByFencing, true}, true)
}

// Verdict says whose fault a breach is.
type Verdict string

// The verdicts.
const (
	Avoidable Verdict = "avoidable" // a defect, or the lack of fencing tokens
	Inherent  Verdict = "inherent"  // a limit of all leases
)

func (f *Found) rate() {
	round := func(x float64) float64 { return math.Round(x*1e4) / 1e4 }
	n := f.Runs - f.Unknown
	low, high := results.Wilson(f.Broken, n)
	f.Rate, f.Low, f.High = round(float64(f.Broken)/float64(max(n, 1))), round(low), round(high)
}

// FoundFile is the name of the result in a folder.
const FoundFile = "found.json"

// Verdict says whether the lock has a mistake, and why. The command line and go test share it.
func (r *Result) Verdict() (v results.Verdict, why string) {
	var defects []string
	for _, f := range r.Found {
		if f.Fails() && !slices.Contains(defects, f.Name()) {
			defects = append(defects, f.Name())
		}
	}
	switch {
	case len(defects) > 0:
		return results.Fail, text.Count(len(defects), "defect") + ": " + strings.Join(defects, ", ")
	case r.GivenUp != "":
		return results.Unknown, r.GivenUp
	case r.Unknown == r.Runs:
		return results.Unknown, "no run gave enough evidence"
	case len(r.Found) > 0:
		return results.Pass, "no avoidable violation found"
	}
	return results.Pass, "no violation found"
}

// Blame says in a word or two whose fault the breach is.
func (f Found) Blame() string {
	switch {
	case f.Accepted:
		return "accepted"
	case f.ByFencing:
		return "avoidable only by fencing"
	}
	return string(f.Verdict)
}

// Tally counts the kinds of a result by their blame: "1 accepted, 3 inherent".
func Tally(found []Found) string {
	var blames []string
	count := map[string]int{}
	for _, f := range found {
		if count[f.Blame()]++; count[f.Blame()] == 1 {
			blames = append(blames, f.Blame())
		}
	}
	for i, blame := range blames {
		blames[i] = fmt.Sprintf("%d %s", count[blame], blame)
	}
	return strings.Join(blames, ", ")
}
