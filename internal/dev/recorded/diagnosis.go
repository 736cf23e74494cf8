package recorded

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
)

// Diagnosis is what the judge says of a run. It has only names, so no wording can change it.
// Each list is sorted, and has spaces between its names.
type Diagnosis struct {
	Violations string // the properties and findings
	Defects    string // all causes that are no limits; unexplained?NAME suspects a defect
	Limits     string
	// Doubt says why the run does not show that the lock passes: unknown, missing-event or does-not-apply.
	Doubt string
}

// Judge returns the diagnosis of one of the case's histories. It may change the events.
func (c Case) Judge(h history.Header, events []history.Event) Diagnosis {
	return c.JudgeBy(cause.Of, h, events)
}

// JudgeBy is [Case.Judge] with a function in the place of [cause.Of], for a test that needs more than the diagnosis.
func (c Case) JudgeBy(judge func(history.Header, []history.Event) check.Report, h history.Header, events []history.Event) Diagnosis {
	if c.WithoutLinks {
		for i := range events {
			e := &events[i]
			e.Thread, e.Of, e.Sent, e.Answered = "", 0, 0, 0
			e.Dial, e.Token, e.Reply, e.Faults, e.ReplyFaults = 0, 0, "", "", ""
			e.Ended, e.Outcome = 0, ""
			if e.Kind == history.Command || e.Kind == history.Undelivered {
				e.Call, e.Try = "", ""
			}
		}
	}
	return Diagnose(verdict.NewRun(h.Seed, judge(h, events)))
}

// Diagnose returns the diagnosis of a run that has been judged.
func Diagnose(run *verdict.Run) Diagnosis {
	var violations, defects, limits []string
	for _, v := range run.Violations() {
		violations = append(violations, v.Property)
		for _, why := range v.Causes {
			if cause.KindOf(why.Name) == cause.Limit {
				limits = append(limits, why.Name)
			} else {
				defects = append(defects, strings.TrimSuffix(why.Name+"?"+why.Suspected, "?"))
			}
		}
	}
	d := Diagnosis{Violations: list(violations), Defects: list(defects), Limits: list(limits)}
	switch {
	case run.Story.NotApplicable != "":
		d.Doubt = "does-not-apply"
	case run.Unknown != "":
		d.Doubt = "unknown"
	case run.Story.Missing != "":
		d.Doubt = "missing-event"
	}
	return d
}

func list(names []string) string {
	slices.Sort(names)
	return strings.Join(slices.Compact(names), " ")
}

// Causes lists the defects and the limits.
func (d Diagnosis) Causes() []string { return strings.Fields(d.Defects + " " + d.Limits) }

// Want returns the diagnosis that a history of the case must get in a version of the format.
func (c Case) Want(version int) Diagnosis {
	if version == 4 && c.InVersion4 != nil {
		return *c.InVersion4
	}
	return c.Diagnosis
}
