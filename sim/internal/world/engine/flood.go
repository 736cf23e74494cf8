package engine

import (
	"cmp"
	"fmt"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// floodRenewals is how many renewals without a pause end a run. A burst of missed ticks after a pause has far fewer.
const floodRenewals = 300

// floodWatch notices renewals without a pause, with which each run would take minutes. The recorder's mutex guards it.
type floodWatch struct {
	pause time.Duration // a shorter one counts as none; 0 turns the watch off
	end   func(client string)

	grant       int64 // the life that the acquire gave the key
	count       int
	first, last int64
}

// shortestPause stays far below the scenario's own interval, which the reference locks follow.
func (j Job) shortestPause() time.Duration {
	lease := cmp.Or(j.Traits.FixedLease(), j.Scenario.Lease)
	return min(lease/1000, j.Scenario.Renew/10, 20*time.Millisecond)
}

// endFlood ends the run, and the process whose renewals would outlast it. It waits for the end of the present command.
func (s *Stage[P]) endFlood(client string) {
	s.Clock.AfterFunc(time.Nanosecond, func() {
		_, _ = s.world.Crash(client) // it fails only if a fault was faster
		s.End()
	})
}

// event returns the finding if the event completes a flood, or else nil. by is the command that has caused it, or nil.
func (w *floodWatch) event(e *history.Event, by *history.Event) *history.Event {
	if e.Kind == history.Locked {
		w.grant, w.count = e.Dur, 0
	}
	isRenewal := (e.Kind == history.Renewed || e.Kind == history.Shortened) && e.Client == e.Owner
	if !isRenewal || by == nil || by.Call != history.InBackground {
		return nil
	}
	if time.Duration(e.At-w.last) >= w.pause || w.count == 0 {
		w.count, w.first = 0, e.At
	}
	if w.count, w.last = w.count+1, e.At; w.count != floodRenewals {
		return nil
	}
	said := fmt.Sprintf("%s renewed its key %d times in %s", e.Client, w.count, text.Measured(time.Duration(e.At-w.first)))
	if e.Dur < w.grant*3/4 {
		said += fmt.Sprintf(", and each renewal sets only %s of the %s that the acquire sets", text.Measured(time.Duration(e.Dur)), text.Measured(time.Duration(w.grant)))
	}
	return &history.Event{Kind: history.Finding, Client: e.Client, Detail: check.Flood, Call: history.InBackground, Text: said + "\n\n" + by.Site.Text()}
}
