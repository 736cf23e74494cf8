// Package sarif writes the defects of a run as SARIF 2.1.0, which code hosts show in a pull request.
package sarif

import (
	"encoding/json"
	"io"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

const schema = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json"

type log struct {
	Schema  string `json:"$schema"`
	Version string `json:"version"`
	Runs    []run  `json:"runs"`
}

type run struct {
	Tool struct {
		Driver driver `json:"driver"`
	} `json:"tool"`
	Automation struct {
		ID string `json:"id"`
	} `json:"automationDetails"`
	Invocations []invocation `json:"invocations"`
	Results     []result     `json:"results"`
}

type invocation struct {
	Successful    bool           `json:"executionSuccessful"`
	Notifications []notification `json:"toolExecutionNotifications,omitempty"`
}

type notification struct {
	Level   string  `json:"level"`
	Message message `json:"message"`
}

type driver struct {
	Name    string `json:"name"`
	Version string `json:"version,omitempty"`
	Rules   []rule `json:"rules"`
}

type rule struct {
	ID    string  `json:"id"`
	Short message `json:"shortDescription"`
	Full  message `json:"fullDescription"`
	Help  message `json:"help"`
}

type message struct {
	Text string `json:"text"`
}

type result struct {
	RuleID    string     `json:"ruleId"`
	Level     string     `json:"level"`
	Message   message    `json:"message"`
	Locations []location `json:"locations"`

	BaselineState string `json:"baselineState,omitempty"`
}

// Write writes one result for each finding that fails a lock. A minor one or a library's flaw is a warning,
// and one that the baseline has too is a note. Some result is an error exactly if the test fails.
func Write(w io.Writer, r results.Results) error {
	out := run{Invocations: []invocation{invocationOf(r)}, Results: []result{}}
	out.Tool.Driver = driver{Name: "simrun", Rules: []rule{}}
	if r.Made != nil {
		out.Tool.Driver.Version = r.Made.Simrun
	}
	in := projectOf(r)
	out.Automation.ID = in.category()
	hasError := map[string]bool{} // by lock
	for _, lock := range wording.StrategyNames(r) {
		v := wording.ReviewOf(r, lock)
		for _, d := range slices.Concat(v.Serious(), v.Minor(), v.Flaws()) {
			out.addRule(d)
			one := resultOf(in, v, d)
			out.Results, hasError[lock] = append(out.Results, one), hasError[lock] || one.Level == "error"
		}
	}
	out.addChecks(in, hasError)
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	return enc.Encode(log{schema, "2.1.0", []run{out}})
}

// invocationOf marks an unknown test as an unsuccessful run. A code host would otherwise show it as a pass, and
// close the alerts that the test did not get to check.
func invocationOf(r results.Results) invocation {
	if r.Verdict != results.Unknown {
		return invocation{Successful: true}
	}
	_, reason := wording.VerdictLine(r)
	said := message{plain.Replace(text.OneLine(reason)) + "."}
	return invocation{Notifications: []notification{{Level: "error", Message: said}}}
}

func (r *run) addRule(d results.Defect) {
	rules := &r.Tool.Driver.Rules
	if !slices.ContainsFunc(*rules, func(known rule) bool { return known.ID == d.Name }) {
		entry, _ := cause.Lookup(d.Name)
		help := d.Repair
		if d.NoRepair {
			help = "read the steps in the message: the run does not show the usual cause"
		}
		if d.Observed != "" { // all observations share one rule
			d.Observed, help = "", entry.Fix.Summary
		}
		*rules = append(*rules, rule{d.Name, sentence(wording.Mistake(d)), sentence(entry.Harm), sentence(help)})
	}
}

func sentence(clause string) message { return message{text.Capital(clause) + "."} }

// plain escapes what SARIF reads as a link or a placeholder. A lock's own errors may have such text.
var plain = strings.NewReplacer(`\`, `\\`, "[", `\[`, "]", `\]`, "{", "{{", "}", "}}")

func resultOf(in project, v wording.Review, d results.Defect) result {
	at, isSource := in.locate(d)
	title := d.Strategy + ": " + wording.Mistake(d)
	if library := wording.LibraryText(d); library != "" {
		title += ", in " + library
	} else if d.Source != "" && !isSource {
		title += ", at " + d.Source
	}
	lines := append([]string{text.OneLine(title + ".")}, v.DefectLines(d)...)
	out := result{RuleID: d.Name, Level: "error", Message: message{plain.Replace(strings.Join(lines, "\n"))}, Locations: []location{at}}
	failsCheck := slices.ContainsFunc(in.Checks, func(c results.Check) bool {
		return c.Status == results.Failed && c.Strategy == d.Strategy && slices.Contains(d.Scenarios, c.Scenario)
	})
	switch out.BaselineState = in.newState(); {
	case wording.IsKnown(in.Results, d):
		out.Level, out.BaselineState = "note", "unchanged"
	case d.Minor, d.FlawOf != "", in.Baseline != nil && !failsCheck:
		out.Level = "warning"
	}
	return out
}
