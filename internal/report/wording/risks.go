package wording

import (
	"slices"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
)

// riskGroups sorts the risks by who can avoid them, and by whether they have harmed the data.
func (v Review) riskGroups() []Group {
	harmful := Group{Heading: "Known risks that led to wrong data in these runs"}
	harmless := Group{Heading: "Known risks that did not harm the data in these runs"}
	callers := Group{Heading: "Mistakes of a caller, which simrun made on purpose; check that your callers avoid them"}
	for _, r := range v.Risks {
		entry, _ := cause.Lookup(r.Name)
		row := Row{Harm: r.Harm, Name: r.Name, Text: entry.Harm, Help: RepairText(r.First, r.Name), Scenarios: r.Scenarios}
		if r.BreaksRule {
			row.Text += "; this broke your rule"
		}
		switch {
		case entry.ByCaller:
			row.Text += wrongDataRemark(r.Harm)
			callers.Rows = append(callers.Rows, row)
		case r.Harm == check.WrongData:
			harmful.Rows = append(harmful.Rows, row)
		default:
			harmless.Rows = append(harmless.Rows, row)
		}
	}
	return []Group{harmful, harmless, callers}
}

func wrongDataRemark(h check.Harm) string {
	if h == check.WrongData {
		return "; this led to wrong data"
	}
	return ""
}

// remains says in a few words what a pass does not rule out, or returns "".
func (v Review) remains() string {
	accepted := check.OK
	for _, row := range v.acceptedRows() {
		accepted = slices.MinFunc([]check.Harm{accepted, row.Harm}, check.Harm.Compare)
	}
	harm := map[check.Harm]string{check.WrongData: "wrong data", check.TwoInside: "two holders", check.LockedOut: "a lock-out"}[accepted]
	risksHarmData := slices.ContainsFunc(v.Risks, func(r verdict.Risk) bool { return r.Harm == check.WrongData })
	switch {
	case harm != "" && risksHarmData && accepted != check.WrongData:
		return ", but accepted ones led to " + harm + ", and known risks to wrong data"
	case harm != "":
		return ", but accepted ones led to " + harm
	case risksHarmData:
		return ", but data went wrong in some runs"
	case len(v.Risks) > 0:
		return ", but known risks remain"
	}
	return ""
}

// LimitKind names the kind of a limit for people.
func LimitKind(name string) string {
	if entry, _ := cause.Lookup(name); entry.ByCaller {
		return "a caller's mistake"
	}
	return "a known risk"
}
