package terminal

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// guaranteeChange is one line of a diff about a guarantee or a threshold.
type guaranteeChange struct {
	verdict          results.Verdict
	word, lock, text string
	reason           string // may quote the lock's own errors
	replay           string
}

// limitNames has the words for the kinds of limits and the classes of faults.
var limitNames = map[string]string{
	"work": "long work", "hang": "hung work", "pause": "process pause", "late-grant": "late reply", "late-reply": "late reply",
	"outage": "network outage", "partition": "outage without answers", "reset": "outage with errors",
	"clock-jump": "jump of Redis's clock", "stop": "time to stop the work", "lost-key": "failover or eviction",
}

func limitName[Name ~string](name Name) string {
	return cmp.Or(limitNames[string(name)], text.OneLine(string(name)))
}

// guaranteeChanges lists how the guarantees have changed, and the thresholds that are not met. Failures come first.
func guaranteeChanges(d results.Diff) (all []guaranteeChange) {
	for _, g := range d.Guarantees {
		if g.Lost {
			all = append(all, guaranteeChange{verdict: results.Unknown, word: "unknown", lock: g.Strategy, text: "all limits, because only a lock that passes gets a guarantee"})
		}
		for _, l := range g.Limits {
			all = append(all, limitChange(g.Strategy, l))
		}
		for _, w := range g.Waits {
			said := fmt.Sprintf("%s: others wait %s → %s", limitName(w.Is.Fault), waitBound(w.Was), waitBound(w.Is))
			all = append(all, guaranteeChange{verdict: results.Pass, word: "longer", lock: g.Strategy, text: said})
		}
	}
	for _, t := range d.New.Thresholds {
		if t.Verdict() != results.Pass {
			said := "threshold " + wording.ThresholdName(t)
			all = append(all, guaranteeChange{verdict: t.Verdict(), word: string(t.Status), lock: t.Strategy, text: said, reason: t.Reason})
		}
	}
	order := []results.Verdict{results.Fail, results.Unknown, results.Pass}
	slices.SortStableFunc(all, func(a, b guaranteeChange) int { return slices.Index(order, a.verdict) - slices.Index(order, b.verdict) })
	return all
}

func limitChange(lock string, l results.LimitDiff) guaranteeChange {
	c := guaranteeChange{verdict: results.Pass, word: changeWords[l.Change], lock: lock}
	c.text = fmt.Sprintf("%s: %s → %s", limitName(l.Name), limitBound(l.Was), limitBound(l.Is))
	if l.Change == results.Worse {
		c.verdict, c.replay = results.Fail, l.Is.Replay
	} else if l.Is.Unknown != "" {
		c.verdict, c.word, c.text, c.reason = results.Unknown, "unknown", limitName(l.Name), l.Is.Unknown
	}
	return c
}

func limitBound(l results.Limit) string {
	switch {
	case l.BreaksMS == 0 && l.SafeMS == 0:
		return "no harm seen"
	case l.BreaksMS == 0:
		return "no harm seen up to " + wording.ExactMillis(l.SafeMS)
	case l.Unknown != "":
		return "harm at " + wording.ExactMillis(l.BreaksMS)
	case l.SafeMS == 0:
		return "harm at any time"
	}
	return "limit " + wording.ExactMillis(l.SafeMS)
}

func waitBound(row results.GuaranteeRow) string {
	switch row.OthersWait {
	case results.Unbounded:
		return "without a bound"
	case results.FromEnd:
		return "up to " + wording.ExactMillis(row.WaitMS) + " after its end"
	}
	return "up to " + wording.ExactMillis(row.WaitMS)
}

// sentence formats the change. quote formats a text that is the user's.
func (c guaranteeChange) sentence(quote func(string) string) string {
	if c.reason == "" {
		return text.OneLine(c.text)
	}
	return text.OneLine(c.text) + ": " + quote(c.reason)
}

// guaranteeLead begins the summary of a diff if a guarantee or a threshold decides it. Otherwise it is "".
func guaranteeLead(d results.Diff) string {
	switch verdict := d.GuaranteeVerdict(); {
	case slices.ContainsFunc(d.Guarantees, func(g results.GuaranteeDiff) bool { return g.Verdict() == results.Fail }):
		return "the guarantee got weaker"
	case verdict == results.Fail:
		return "a threshold is missed"
	case verdict == results.Unknown:
		return "a limit could not be measured"
	}
	return ""
}

// diffSummary is the first sentence of a diff.
func diffSummary(d results.Diff) string {
	if lead := guaranteeLead(d); lead != "" {
		return lead + ". In the scenarios, " + diffSentence(d)
	}
	return diffSentence(d)
}

// guaranteeDiff writes the changes. Limits mostly fall together, so only the first gets its replay.
func (t *printer) guaranteeDiff(d results.Diff) {
	for i, c := range guaranteeChanges(d) {
		t.hang(fmt.Sprintf("  %-7s ", text.OneLine(c.word)), text.OneLine(c.lock)+"  "+c.sentence(text.OneLine))
		if i == 0 && c.replay != "" {
			t.command(pad("", 10)+"replay: ", c.replay)
		}
	}
}

func guaranteeMarkdown(d results.Diff) string {
	var out strings.Builder
	for i, c := range guaranteeChanges(d) {
		if i == 0 {
			out.WriteString("\n| strategy | guarantee |\n| --- | --- |\n")
		}
		fmt.Fprintf(&out, "| %s | **%s:** %s |\n", code(c.lock), text.OneLine(c.word), c.sentence(code))
	}
	return out.String()
}

// guaranteeNotes names what could not be compared.
func guaranteeNotes(d results.Diff, name func(string) string) (notes []string) {
	for _, g := range d.Guarantees {
		if g.NotMeasured {
			notes = append(notes, "the guarantee of "+name(g.Strategy)+" was not compared, because only a whole test measures it")
		}
		if len(g.NotComparable) > 0 {
			notes = append(notes, "not compared for "+name(g.Strategy)+", because an older simrun measured in another way: "+
				strings.Join(wording.Map(g.NotComparable, limitName), ", ")+"; record the baseline again")
		}
	}
	for _, g := range d.New.Guarantees {
		if d.Old.GuaranteeOf(g.Strategy) == nil {
			notes = append(notes, "the baseline has no guarantee of "+name(g.Strategy)+", so no limit was compared")
		}
	}
	return notes
}
