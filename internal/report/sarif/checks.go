package sarif

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// CheckRule describes the results that come from a check, and not from a defect.
type CheckRule struct{ Short, Full, Help string }

// CheckRules has those rules by their ID.
var CheckRules = map[string]CheckRule{
	"threshold-pause":      thresholdRule("pause", "keep one holder through a process pause of that length"),
	"threshold-outage":     thresholdRule("outage", "keep one holder through a network outage of that length"),
	"threshold-clock-jump": thresholdRule("clock-jump", "keep one holder if Redis's clock jumps ahead by that much"),
	"threshold-wait":       thresholdRule("wait", "let the next client in within that time after a crash"),
	"threshold-hang":       thresholdRule("hang", "let the next client in within that time after a holder's work hangs"),
	"threshold-data":       thresholdRule("data", "lose no update through a pause, a hang or an outage of that length"),
	"failed-expectation":   {"the lock does not do what a scenario expects", "the runs contradict an entry under expect", "run the replay command, and fix the lock or the expectation"},
	"open-defects":         {"the lock has defects that are not accepted", "a minor defect or a library's flaw also fails the test", "fix each defect, or accept it"},
	"regression":           {"the lock got worse than in the baseline", "a violation is new or more frequent, less work finishes, or a limit has fallen", "undo the change, or record a new baseline if you accept it"},
	notChecked:             {"a check could not be made", "the verdict is unknown, which does not pass", "follow the advice in the message"},
}

const notChecked = "not-checked"

func thresholdRule(name, need string) CheckRule {
	return CheckRule{"the lock misses its " + name + " threshold", "its owner needs the lock to " + need, "apply the fix in the message, or change the threshold"}
}

var ruleOfKind = map[results.CheckKind]string{
	results.CheckExpectation: "failed-expectation", results.CheckDefects: "open-defects", results.CheckBaseline: "regression",
}

// addChecks adds an error for each missed threshold, and for each lock that fails without an error of a defect.
// What was not checked is a warning.
func (r *run) addChecks(in project, hasError map[string]bool) {
	for _, t := range in.Thresholds {
		if t.Status == results.ThresholdMissed {
			r.addCheck(in, results.Check{Strategy: t.Strategy}, "threshold-"+t.Name, "error", text.OneLine(t.Strategy)+" "+wording.ThresholdLines(t))
		}
	}
	failed := slices.DeleteFunc(verdict.ChecksWith(in.Results, results.Failed), func(c results.Check) bool {
		return c.Kind == results.CheckThreshold || hasError[c.Strategy]
	})
	byLock := func(c results.Check) string { return c.Strategy }
	for _, checks := range wording.GroupBy(failed, byLock) {
		r.addCheck(in, checks[0], ruleOfKind[checks[0].Kind], "error", checkLines(checks))
	}
	if in.Verdict == results.Unknown {
		for _, checks := range wording.GroupBy(verdict.ChecksWith(in.Results, results.NotChecked), byLock) {
			r.addCheck(in, checks[0], notChecked, "warning", checkLines(checks))
		}
	}
}

func checkLines(checks []results.Check) string {
	const most = 10
	lines := wording.Map(checks[:min(len(checks), most)], wording.CheckText)
	if len(checks) > most {
		lines = append(lines, "and "+text.Number(len(checks)-most)+" more")
	}
	if replay := checks[0].Replay; replay != "" {
		lines = append(lines, "replay: "+replay)
	}
	return strings.Join(lines, "\n")
}

// addCheck adds a result at the lock's test, adapter or lock spec, or at its scenario.
func (r *run) addCheck(in project, c results.Check, id, level, said string) {
	if rules := &r.Tool.Driver.Rules; !slices.ContainsFunc(*rules, func(known rule) bool { return known.ID == id }) {
		about := CheckRules[id]
		*rules = append(*rules, rule{id, sentence(about.Short), sentence(about.Full), sentence(about.Help)})
	}
	lock := cmp.Or(c.Strategy, cmp.Or(wording.LeadNames(in.Results)...), store.ResultsFile)
	at, _ := in.locate(results.Defect{Strategy: lock, Scenarios: []string{c.Scenario}})
	r.Results = append(r.Results, result{RuleID: id, Level: level, Message: message{plain.Replace(said)}, Locations: []location{at}, BaselineState: in.newState()})
}

// newState is the baselineState of a result that the baseline does not excuse.
func (p project) newState() string {
	if p.Baseline == nil {
		return ""
	}
	return "new"
}
