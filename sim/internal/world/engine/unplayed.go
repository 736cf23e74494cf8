package engine

import (
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// NeedsVirtualTime returns why live mode cannot run the job's clients or times, or "".
func (j Job) NeedsVirtualTime() string {
	switch c := j.Scenario.Client; {
	case c.Neighbours != "":
		return "neighbours need virtual time"
	case c.Readers > 0:
		return "readers need virtual time"
	case c.ShutsDown:
		return "a shutdown from another goroutine needs virtual time"
	case c.Period() > 0 && j.Scenario.FitToLock:
		return "periods of minutes need virtual time"
	case c.HasFailingWork(), c.StopsAtFault:
		return "work that fails or ends early needs virtual time"
	case c.ReplyTimeout > 0:
		return "another reply timeout needs virtual time"
	}
	for _, f := range j.Scenario.Faults {
		if j.Scenario.FitToLock && f.Until == "" && f.For.Min > j.Scenario.Limit {
			return "an outage of hours needs virtual time"
		}
	}
	return ""
}

// needsCancellation returns why the scenario is about a cancellation that cannot reach the lock, or "".
func (j Job) needsCancellation() string {
	c := j.Scenario.Client
	cancels := slices.ContainsFunc(j.Scenario.Faults, func(f chaos.Plan) bool { return f.Spec.Name == "cancel" })
	switch {
	case (c.ReleaseCancelled || c.RequestDeadline.Max > 0) && !j.Traits.Cancels(history.InRelease):
		return "nothing can cancel the lock's release"
	case cancels && !j.Traits.Cancels(history.InAcquire):
		return "nothing can cancel the lock's acquire"
	}
	return ""
}

// needsSeveralKeys returns why a client of the scenario cannot take its keys, or "".
func (j Job) needsSeveralKeys() string {
	if j.Scenario.Client.Keys > 1 && j.Traits != nil && j.Traits.OneKey {
		return "the lock has one fixed key"
	}
	return ""
}

// needsLastingKey returns why the lock does not mean to keep the scenario's clients apart, or "".
func (j Job) needsLastingKey() string {
	if j.Traits != nil && j.Traits.KeyPerTick && j.Scenario.Client.Period() == 0 {
		return "the claim has one key for each period, and the scenario has no period"
	}
	return ""
}

// needsRenewals returns why the scenario's work, which ends at a renewal, would never end early. Otherwise it returns "".
func (j Job) needsRenewals() string {
	endsAtRenewal := j.Scenario.Client.StopsAtFault && slices.Contains(j.Scenario.Happens, "renewal")
	if endsAtRenewal && j.Traits != nil && !j.Traits.Renews {
		return "the lock never renews"
	}
	return ""
}

// Unfit says why no run in virtual time can judge a lock.
type Unfit struct {
	Reason string
	Code   check.FindingCode // may be empty
}

// Event returns the finding for a history.
func (u Unfit) Event() history.Event {
	return history.Event{Kind: history.Finding, Detail: check.Unfit, Code: string(u.Code), Text: u.Reason}
}

// Unplayed returns the outcome of a job that does not run: its scenario does not apply, or its lock is [Job.Unfit].
func (j Job) Unplayed(mode string) Outcome {
	h := j.Header(mode)
	var events []history.Event
	if j.Unfit != nil && h.NotApplicable == "" {
		events = append(events, j.Unfit.Event())
		events[0].Seq = 1
	}
	events = append(events, history.Event{Seq: len(events) + 1, Kind: history.End, Value: j.Scenario.Stock})
	out := Outcome{Header: h, Report: cause.Of(h, events)}
	if j.Record {
		out.Events = events
	}
	return out
}
