package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/reports/results"
)

// GuaranteeChange is one line of a diff about a guarantee.
type GuaranteeChange struct {
	Verdict          results.Verdict
	Word, Lock, Text string
	Limit            string // the kind of limit or the class of faults; empty for all
	Reason           string // may quote the lock's own errors
	Replay           string
}

func (c GuaranteeChange) check() results.Check {
	one := results.Check{Kind: results.CheckBaseline, Strategy: c.Lock, Name: c.Limit, Status: statusOf[c.Verdict], Reason: c.Sentence(text.OneLine), Replay: c.Replay}
	if c.Verdict != results.Unknown {
		one.Change = c.Word
	}
	return one
}

// limitNames has the words for the kinds of limits and the classes of faults.
var limitNames = map[string]string{
	"work": "long work", "hang": "hung work", "block": "blocked event loop", "pause": "process pause", "late-grant": "late reply", "late-reply": "late reply",
	"outage": "network outage", "partition": "outage without answers", "reset": "outage with errors",
	"clock-jump": "jump of Redis's clock", "stop": "time to stop the work", "lost-key": "failover or eviction",
}

func limitName[Name ~string](name Name) string {
	return cmp.Or(limitNames[string(name)], text.OneLine(string(name)))
}

// GuaranteeChanges lists how the guarantees have changed.
func GuaranteeChanges(d results.Diff) (all []GuaranteeChange) {
	for _, g := range d.Guarantees {
		if g.Lost {
			all = append(all, GuaranteeChange{Verdict: results.Unknown, Word: "unknown", Lock: g.Strategy, Text: "all limits, because only a lock that passes gets a guarantee"})
		}
		for _, l := range g.Limits {
			all = append(all, limitChange(g.Strategy, l))
		}
		for _, w := range g.Waits {
			said := fmt.Sprintf("%s: others wait %s → %s", limitName(w.Is.Fault), waitBound(w.Was), waitBound(w.Is))
			c := GuaranteeChange{Verdict: results.Fail, Word: ChangeWords[results.Worse], Limit: string(w.Is.Fault), Lock: g.Strategy, Text: said}
			if w.Is.Fault == results.Crash {
				crash, _ := d.New.GuaranteeOf(g.Strategy).Limit(guarantee.Crash)
				c.Replay = crash.Replay
			}
			all = append(all, c)
		}
	}
	for _, n := range d.Numbers {
		if n.Unchecked {
			said := numberChange(n) + ", and no guarantee or invariant was checked at that " + n.Name +
				"; add a scenario file with expect, or run the whole test of a lock without open defects, or record a new baseline"
			all = append(all, GuaranteeChange{Verdict: results.Unknown, Word: "unknown", Limit: n.Name, Lock: n.Strategy, Text: said})
		}
	}
	return all
}

// numberChange says how a declared number has changed: "its lease went from 30 s to 10 s".
func numberChange(n results.NumberDiff) string {
	switch {
	case n.WasMS == 0:
		return "its " + n.Name + " of " + guarantee.FormatMS(n.IsMS) + " is new"
	case n.IsMS == 0:
		return "its " + n.Name + " of " + guarantee.FormatMS(n.WasMS) + " is no longer declared"
	}
	return "its " + n.Name + " went from " + guarantee.FormatMS(n.WasMS) + " to " + guarantee.FormatMS(n.IsMS)
}

func limitChange(lock string, l results.LimitDiff) GuaranteeChange {
	c := GuaranteeChange{Verdict: results.Pass, Word: ChangeWords[l.Change], Lock: lock, Limit: l.Name}
	c.Text = fmt.Sprintf("%s: %s → %s", limitName(l.Name), limitBound(l.Was), limitBound(l.Is))
	if l.Change == results.Worse {
		c.Verdict, c.Replay = results.Fail, l.Is.Replay
	} else if l.Is.Unknown != "" {
		c.Verdict, c.Word, c.Text, c.Reason = results.Unknown, "unknown", limitName(l.Name), l.Is.Unknown
	}
	return c
}

func limitBound(l results.Limit) string {
	switch {
	case l.BreaksMS == 0 && l.SafeMS == 0:
		return "no harm seen"
	case l.BreaksMS == 0:
		return "no harm seen up to " + guarantee.FormatMS(l.SafeMS)
	case l.Unknown != "":
		return "harm at " + guarantee.FormatMS(l.BreaksMS)
	case l.SafeMS == 0:
		return "harm at any time"
	}
	return "limit " + guarantee.FormatMS(l.SafeMS)
}

func waitBound(row results.GuaranteeRow) string {
	switch row.OthersWait {
	case results.Unbounded:
		return "without a bound"
	case results.FromEnd:
		return "up to " + guarantee.FormatMS(row.WaitMS) + " after its end"
	}
	return "up to " + guarantee.FormatMS(row.WaitMS)
}

// Sentence formats the change. quote formats a text that is the user's.
func (c GuaranteeChange) Sentence(quote func(string) string) string {
	if c.Reason == "" {
		return text.OneLine(c.Text)
	}
	return text.OneLine(c.Text) + ": " + quote(c.Reason)
}

// guaranteeLead begins the summary of a diff if a guarantee or a threshold decides it. Otherwise it is "".
func guaranteeLead(d results.Diff) string {
	switch verdict := d.GuaranteeVerdict(); {
	case slices.ContainsFunc(d.Guarantees, func(g results.GuaranteeDiff) bool { return g.Verdict() == results.Fail }):
		return "the guarantee got weaker"
	case verdict == results.Fail:
		return "a threshold is missed"
	case slices.ContainsFunc(d.Numbers, func(n results.NumberDiff) bool { return n.Unchecked }):
		return "a lock's new numbers were not checked"
	case verdict == results.Unknown:
		return "a limit could not be measured"
	}
	return ""
}

// guaranteeNotes names what could not be compared.
func guaranteeNotes(d results.Diff, name func(string) string) (notes []string) {
	for _, g := range d.Guarantees {
		if g.NotMeasured {
			notes = append(notes, "the guarantee of "+name(g.Strategy)+" was not compared, because only a whole test measures it")
		}
		var limits []string
		for _, kind := range g.NotComparable {
			limits = append(limits, limitName(kind))
		}
		if len(limits) > 0 {
			notes = append(notes, "not compared for "+name(g.Strategy)+", because an older simrun measured in another way: "+
				strings.Join(limits, ", ")+"; record the baseline again")
		}
	}
	for _, g := range d.New.Guarantees {
		if d.Old.GuaranteeOf(g.Strategy) == nil {
			notes = append(notes, "the baseline has no guarantee of "+name(g.Strategy)+", so no limit was compared")
		}
	}
	for _, n := range d.Numbers {
		if !n.Unchecked {
			notes = append(notes, name(n.Strategy)+": "+numberChange(n))
		}
	}
	return notes
}
