package measure

import (
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/guarantee/advice"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit"
)

// Miss describes a requirement that [Trial.Check] has found missed. It has a replay only if a run shows the harm: a
// stated wait also covers a waiter with worse luck than any run had.
func (t Trial) Miss(missed results.Threshold) results.MissedLease {
	miss := results.MissedLease{Requirement: missed.Name, LeaseMS: ms(t.m.calm.Lease)}
	run, hasRun := t.m.replayed[missed.Replay]
	needed := guarantee.FromMS(missed.NeededMS)
	if missed.Name == "hang" { // the runs of its limit have no waiter
		c := t.m.calm
		c.Kind, c.Length, c.Work = guarantee.Hang, 2*needed, guarantee.ShortestWork
		run, hasRun = t.m.play(c, 1), true
	}
	if !hasRun {
		return miss
	}
	c, _ := guarantee.Parse(run.Scenario.Name)
	if advice.LimitsWait(missed.Name) {
		miss.Shows = waitText(c, run, needed)
	} else if miss.Shows = harmText(c, run); c.Kind == guarantee.Work {
		miss.Requirement = advice.Work
	}
	if miss.Shows != "" {
		miss.Replay = t.m.replay(run)
	}
	return miss
}

// waitText says how long the next client waits in a run, or returns "" if that is no longer than needed.
func waitText(c guarantee.Case, run limit.Run, needed time.Duration) string {
	if run.Hold == nil || c.Back > 0 { // a clock that jumps back adds to the wait
		return ""
	}
	waited := run.Hold.KeptOut
	if c.Kind == guarantee.Crash {
		waited = run.Hold.Waited
	}
	switch {
	case waited == 0:
		return "after " + c.Kind.Noun() + ", no other client gets in"
	case waited <= needed:
		return ""
	}
	return "after " + c.Kind.Noun() + ", the next client waits for over " + text.Duration(needed)
}

func harmText(c guarantee.Case, run limit.Run) string {
	harm := "unfinished work"
	switch {
	case limit.LosesData(run):
		harm = "a lost update"
	case limit.HasTwoHolders(run):
		harm = "two holders"
	}
	if c.Kind == guarantee.Work {
		return harm + " without a fault, if the work takes " + text.Duration(c.Work)
	}
	return harm + " after " + c.Kind.Noun() + " (" + text.Duration(c.Length) + ")"
}
